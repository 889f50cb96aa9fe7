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
//
// A large [Sourced] that refuses a message before Persist is started again on the same behavior.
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

// startEntity is the message that starts an entity.
type startEntity struct{}

// alwaysRuns reports whether an entity starts without a message and is never passivated.
func (e *entity) alwaysRuns() bool { return e.kind.remember && e.rec != nil || e.kind.always[e.key.id] }

// startQueue has the always-running entities that are to be started: all of them when a run begins,
// later those that restart.
type startQueue struct {
	ready   [lanes][]key  // to start now
	failed  []key         // to start at retryAt
	retryAt time.Time     // zero = never
	backoff time.Duration // the pause that led to retryAt
}

func (w *startQueue) add(k *kind, keys ...key) {
	w.ready[k.lane()] = append(w.ready[k.lane()], keys...)
}

const (
	startBatch      = 100
	minStartBackoff = 10 * time.Millisecond
	maxStartBackoff = 10 * time.Second
)

// queueAlwaysRunning queues all always-running entities of the shard for their start.
func (h *home) queueAlwaysRunning() {
	h.starts = startQueue{}
	for _, k := range h.svc.kinds { // order: entities do not matter to each other
		for id := range k.always {
			if h.svc.shardOf(slots.Of(id)) == h.shard {
				h.starts.add(k, key{k.name, id})
			}
		}
		if k.remember {
			h.starts.add(k, h.rep.keys(k.name)...)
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

// startQueued starts a batch of queued entities. Those that fail are retried, with a backoff that grows
// as long as any fails.
func (h *home) startQueued(c *actor.Context[any]) {
	w, now := &h.starts, time.Now()
	if !w.retryAt.IsZero() && !now.Before(w.retryAt) {
		for _, k := range w.failed {
			w.add(h.svc.kinds[k.kind], k)
		}
		w.failed, w.retryAt = nil, time.Time{}
	}
	for lane := range w.ready {
		for n := 0; h.run != 0 && len(w.ready[lane]) > 0; n++ {
			if n == startBatch || h.busy(lane) || !h.MayAct() {
				h.wakeAt(c, now.Add(minStartBackoff)) // others have their turn
				break
			}
			k := w.ready[lane][0]
			w.ready[lane] = w.ready[lane][1:]
			if !h.start(k, now) {
				w.failed = append(w.failed, k)
			}
		}
	}
	switch {
	case len(w.failed) == 0 && len(w.ready[defaultLane]) == 0:
		w.backoff = 0
	case len(w.failed) > 0 && w.retryAt.IsZero():
		w.backoff = min(max(2*w.backoff, minStartBackoff), maxStartBackoff)
		w.retryAt = now.Add(w.backoff)
	}
	h.wakeAt(c, w.retryAt)
}

// start starts an always-running entity, and reports whether that is done.
func (h *home) start(k key, now time.Time) bool {
	m := &call{h.svc.kinds[k.kind], k.id, startEntity{}, nil, now, nil}
	if !h.entity(m).alwaysRuns() {
		return true // deleted meanwhile
	}
	h.handle(m)
	e := h.live[k]
	if e != nil && e.fault != nil {
		h.passivate(e)
	}
	return e != nil && e.started
}

// ensureStarted calls Started before an entity's first message. It returns false if the caller must check
// the message again: New or Started has outlasted the lease, or Started has deleted the state.
func (h *home) ensureStarted(e *entity, m *call) bool {
	if e.started {
		return true
	}
	if _, starter := e.behavior.(Starter); !starter {
		e.started = true
	} else if _, starts := m.msg.(startEntity); starts {
		return true
	} else {
		h.handle(&call{m.kind, m.id, startEntity{}, nil, m.when, nil})
	}
	return e.fault != nil || e.started && h.MayAct()
}

// queueStart queues the next start of an entity, if it always runs.
func (h *home) queueStart(e *entity) {
	if e.alwaysRuns() && !h.svc.cfg.without.restart {
		h.starts.add(e.kind, e.key)
		h.self.Tell(wake{})
	}
}
