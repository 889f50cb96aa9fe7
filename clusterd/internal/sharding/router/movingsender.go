package router

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

// A sender that changes nodes first waits at a barrier. The router extends that until the sender's messages for
// entities are on the nodes that hold their slots, even if they wait here or take a stale route. They cannot be
// overtaken from there, because no route to a slot's next home opens before that has them.

// AwaitSent waits until the messages that this node's entities have sent have arrived, or the barrier gives up.
// Any goroutine may call it.
func (t *Tokens) AwaitSent() {
	w := t.waits.Load()
	t.noteTimeout(w, barrier.Wait(w.forOrder, t.sys))
}

// awaitBuffered is the first part of a barrier. It does not wait for messages to slots that this node hands off,
// since those may be at the barrier themselves.
func (t *Tokens) awaitBuffered(ctx context.Context) {
	t.awaitQueues(ctx, t.pendingQueues(), t.holdsSince)
}

// holdsSince is like [queue.forwardsSince], and includes the messages that wait for a route to this node to open.
func (r *Router) holdsSince(q *queue, start time.Time) bool {
	return q.forwardsSince(start) || len(q.local) > 0 && !q.local[0].arrivedAt.After(start) && r.awaitsRoute(q)
}

// awaitLinks is the second part. The selected members confirm that they have this node's messages, and have
// passed on those for slots that have moved.
func (t *Tokens) awaitLinks(ctx context.Context, selects func(*link) bool) error {
	shared := t.waits.Load().ctx
	return awaitAll(ctx, t.links.start(func(l *link) <-chan struct{} {
		if !selects(l) {
			return nil
		}
		return l.own.start(func() {
			if barrier.Flush(shared, t.sys, l.to.Address) == nil {
				t.ask(shared, l.to, forwardedID, placement.Correction{})
			}
		})
	}))
}

// awaitForwarded waits until the messages that have come for slots that are away have reached their homes.
func (t *Tokens) awaitForwarded(ctx context.Context) {
	t.awaitQueues(ctx, t.pendingQueues(), func(q *queue, start time.Time) bool {
		return !t.awaitsRoute(q) && q.forwardsSince(start)
	})
	_ = awaitAll(ctx, t.links.start(func(l *link) <-chan struct{} {
		return l.forwarded.start(func() { _ = barrier.Flush(ctx, t.sys, l.to.Address) })
	}))
}

// awaitQueues waits until holds is false for each queue. It calls that with the lock, and with the time at which the
// wait began. It gives up on a queue whose messages have no home, or one that makes no progress.
func (r *Router) awaitQueues(ctx context.Context, list []*queue, holds func(q *queue, start time.Time) bool) {
	start := time.Now()
	pollEach(ctx, list, func(q *queue) bool {
		q.lock()
		rt, known := r.table.home(q.slot.key)
		waits := known && (rt.isClosed() || rt.to.Address != r.self) && holds(q, start)
		q.unlock()
		return !waits || r.lacksRoom(rt, false) && barrier.Flush(ctx, r.sys, rt.to.Address) != nil
	})
}

// forwardsSince reports whether a queue may still have to send a message to another node that it had at start.
// Callers hold the lock.
func (q *queue) forwardsSince(start time.Time) bool {
	return q.passesOnSince(start) || q.slot.state == away && hasOlder(q.local, start)
}

// passesOnSince is like forwardsSince, without the messages that may have to wait for their route to open.
func (q *queue) passesOnSince(start time.Time) bool {
	return q.slot.state == away && (q.draining || q.awaitsReturn() || q.parked.len() > 0 || hasOlder(q.inbound, start))
}

func hasOlder(list []bufferedMessage, start time.Time) bool {
	return len(list) > 0 && (list[0].requeued || !list[0].arrivedAt.After(start))
}

// pendingQueues returns the pending queues of all kinds with tokens.
func (t *Tokens) pendingQueues() (list []*queue) {
	for i := range t.shards {
		sh := &t.shards[i]
		if sh.pending.Load() == 0 {
			continue
		}
		sh.RLock()
		for _, s := range sh.slots { // order: all are awaited
			if s.kind != groupPrefix {
				list = slices.AppendSeq(list, maps.Keys(s.pending))
			}
		}
		sh.RUnlock()
	}
	return list
}

// pendingQueuesOf returns the pending queues of some slots.
func pendingQueuesOf(of []*slot) (list []*queue) {
	for _, s := range of {
		s.shard.RLock()
		list = slices.AppendSeq(list, maps.Keys(s.pending))
		s.shard.RUnlock()
	}
	return list
}
