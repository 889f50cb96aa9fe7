package entities

import (
	"slices"
	"strconv"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// NumberedShards returns the shards of the numbered entities that always run, "0" to "n-1",
// of each kind that has some, the smallest set first; a shard stands there once for each. They
// are spread over the nodes as a set of their own: all shards are even without that, but these
// few of them need not be.
func (rt *Runtime) NumberedShards() (sets [][]int) {
	if rt.cfg.without.numbered {
		return nil
	}
	for _, k := range rt.kinds { // order: sorted below
		var set []int
		for n := 0; k.Always[strconv.Itoa(n)]; n++ {
			set = append(set, rt.ShardOf(slots.Of(strconv.Itoa(n))))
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
func (e *entity) alwaysRuns() bool { return e.kind.Remember && e.rec != nil || e.kind.Always[e.key.ID] }

// startQueue has the always-running entities that are to be started: all of them when a run begins,
// later those that restart.
type startQueue struct {
	ready   [lanes][]shardstate.Key // to start now
	failed  []shardstate.Key        // to start at retryAt
	retryAt time.Time               // zero = never
	backoff time.Duration           // the pause that led to retryAt
}

func (w *startQueue) add(k *Kind, keys ...shardstate.Key) {
	w.ready[k.lane()] = append(w.ready[k.lane()], keys...)
}

const (
	minStartBackoff = 10 * time.Millisecond
	maxStartBackoff = 10 * time.Second
)

// queueAlwaysRunning queues all always-running entities of the shard for their start.
func (sa *shardActor) queueAlwaysRunning() {
	sa.starts = startQueue{}
	for _, k := range sa.rt.kinds { // order: entities do not matter to each other
		for id := range k.Always {
			if sa.rt.ShardOf(slots.Of(id)) == sa.shard {
				sa.starts.add(k, shardstate.Key{Kind: k.Name, ID: id})
			}
		}
		if k.Remember {
			sa.starts.add(k, sa.state.Keys(k.Name)...)
		}
	}
}

// startQueued starts a batch of queued entities. Those that fail are retried, with a backoff that grows
// as long as any fails.
func (sa *shardActor) startQueued(c *actor.Context[any]) {
	w, now := &sa.starts, time.Now()
	if !w.retryAt.IsZero() && !now.Before(w.retryAt) {
		for _, k := range w.failed {
			w.add(sa.rt.kinds[k.Kind], k)
		}
		w.failed, w.retryAt = nil, time.Time{}
	}
	for lane := range w.ready {
		for slice := (timeSlice{}); sa.run != 0 && len(w.ready[lane]) > 0; {
			if !slice.next() {
				sa.resumeLater()
				break
			}
			if sa.busy(lane) || !sa.MayAct() {
				sa.wakeAt(c, now.Add(minStartBackoff))
				break
			}
			k := w.ready[lane][0]
			w.ready[lane] = w.ready[lane][1:]
			if !sa.start(k, now) {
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
	sa.wakeAt(c, w.retryAt)
}

// start starts an always-running entity, and reports whether that is done.
func (sa *shardActor) start(k shardstate.Key, now time.Time) bool {
	m := &call{kind: sa.rt.kinds[k.Kind], id: k.ID, msg: startEntity{}, when: now}
	if !sa.entity(m).alwaysRuns() {
		return true // deleted meanwhile
	}
	sa.handle(m)
	e := sa.live[k]
	if e != nil && e.fault != nil {
		sa.passivate(e)
	}
	return e != nil && e.started
}

// ensureStarted calls Started before an entity's first message. It returns false if the caller must check
// the message again: New or Started has outlasted the lease, or Started has deleted the state.
func (sa *shardActor) ensureStarted(e *entity, m *call) bool {
	if e.started {
		return true
	}
	if e.OnStart == nil {
		e.started = true
	} else if _, starts := m.msg.(startEntity); starts {
		return true
	} else {
		sa.handle(m.derive(startEntity{}))
	}
	return e.fault != nil || e.started && sa.MayAct()
}

// queueStart queues the next start of an entity, if it always runs.
func (sa *shardActor) queueStart(e *entity) {
	if e.alwaysRuns() && !sa.rt.cfg.without.restart {
		sa.starts.add(e.kind, e.key)
		sa.self.Tell(wake{})
	}
}
