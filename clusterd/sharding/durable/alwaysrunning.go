package durable

import (
	"slices"
	"strconv"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/slots"
)

// Starter is a behavior that has something to do when it starts: before its first message,
// and again, on a fresh behavior, after its primary has changed, after an error has undone a
// message, and when it is needed after Config.Idle. Entities of Kind.Always and
// Kind.Remember start without a message; after a pause if two sends for them fail within a
// second. A timer that has failed, and that Started sets for at once, waits a second. A message
// that Started sends to its own entity waits half a second after the one before has failed.
type Starter interface {
	// Started may do what Receive may. An error leaves the entity as it was, and is
	// what the asker gets whose message has started it. If it deletes an entity that has
	// no state, a fresh behavior goes on without another call.
	Started(c *Context) error
}

// numberedShards returns the shards of the numbered entities that always run, "0" to "n-1",
// of each kind that has some, the smallest set first; a shard stands there once for each. They
// are spread over the nodes as a set of their own: all shards are even without that, but these
// few of them need not be.
func (s *service) numberedShards() (sets [][]int) {
	if s.cfg.without.numbered {
		return nil
	}
	for _, k := range s.kinds { // order: sorted below
		var set []int
		for n := 0; k.always[strconv.Itoa(n)]; n++ {
			set = append(set, s.shardOf(slots.Of(strconv.Itoa(n))))
		}
		if len(set) > 1 {
			sets = append(sets, set)
		}
	}
	slices.SortFunc(sets, func(a, b []int) int { return len(a) - len(b) })
	return sets
}

// begin is the message that starts an entity.
type begin struct{}

// stands tells whether an entity runs without a message, and for as long as its primary.
func (e *entity) stands() bool { return e.kind.remember && e.rec != nil || e.kind.always[e.key.id] }

// waker starts what stands: first all of it, then what had to be made anew.
type waker struct {
	list  [lanes][]key  // to start now
	again []key         // that could not start, at the next time
	next  time.Time     // zero = never
	pause time.Duration // before that
}

func (w *waker) add(k *kind, keys ...key) { w.list[k.lane()] = append(w.list[k.lane()], keys...) }

const (
	wakeAtOnce = 100
	firstPause = 10 * time.Millisecond
	mostPause  = 10 * time.Second
)

// muster finds what stands in the shard.
func (h *home) muster() {
	h.waker = waker{}
	for _, k := range h.svc.kinds { // order: entities do not matter to each other
		for id := range k.always {
			if h.svc.shardOf(slots.Of(id)) == h.shard {
				h.waker.add(k, key{k.name, id})
			}
		}
		if k.remember {
			h.waker.add(k, h.rep.keys(k.name)...)
		}
	}
}

// keys returns all entities of a kind.
func (r *replica) keys(kind string) (list []key) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if t := r.kinds[kind]; t != nil {
		for _, m := range t.slots {
			for id := range m { // order: up to the caller
				list = append(list, key{kind, id})
			}
		}
	}
	return list
}

// rouse starts some of what stands. What cannot start is tried again, after a pause that
// grows as long as anything fails.
func (h *home) rouse(c *actor.Context[any]) {
	w, now := &h.waker, time.Now()
	if !w.next.IsZero() && !now.Before(w.next) {
		for _, k := range w.again {
			w.add(h.svc.kinds[k.kind], k)
		}
		w.again, w.next = nil, time.Time{}
	}
	for lane := range w.list {
		for n := 0; h.run != 0 && len(w.list[lane]) > 0; n++ {
			if n == wakeAtOnce || h.busy(lane) || !h.MayAct() {
				h.wakeAt(c, now.Add(firstPause)) // others have their turn
				break
			}
			k := w.list[lane][0]
			w.list[lane] = w.list[lane][1:]
			if !h.start(k, now) {
				w.again = append(w.again, k)
			}
		}
	}
	switch {
	case len(w.again) == 0 && len(w.list[ordinary]) == 0:
		w.pause = 0
	case len(w.again) > 0 && w.next.IsZero():
		w.pause = min(max(2*w.pause, firstPause), mostPause)
		w.next = now.Add(w.pause)
	}
	h.wakeAt(c, w.next)
}

// start starts an entity that stands; false if it cannot.
func (h *home) start(k key, now time.Time) bool {
	m := &call{h.svc.kinds[k.kind], k.id, begin{}, nil, now, nil}
	if !h.entity(m).stands() {
		return true // deleted meanwhile
	}
	h.handle(m)
	e := h.live[k]
	if e != nil && e.fault != nil {
		h.forget(e)
	}
	return e != nil && e.up
}

// prepare has an entity started before its first message. It returns false if the message is
// to be looked at again: New or Started has outlasted the lease, or Started has deleted the state.
func (h *home) prepare(e *entity, m *call) bool {
	if e.up {
		return true
	}
	if _, starter := e.behavior.(Starter); !starter {
		e.up = true
	} else if _, starts := m.msg.(begin); starts {
		return true
	} else {
		h.handle(&call{m.kind, m.id, begin{}, nil, m.when, nil})
	}
	return e.fault != nil || e.up && h.MayAct()
}

// revive gives an entity a fresh behavior, and starts it if it stands.
func (h *home) revive(e *entity) {
	h.renew(e)
	if e.stands() && !h.svc.cfg.without.restart {
		h.waker.add(e.kind, e.key)
		h.self.Tell(wake{})
	}
}
