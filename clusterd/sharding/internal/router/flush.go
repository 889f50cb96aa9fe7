package router

import (
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/sharding/internal/shardpb"
)

// A sender that learns of a slot's new home could overtake itself: what it sent
// to the old home is forwarded from there, and arrives after what it sends to
// the new one. So before the first message for an entity takes the new way, a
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
// Only a node that has used the old way lately needs this. A marker takes as long as
// the queue before it, so it is waited for while the old home is a member, but not
// until the messages behind it expire.

const (
	flushWithin = 5 * time.Second          // how long after a change something may still be under way
	flushWait   = homeWait - 2*time.Second // how long a marker may take
)

// flush is what an entity's queue knows of its marker.
type flush struct {
	way    *route // that is to be taken
	ticket uint64
	sent   time.Time
	done   bool
}

// flushes are the markers under way, by ticket, with the queues that wait for them.
type flushes struct {
	mu   sync.Mutex
	open map[uint64]*queue
}

// swap puts a marker in the place of another one, and returns whose that was. 0: none.
func (f *flushes) swap(old, ticket uint64, q *queue) *queue {
	f.mu.Lock()
	defer f.mu.Unlock()
	was := f.open[old]
	delete(f.open, old)
	if ticket != 0 {
		f.open[ticket] = q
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
func (r *Router) mustFlush(way *route) bool {
	if way.prev == nil || way.prev.to.Address == r.self || !way.prev.used.Load() {
		return false
	}
	return time.Since(way.since) < flushWithin && r.tokens.View().Find(way.prev.to) != nil
}

// mark sends a marker before the messages of this node take a way, if that is needed and
// was not done. It reports whether it has, and has given up the lock meanwhile.
func (r *Router) mark(q *queue, way *route) bool {
	old := uint64(0) // the ticket of a marker through a way before that
	if q.flush != nil {
		if q.flush.way == way {
			return false
		}
		old = q.flush.ticket
	}
	if !r.mustFlush(way) {
		if q.flush != nil {
			q.flush.done = true
		}
		return false
	}
	q.flush = &flush{way: way, ticket: r.Markers.Add(1), sent: time.Now()}
	t := target{kind: q.slot.kind, id: q.id, hops: 1, epoch: way.prev.epoch, origin: r.origin}
	r.flushes.swap(old, q.flush.ticket, q)
	m := &shardpb.Flush{Address: r.self, Ticket: q.flush.ticket}
	q.unlock()
	r.sys.Proto().Root.Send(r.tokens.address(t, way.prev.to.Address), m)
	q.lock()
	return true
}

// blocked tells whether the messages of this node wait for a marker. Callers hold the
// lock.
func (r *Router) blocked(q *queue) bool {
	f := q.flush
	return f != nil && !f.done && time.Since(f.sent) < flushWait && r.tokens.View().Find(f.way.prev.to) != nil
}

// forgetFlush ends what a queue knows of its marker when nothing can be under way
// any more. Callers hold the lock.
func (r *Router) forgetFlush(q *queue, now time.Time) {
	if q.flush == nil || now.Sub(q.flush.way.since) < flushWithin || r.blocked(q) {
		return
	}
	r.flushes.swap(q.flush.ticket, 0, nil)
	q.flush = nil
}

// answer tells who sent markers that everything before them has been handed to the
// entity. Callers hold the lock, which it gives up meanwhile.
func (r *Router) answer(q *queue, marks ...any) {
	if len(marks) == 0 {
		return
	}
	q.unlock()
	defer q.lock()
	for _, msg := range marks {
		_, m, _ := pa.UnwrapEnvelope(msg)
		f := m.(*shardpb.Flush)
		if f.GetAddress() == r.self {
			r.flushDone(f.GetTicket())
			continue
		}
		r.sys.Proto().Root.Send(pa.NewPID(f.GetAddress(), flushedID), &shardpb.Flushed{Ticket: f.GetTicket()})
	}
}

// flushedID is the id under which a node takes the answers to its markers.
const flushedID = "$flushed"

// takeFlushed takes such an answer.
func (r *Router) takeFlushed(_ string, msg any) {
	if _, m, _ := pa.UnwrapEnvelope(msg); m != nil {
		if done, ok := m.(*shardpb.Flushed); ok {
			r.flushDone(done.GetTicket())
		}
	}
}

// flushDone lets the messages go on that have waited for a marker.
func (r *Router) flushDone(ticket uint64) {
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
	r.pump(q)
}
