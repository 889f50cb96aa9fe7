package entities

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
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
func (e *liveEntity) alwaysRuns() bool {
	return e.kind.Remember && e.rec != nil || e.kind.Always[e.key.ID]
}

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

// newStartQueue returns a queue with all always-running entities of a shard.
func newStartQueue(r *run) (w startQueue) {
	for _, k := range r.rt.kinds { // order: entities are independent
		for id := range k.Always {
			if r.rt.ShardOf(slots.Of(id)) == r.shard.index {
				w.add(k, shardstate.Key{Kind: k.Name, ID: id})
			}
		}
		if k.Remember {
			w.add(k, r.state.Keys(k.Name)...)
		}
	}
	return w
}

// startQueued starts a batch of queued entities. Those that fail are retried, with a backoff that grows
// as long as any fails. It returns when to call it again.
func (x *behaviorExecutor) startQueued() (next time.Time) {
	w := &x.starts
	if len(w.failed)+len(w.ready[defaultLane])+len(w.ready[allLane]) == 0 {
		w.backoff, w.retryAt = 0, time.Time{}
		return time.Time{}
	}
	now := time.Now()
	if !w.retryAt.IsZero() && !now.Before(w.retryAt) {
		for _, k := range w.failed {
			w.add(x.rt.kinds[k.Kind], k)
		}
		w.failed, w.retryAt = nil, time.Time{}
	}
	for lane := range lanes {
		for slice := (timeSlice{}); len(w.ready[lane]) > 0; {
			if !slice.next() {
				x.run.shard.wake()
				break
			}
			if x.run.log.Busy(lane.level()) || !x.run.shard.MayAct() {
				next = now.Add(minStartBackoff)
				break
			}
			k := w.ready[lane][0]
			w.ready[lane] = w.ready[lane][1:]
			if !x.start(k) {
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
	return cmp.Or(next, w.retryAt)
}

// start starts an always-running entity, and reports whether that is done.
func (x *behaviorExecutor) start(k shardstate.Key) bool {
	m := &call{kind: x.rt.kinds[k.Kind], id: k.ID, msg: startEntity{}, origin: caps.Origin{Source: caps.Stored}}
	if !x.entity(m).alwaysRuns() {
		return true // deleted meanwhile
	}
	x.handle(m)
	e := x.live.byKey[k]
	if e != nil && e.fault != nil {
		x.live.passivate(e)
	}
	return e != nil && e.started
}

// ensureStarted calls Started before an entity's first message. It returns false if the caller must check
// the message again: New or Started has outlasted the lease, or Started has deleted the state.
func (x *behaviorExecutor) ensureStarted(e *liveEntity, m *call) bool {
	if e.started {
		return true
	}
	if e.OnStart == nil {
		e.started = true
	} else if _, starts := m.msg.(startEntity); starts {
		return true
	} else {
		x.handle(m.derive(startEntity{}))
	}
	return e.fault != nil || e.started && x.run.shard.MayAct()
}

// queueStart queues the next start of an entity, if it always runs.
func (x *behaviorExecutor) queueStart(e *liveEntity) {
	if e.alwaysRuns() && !x.rt.cfg.without.restart {
		x.starts.add(e.kind, e.key)
		x.run.shard.wake()
	}
}
