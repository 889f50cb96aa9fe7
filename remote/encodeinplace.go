package remote

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/flat"
)

// Most messages have a flat encoding and neither sender nor headers, and go where the one
// before them went. Such a message is encoded straight into the batch in which it leaves.
// All others are encoded first and then added to a batch, which costs a quarter more of
// the processor for small ones.

// sendInPlace sends such a message if there is room, and returns its queue. It returns nil
// for all others.
func (p *peer) sendInPlace(pid *pa.PID, message any) *userQueue {
	m, ok := p.r.codecs.protos.Again(message)
	if !ok || m.Size > p.r.cfg.MaxMessage || len(p.r.codecs.list) > 0 {
		return nil
	}
	q := p.userFor(pid.Id)
	wake, ok := q.sendInPlace(pid.Id, m)
	q.finish(wake)
	if !ok {
		return nil
	}
	return q
}

// sendInPlace appends the message if it fits.
func (q *userQueue) sendInPlace(to string, m flat.Message) (wake, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.refuse != nil || !q.stamp.FitsBare(q.names, to, m.Type) {
		return false, false
	}
	size := q.stamp.Size(m.Size)
	if !q.fitsSize(size) || !q.quota.take(size) {
		return false, false
	}
	b := q.beginLike(m.Size, size)
	end := len(b.buf) + m.Size
	if b.buf = m.Append(b.buf); len(b.buf) != end { // somebody changes it meanwhile
		b.buf = b.buf[:end-size]
		b.count--
		b.cost -= size
		q.free(size)
		return q.wakeup(), false // the lane takes the batch, if it is a new one
	}
	q.stats.sent.Add(1)
	return q.wakeup(), true
}
