package router

import (
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// When a slot moves, a sender's messages could be reordered: those sent to the old home are forwarded, and
// may arrive after those sent directly to the new one. So before the first message for an entity takes the
// new route, the sender sends a marker along the old route, behind its earlier messages. It buffers the
// entity's messages until the new home acknowledges the marker. This works because connections, and the
// queues along the way, preserve the order of each entity's messages.
//
// The slot's new home has the same problem: its own earlier messages are forwarded back to it, while new
// ones could be delivered immediately. It therefore buffers its own messages, and delivers those from other
// nodes, including its marker.
//
// Only a node whose senders may have used the old route needs a marker. The marker may be delayed by a long
// queue, so the sender waits while the old home is a member, but gives up before its buffered messages
// would expire.

const (
	flushWindow  = 5 * time.Second               // how long after a route change messages may be in transit on the old route
	flushTimeout = noHomeTimeout - 2*time.Second // how long a marker may take
)

// flush is the state of a queue's marker.
type flush struct {
	route  *route // the new route
	ticket uint64
	sentAt time.Time
	done   bool
}

// flushes are the markers under way, by ticket, with the queues that wait for them.
type flushes struct {
	mu       sync.Mutex
	inflight map[uint64]*queue
}

// swap replaces ticket old by ticket, and returns the queue that waited for old. 0 is no ticket.
func (f *flushes) swap(old, ticket uint64, q *queue) *queue {
	f.mu.Lock()
	defer f.mu.Unlock()
	was := f.inflight[old]
	delete(f.inflight, old)
	if ticket != 0 {
		f.inflight[ticket] = q
	}
	return was
}

// isFlush reports whether msg is a marker.
func isFlush(msg any) bool {
	switch m := msg.(type) {
	case *shardpb.Flush:
		return true
	case *pa.MessageEnvelope:
		_, is := m.Message.(*shardpb.Flush)
		return is
	}
	return false
}

// mustFlush reports whether this node's messages may still be in transit on the route before rt.
func (r *Router) mustFlush(rt *route) bool {
	if rt.prev == nil || rt.prev.to.Address == r.self || !r.mayHaveUsed(rt) {
		return false
	}
	return time.Since(rt.since) < flushWindow && r.tokens.View().Find(rt.prev.to) != nil
}

// sendFlush sends a marker along the previous route, if one is needed and was not sent yet. It
// reports whether it did, in which case it released the lock meanwhile.
func (r *Router) sendFlush(q *queue, rt *route) bool {
	old := uint64(0) // the ticket of a marker for an earlier route
	if q.flush != nil {
		if q.flush.route == rt {
			return false
		}
		old = q.flush.ticket
	}
	if !r.mustFlush(rt) {
		if q.flush != nil {
			q.flush.done = true
		}
		return false
	}
	q.flush = &flush{route: rt, ticket: r.Markers.Add(1), sentAt: time.Now()}
	t := target{kind: q.slot.kind, id: q.id, hops: 1, epoch: rt.prev.epoch, origin: r.origin}
	r.flushes.swap(old, q.flush.ticket, q)
	m := &shardpb.Flush{Address: r.self, Ticket: q.flush.ticket}
	q.unlock()
	r.sys.Proto().Root.Send(r.tokens.address(t, rt.prev.to), m)
	q.lock()
	return true
}

// renewFlush is called after a local message has taken the route used without passing through its queue. If
// the route changed while the message was being encoded, a marker for another sender may be ahead of it.
// That marker is discarded, so that the next message waits for a new one.
func (r *Router) renewFlush(k key, id string, used *route) {
	if rt := r.table.lookup(k); rt == used || rt == nil || !r.mustFlush(rt) {
		return
	}
	q := r.lockSlot(k).queue(id)
	if q.flush != nil {
		r.flushes.swap(q.flush.ticket, 0, nil)
		q.flush = nil
	}
	r.drain(q)
}

// awaitsFlush reports whether the messages of this node wait for a marker. Callers hold the
// lock.
func (r *Router) awaitsFlush(q *queue) bool {
	f := q.flush
	return f != nil && !f.done && time.Since(f.sentAt) < flushTimeout && r.tokens.View().Find(f.route.prev.to) != nil
}

// expireFlush clears a queue's flush state once nothing can be in flight on the old route. Callers
// hold the lock.
func (r *Router) expireFlush(q *queue, now time.Time) {
	if q.flush == nil || now.Sub(q.flush.route.since) < flushWindow || r.awaitsFlush(q) {
		return
	}
	r.flushes.swap(q.flush.ticket, 0, nil)
	q.flush = nil
}

// ackFlushes tells the senders of markers that all earlier messages have reached the entity.
// Callers hold the lock, which it releases meanwhile.
func (r *Router) ackFlushes(q *queue, marks ...any) {
	if len(marks) == 0 {
		return
	}
	q.unlock()
	defer q.lock()
	for _, msg := range marks {
		_, m, _ := pa.UnwrapEnvelope(msg)
		f := m.(*shardpb.Flush)
		if f.GetAddress() == r.self {
			r.completeFlush(f.GetTicket())
			continue
		}
		r.sys.Proto().Root.Send(pa.NewPID(f.GetAddress(), flushedID), &shardpb.Flushed{Ticket: f.GetTicket()})
	}
}

// flushedID is the id under which a node receives the acknowledgements of its markers.
const flushedID = "$flushed"

// handleFlushed handles the answer to a marker.
func (r *Router) handleFlushed(_ string, msg any) {
	if _, m, _ := pa.UnwrapEnvelope(msg); m != nil {
		if done, ok := m.(*shardpb.Flushed); ok {
			r.completeFlush(done.GetTicket())
		}
	}
}

// completeFlush releases the messages that have waited for a marker.
func (r *Router) completeFlush(ticket uint64) {
	q := r.flushes.swap(ticket, 0, nil)
	if q == nil {
		return
	}
	q.lock()
	if q.flush == nil || q.flush.ticket != ticket {
		q.unlock()
		return
	}
	q.flush.done = true
	r.drain(q)
}

// Package shardpb cannot import package actor, so its messages are checked here.
var (
	_ actor.DeadLetterSuppression = (*shardpb.Flush)(nil)
	_ actor.DeadLetterSuppression = (*shardpb.Flushed)(nil)
	_ actor.DeadLetterSuppression = (*shardpb.LateState)(nil)
)
