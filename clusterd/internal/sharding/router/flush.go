package router

import (
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// A sender that learns of a slot's new home could overtake itself: what it sent
// to the old home is forwarded from there, and arrives after what it sends to
// the new one. So before the first message for an entity takes the new route, a
// marker takes the old one, behind all that went before it. The home that the
// marker comes to answers, and until then the entity's messages wait here.
// Connections between two nodes keep the order of one entity's messages, and so do
// the queues in which they wait on the way.
//
// A node that a slot comes to could overtake itself too: what it sent to the old
// home is forwarded to it, and what it sends now is there at once. So its own
// messages wait, while those that come from elsewhere go ahead, and the marker with
// them.
//
// Only a node that has used the old route lately needs this. A marker takes as long as
// the queue before it, so it is waited for while the old home is a member, but not
// until the messages behind it expire.

const (
	flushWindow  = 5 * time.Second               // how long after a change something may still be under way
	flushTimeout = noHomeTimeout - 2*time.Second // how long a marker may take
)

// flush is what an entity's queue knows of its marker.
type flush struct {
	route  *route // that is to be taken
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

// isFlush tells a marker from a user's message.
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

// mustFlush tells whether messages of this node may still be under way by the
// route before this one.
func (r *Router) mustFlush(rt *route) bool {
	if rt.prev == nil || rt.prev.to.Address == r.self || !rt.prev.used.Load() {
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
	r.sys.Proto().Root.Send(r.tokens.address(t, rt.prev.to.Address), m)
	q.lock()
	return true
}

// awaitsFlush tells whether the messages of this node wait for a marker. Callers hold the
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

// flushedID is the id under which a node takes the answers to its markers.
const flushedID = "$flushed"

// handleFlushed handles the answer to a marker.
func (r *Router) handleFlushed(_ string, msg any) {
	if _, m, _ := pa.UnwrapEnvelope(msg); m != nil {
		if done, ok := m.(*shardpb.Flushed); ok {
			r.completeFlush(done.GetTicket())
		}
	}
}

// completeFlush lets the messages go on that have waited for a marker.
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
