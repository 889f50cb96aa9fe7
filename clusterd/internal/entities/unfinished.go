package entities

import (
	"maps"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
)

// This file reports running handlers and queues. It never waits for a shard actor, which may be blocked.

// Backlog returns the stuck handlers, deepest queues and parked sends of this node's shards.
func (rt *Runtime) Backlog() (b inspect.Backlog) {
	rt.visitUnfinished(b.AddHandler, b.AddQueue)
	b.Parked = rt.TypedStats().Parked
	return b
}

// visitUnfinished visits the running handlers and the queues. MaxHandlers, MaxQueueBytes, package contain and
// the number of shards bound their number.
func (rt *Runtime) visitUnfinished(handler func(inspect.Handler), queue func(inspect.Queue)) {
	ms := &rt.measurements
	ms.mu.Lock()
	running := maps.Clone(ms.running)
	ms.mu.Unlock()

	queued := map[shardstate.Key]int{}
	for s := range rt.spawnedShards {
		s.visitBehaviors(handler, queue)
		if queues := s.typedCalls.depths.Load(); queues != nil {
			maps.Copy(queued, *queues)
		}
	}
	for key, n := range queued { // order: up to the caller
		queue(inspect.Queue{Ref: rt.refOf(key), Messages: n})
	}
	for c, began := range running { // order: up to the caller
		h := inspect.Handler{Ref: rt.refOf(c.key), Method: c.method.Name, Seconds: time.Since(began).Seconds(), Marker: meter.Marker(c)}
		h.Abandoned = c.Abandoned()
		if c.isAttempt {
			h.Method += " (task)"
		} else if !h.Abandoned {
			h.Queued = queued[c.key]
		}
		if !c.isAttempt || h.Abandoned || time.Since(began)-inspect.StuckAfter >= c.attemptTimeout() {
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
func (s *shard) visitBehaviors(handler func(inspect.Handler), queue func(inspect.Queue)) {
	queued, receiver := s.calls.depth()
	if queued > 0 {
		queue(inspect.Queue{Ref: s.rt.refOf(receiver), Messages: queued, Shard: new(s.index)})
	}
	if c := s.watchdog.running.Load(); c != nil {
		h := inspect.Handler{Ref: s.rt.refOf(c.entity.key), Queued: queued, Marker: meter.Marker(c)}
		if w := s.watchdog.blocking.Load(); w != nil && w.code == c {
			h.Seconds = time.Since(w.since).Seconds()
			if s.peek().serving {
				h.Shard = new(s.index)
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
		counts[key]++
		if counts[key] > counts[receiver] {
			receiver = key
		}
	}
	return int(q.pushed - q.released), receiver
}

func (rt *Runtime) refOf(key shardstate.Key) inspect.Ref {
	return inspect.Ref{Kind: key.Kind, ID: key.ID, Node: rt.sys.Address()}
}
