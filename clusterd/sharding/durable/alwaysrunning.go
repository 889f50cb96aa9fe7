package durable

import (
	"slices"
	"strconv"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/slots"
)

// Starter is an optional interface of behaviors. Started is called before the first message. It is
// called again on a new behavior after a change of primary, after passivation, and after an error has
// undone a message. A large [Sourced] that refuses a message before Persist is started again on the
// same behavior. Entities of Kind.Always and Kind.Remember start without a message.
//
// Three delays keep Started and a failing message from causing each other in a tight loop:
//
//   - If Started sets a timer that has just failed to fire immediately, it fires after a second.
//   - If a message that Started sent to its own entity fails, the next one waits half a second.
//   - If two sends to an always-running entity fail within a second, its next start is delayed.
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
		for slice := (timeSlice{}); h.run != 0 && len(w.ready[lane]) > 0; {
			if !slice.next() {
				h.resumeLater()
				break
			}
			if h.busy(lane) || !h.MayAct() {
				h.wakeAt(c, now.Add(minStartBackoff))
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
	m := &call{kind: h.svc.kinds[k.kind], id: k.id, msg: startEntity{}, when: now}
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
		h.handle(m.derive(startEntity{}))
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
