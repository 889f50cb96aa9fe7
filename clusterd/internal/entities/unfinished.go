package entities

import (
	"maps"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
)

// This file reports running handlers and queues. It never waits for a shard actor, which may be blocked.

// published is what other goroutines may read of a shard's unfinished work.
type published struct {
	blocked atomic.Pointer[watch]                  // set while a behavior blocks the actor
	queues  atomic.Pointer[map[shardstate.Key]int] // the waiting calls of typed entities; may be nil
}

// publishQueues records the queues of typed entities.
func (s *scheduler) publishQueues() {
	queues := map[shardstate.Key]int{}
	for key, a := range s.active { // order: into a map
		if n := len(a.calls) + len(a.queries); n > 0 {
			queues[key] = n
		}
	}
	s.sa.published.queues.Store(&queues)
}

// Backlog returns the stuck handlers, deepest queues and parked sends of this node's shards.
func (rt *Runtime) Backlog() (b inspect.Backlog) {
	rt.visitUnfinished(b.AddHandler, b.AddQueue)
	b.Parked = rt.TypedStats().Parked
	return b
}

// visitUnfinished visits the running handlers and the queues. MaxHandlers, MaxQueueBytes and the number
// of shards bound their number.
func (rt *Runtime) visitUnfinished(handler func(inspect.Handler), queue func(inspect.Queue)) {
	ms := &rt.measurements
	ms.mu.Lock()
	actors, running := ms.actors, maps.Clone(ms.running)
	ms.mu.Unlock()

	queued := map[shardstate.Key]int{}
	for _, sa := range actors {
		sa.visitBehaviors(handler, queue)
		if queues := sa.published.queues.Load(); queues != nil {
			maps.Copy(queued, *queues)
		}
	}
	for key, n := range queued { // order: up to the caller
		queue(inspect.Queue{Ref: rt.refOf(key), Messages: n})
	}
	for c, began := range running { // order: up to the caller
		h := inspect.Handler{Ref: rt.refOf(c.key), Method: c.method.Name, Seconds: time.Since(began).Seconds(), Marker: meter.Marker(c)}
		if !c.isAttempt {
			h.Queued = queued[c.key]
			handler(h)
		} else if time.Since(began)-inspect.StuckAfter >= c.attemptTimeout() { // it ignores its context
			h.Method += " (task)"
			handler(h)
		}
	}
}

func (c *userCall) attemptTimeout() time.Duration {
	if task := c.method.Task.ByID[c.key.ID]; task != nil {
		return task.AttemptTimeout
	}
	return c.method.Task.AttemptTimeout
}

// visitBehaviors visits the running durable behavior of a shard, and the queue that its behaviors share.
func (sa *shardActor) visitBehaviors(handler func(inspect.Handler), queue func(inspect.Queue)) {
	queued, receiver := sa.calls.depth()
	if queued > 0 {
		queue(inspect.Queue{Ref: sa.rt.refOf(receiver), Messages: queued, Shard: new(sa.shard)})
	}
	if c := sa.handling.Load(); c != nil {
		h := inspect.Handler{Ref: sa.rt.refOf(c.entity.key), Queued: queued, Marker: meter.Marker(c)}
		if w := sa.published.blocked.Load(); w != nil && w.handling == c {
			if h.Seconds = time.Since(w.since).Seconds(); w.serving {
				h.Shard = new(sa.shard)
			}
		}
		handler(h)
	}
}

// depth returns the number of waiting calls, and the most frequent receiver in a sample of them.
func (q *callQueue) depth() (n int, receiver shardstate.Key) {
	const samples = 64
	q.mu.Lock()
	defer q.mu.Unlock()
	receiver, counts := q.newest, map[shardstate.Key]int{}
	for i := 0; i < len(q.calls); i += 1 + len(q.calls)/samples {
		key := shardstate.Key{Kind: q.calls[i].kind.Name, ID: q.calls[i].id}
		if counts[key]++; counts[key] > counts[receiver] {
			receiver = key
		}
	}
	return int(q.pushed - q.released), receiver
}

func (rt *Runtime) refOf(key shardstate.Key) inspect.Ref {
	return inspect.Ref{Kind: key.Kind, ID: key.ID, Node: rt.sys.Address()}
}
