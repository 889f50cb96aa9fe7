package client

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// subscriptions tracks what a client wants and what its gateway has registered. A ping carries only
// the changes, so the cost is linear in the number of subscriptions.
type subscriptions struct {
	wakeup chan struct{} // holds a token when there is something to tell

	mu         sync.Mutex                                 // guards what follows
	all        map[string]map[string][]*subscriptionState // by actor and topic
	process    map[string]pa.Process                      // tells an actor from a later one of the same name
	pending    map[*subscriptionState]bool                // changes not sent yet
	refused    map[*subscriptionState]bool                // by a gateway that took another one's place
	registered int                                        // how many the gateway has
	fullSync   bool                                       // the gateway's set is unknown, so the next ping replaces it
	gap        context.Context                            // ends when publications may have been missed, and is then replaced
	reportGap  context.CancelCauseFunc
}

func newSubscriptions() *subscriptions {
	gap, reportGap := context.WithCancelCause(context.Background())
	return &subscriptions{
		gap: gap, reportGap: reportGap,
		wakeup: make(chan struct{}, 1), fullSync: true,
		all: map[string]map[string][]*subscriptionState{}, process: map[string]pa.Process{}, pending: map[*subscriptionState]bool{}, refused: map[*subscriptionState]bool{},
	}
}

// subscriptionState is what the client wants of one subscription, and what the gateway has.
type subscriptionState struct {
	subscription
	wanted     bool
	registered bool         // by the gateway
	moves      bool         // it is registered by the former gateway only
	inflight   bool         // a ping with it is under way
	refused    error        // why the gateway does not take it
	waiters    []chan error // of the calls that wait for the gateway
}

// maxChanges is how many subscriptions are in one ping, so that it fits into a message.
const maxChanges = 1000

// add returns a channel that gets what the gateway says. Those of an earlier actor with the
// same name end.
func (l *subscriptions) add(s subscription, by pa.Process) <-chan error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.process[s.Actor] != by {
		for _, w := range l.ofActor(s.Actor) {
			if w.subscription != s {
				l.setWanted(w, false)
			}
		}
		l.process[s.Actor] = by
	}
	w := l.find(s)
	if w == nil {
		w = &subscriptionState{subscription: s}
		if l.all[s.Actor] == nil {
			l.all[s.Actor] = map[string][]*subscriptionState{}
		}
		l.all[s.Actor][s.Topic] = append(l.all[s.Actor][s.Topic], w)
	}
	return l.setWanted(w, true)
}

// find returns the state of a subscription, nil if there is none.
func (l *subscriptions) find(s subscription) *subscriptionState {
	for _, w := range l.all[s.Actor][s.Topic] {
		if w.subscription == s {
			return w
		}
	}
	return nil
}

// status returns a context that ends at the next gap, whether the client still wants a subscription, and why the
// gateway has refused it.
func (l *subscriptions) status(s subscription) (gap context.Context, wanted bool, refused error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.find(s); w != nil {
		wanted, refused = w.wanted, w.refused
	}
	return l.gap, wanted, refused
}

// ofActor returns all that an actor has.
func (l *subscriptions) ofActor(actor string) []*subscriptionState {
	return slices.Concat(slices.Collect(maps.Values(l.all[actor]))...)
}

// removeStopped ends the subscriptions of a stopped actor. If a successor with the same name has made
// them, they stay and the successor is returned.
func (l *subscriptions) removeStopped(actor string, now func() pa.Process) (successor pa.Process) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := now(); p != nil && p == l.process[actor] {
		return p
	}
	for _, w := range l.ofActor(actor) {
		l.setWanted(w, false)
	}
	return nil
}

// drop ends the subscriptions of an actor to a topic. Each channel gets nil once the gateway
// knows.
func (l *subscriptions) drop(actor, topic string) (result []<-chan error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range slices.Clone(l.all[actor][topic]) {
		result = append(result, l.setWanted(w, false))
	}
	return result
}

func (l *subscriptions) setWanted(w *subscriptionState, wanted bool) <-chan error {
	result := make(chan error, 1)
	w.wanted, w.refused, w.waiters = wanted, nil, append(w.waiters, result)
	l.reconcile(w)
	if len(l.pending) > 0 {
		l.wake()
	}
	return result
}

// wake triggers a ping at once.
func (l *subscriptions) wake() {
	select {
	case l.wakeup <- struct{}{}:
	default:
	}
}

// wakeIfPending triggers a ping if changes are left to send.
func (l *subscriptions) wakeIfPending() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.pending) > 0 {
		l.wake()
	}
}

// reconcile queues a subscription for the next ping or for a retry, or notifies its waiters. Callers
// hold the lock.
func (l *subscriptions) reconcile(w *subscriptionState) {
	delete(l.pending, w)
	delete(l.refused, w)
	switch {
	case w.inflight:
		return // the answer decides
	case w.refused != nil && len(w.waiters) == 0: // it had been taken before
		l.refused[w] = true
		return
	case w.refused != nil:
		w.wanted = false
	case w.wanted != w.registered:
		l.pending[w] = true
		return
	}
	for _, result := range w.waiters {
		result <- w.refused
	}
	w.waiters = nil
	if !w.wanted {
		l.remove(w)
	}
}

func (l *subscriptions) remove(w *subscriptionState) {
	topics := l.all[w.Actor]
	topics[w.Topic] = slices.DeleteFunc(topics[w.Topic], func(o *subscriptionState) bool { return o == w })
	if len(topics[w.Topic]) == 0 {
		delete(topics, w.Topic)
	}
	if len(topics) == 0 {
		delete(l.all, w.Actor)
		delete(l.process, w.Actor)
	}
}

// nextPing returns what to tell the gateway. [subscriptions.handleReply] or
// [subscriptions.reset] follows.
func (l *subscriptions) nextPing() ping {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := ping{Whole: l.fullSync, Has: l.registered}
	for w := range l.pending { // order: each by itself
		if len(g.Add)+len(g.Drop) == maxChanges {
			break
		}
		w.inflight = true
		if w.wanted {
			if w.moves {
				g.Moved = append(g.Moved, len(g.Add))
			}
			g.Add = append(g.Add, w.subscription)
		} else {
			g.Drop = append(g.Drop, w.subscription)
		}
		delete(l.pending, w)
	}
	return g
}

// handleReply takes note of what the gateway says to a ping.
func (l *subscriptions) handleReply(g ping, refused map[int]string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.fullSync = false
	for i, s := range g.Add {
		w := l.find(s)
		if why, ok := refused[i]; ok {
			w.refused = errors.New("client: " + why)
			if w.moves {
				l.interrupt()
			}
		} else {
			w.registered = true
			l.registered++
		}
		w.inflight, w.moves = false, false
		l.reconcile(w)
	}
	for _, s := range g.Drop {
		w := l.find(s)
		w.inflight, w.registered = false, false
		l.registered--
		l.reconcile(w)
	}
}

// reset makes the next ping a full sync, because the gateway has changed or its state is unknown. If moves is set,
// the new gateway takes over from the former one. Otherwise there is a gap.
func (l *subscriptions) reset(moves bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.fullSync, l.registered = true, 0
	for actor := range l.all { // order: each by itself
		for _, w := range l.ofActor(actor) {
			w.moves = moves && w.registered
			w.inflight, w.registered, w.refused = false, false, nil
			l.reconcile(w)
		}
	}
	if !moves {
		l.interrupt()
	}
}

// interrupt ends the loops over Listen. Callers hold the lock.
func (l *subscriptions) interrupt() {
	l.reportGap(ErrInterrupted)
	l.gap, l.reportGap = context.WithCancelCause(context.Background())
}

// hasMoving reports whether a subscription has yet to reach the new gateway.
func (l *subscriptions) hasMoving() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for w := range l.pending { // order: any match will do
		if w.moves {
			return true
		}
	}
	return false
}

// retry has the gateway asked again for what it refused.
func (l *subscriptions) retry() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for w := range l.refused { // order: each by itself
		w.refused = nil
		l.reconcile(w)
	}
}

// maybeRegistered reports whether the gateway may have any.
func (l *subscriptions) maybeRegistered() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.registered > 0 || l.fullSync && len(l.all) > 0
}
