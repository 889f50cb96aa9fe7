package client

import (
	"errors"
	"maps"
	"slices"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// subscriptions are those that a client wants, and what its gateway knows of them. A
// greeting tells only what has changed: ten times as many cost ten times as much.
type subscriptions struct {
	news chan struct{} // holds a token when there is something to tell

	mu      sync.Mutex                                 // guards what follows
	all     map[string]map[string][]*subscriptionState // by actor and topic
	process map[string]pa.Process                      // tells an actor from a later one of the same name
	pending map[*subscriptionState]bool                // of which the gateway has to hear
	refused map[*subscriptionState]bool                // by a gateway that took another one's place
	held    int                                        // how many the gateway has
	whole   bool                                       // which ones it has is not known
}

func newSubscriptions() *subscriptions {
	return &subscriptions{
		news: make(chan struct{}, 1), whole: true,
		all: map[string]map[string][]*subscriptionState{}, process: map[string]pa.Process{}, pending: map[*subscriptionState]bool{}, refused: map[*subscriptionState]bool{},
	}
}

// subscriptionState is what the client wants of one subscription, and what the gateway has.
type subscriptionState struct {
	subscription
	wanted  bool
	held    bool         // by the gateway
	asked   bool         // a greeting with it is under way
	refused error        // why the gateway does not take it
	waiting []chan error // of the calls that wait for the gateway
}

// maxChanges is how many subscriptions are in one greeting, so that it fits into a message.
const maxChanges = 1000

// add returns a channel that gets what the gateway says. Those of an earlier actor with the
// same name end.
func (l *subscriptions) add(s subscription, by pa.Process) <-chan error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.process[s.Actor] != by {
		for _, w := range l.of(s.Actor) {
			if w.subscription != s {
				l.change(w, false)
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
	return l.change(w, true)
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

// of returns all that an actor has.
func (l *subscriptions) of(actor string) []*subscriptionState {
	return slices.Concat(slices.Collect(maps.Values(l.all[actor]))...)
}

// ended ends all subscriptions of an actor that has stopped, unless the one that has its name
// now has made them. That one is returned.
func (l *subscriptions) ended(actor string, now func() pa.Process) (stays pa.Process) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := now(); p != nil && p == l.process[actor] {
		return p
	}
	for _, w := range l.of(actor) {
		l.change(w, false)
	}
	return nil
}

// drop ends the subscriptions of an actor to a topic. Each channel gets nil once the gateway
// knows.
func (l *subscriptions) drop(actor, topic string) (told []<-chan error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range slices.Clone(l.all[actor][topic]) {
		told = append(told, l.change(w, false))
	}
	return told
}

func (l *subscriptions) change(w *subscriptionState, wanted bool) <-chan error {
	told := make(chan error, 1)
	w.wanted, w.refused, w.waiting = wanted, nil, append(w.waiting, told)
	if l.settle(w); len(l.pending) > 0 {
		l.wake()
	}
	return told
}

// wake has the gateway greeted at once.
func (l *subscriptions) wake() {
	select {
	case l.news <- struct{}{}:
	default:
	}
}

// remind has the gateway greeted again if changes are left to send.
func (l *subscriptions) remind() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.pending) > 0 {
		l.wake()
	}
}

// settle decides what is to be done about a subscription. Callers hold the lock.
func (l *subscriptions) settle(w *subscriptionState) {
	delete(l.pending, w)
	delete(l.refused, w)
	switch {
	case w.asked:
		return // the answer decides
	case w.refused != nil && len(w.waiting) == 0: // it had been taken before
		l.refused[w] = true
		return
	case w.refused != nil:
		w.wanted = false
	case w.wanted != w.held:
		l.pending[w] = true
		return
	}
	for _, told := range w.waiting {
		told <- w.refused
	}
	w.waiting = nil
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

// greeting returns what to tell the gateway. [subscriptions.answered] or
// [subscriptions.reset] follows.
func (l *subscriptions) greeting() greeting {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := greeting{Whole: l.whole, Has: l.held}
	for w := range l.pending { // order: each by itself
		if len(g.Add)+len(g.Drop) == maxChanges {
			break
		}
		if w.asked = true; w.wanted {
			g.Add = append(g.Add, w.subscription)
		} else {
			g.Drop = append(g.Drop, w.subscription)
		}
		delete(l.pending, w)
	}
	return g
}

// answered takes note of what the gateway says to a greeting.
func (l *subscriptions) answered(g greeting, refused map[int]string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.whole = false
	for i, s := range g.Add {
		w := l.find(s)
		if why, ok := refused[i]; ok {
			w.refused = errors.New("client: " + why)
		} else {
			w.held = true
			l.held++
		}
		w.asked = false
		l.settle(w)
	}
	for _, s := range g.Drop {
		w := l.find(s)
		w.asked, w.held = false, false
		l.held--
		l.settle(w)
	}
}

// reset has the next greeting tell everything: there is another gateway, or nobody
// knows what the last one has heard.
func (l *subscriptions) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.whole, l.held = true, 0
	for actor := range l.all { // order: each by itself
		for _, w := range l.of(actor) {
			w.asked, w.held, w.refused = false, false, nil
			l.settle(w)
		}
	}
}

// retry has the gateway asked again for what it refused.
func (l *subscriptions) retry() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for w := range l.refused { // order: each by itself
		w.refused = nil
		l.settle(w)
	}
}

// known reports whether the gateway may have any.
func (l *subscriptions) known() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.held > 0 || l.whole && len(l.all) > 0
}
