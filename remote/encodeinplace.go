//go:build !purego

package remote

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/flat"
)

// Most messages have a flat encoding, no sender, no headers, and the same receiver as the previous message.
// Such a message is encoded directly into its batch. All others are encoded first and then copied into a
// batch, which takes more CPU time for small messages.

// sendInPlace encodes a message directly into a batch, and returns its queue. It returns nil if the message
// does not qualify or does not fit.
func (p *peer) sendInPlace(pid *pa.PID, message any) *userQueue {
	m, ok := p.r.codecs.protos.MatchLast(message)
	if !ok || m.Size > p.r.cfg.MaxMessage || len(p.r.codecs.list) > 0 {
		return nil
	}
	q := p.queueFor(pid.Id)
	wake, ok := q.sendInPlace(pid.Id, m)
	q.wakeLaneIf(wake)
	if !ok {
		return nil
	}
	return q
}

// sendInPlace appends the message if it fits.
func (q *userQueue) sendInPlace(to string, m flat.Message) (wake, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.refuseErr != nil || !q.headCache.MatchesBare(q.names, to, m.Type) {
		return false, false
	}
	size := q.headCache.Size(m.Size)
	if !q.canReuseHead(size) || !q.quota.acquire(ofActors, q.quota.limit, size) {
		return false, false
	}
	b := q.appendCachedHead(ofActors, m.Size, size)
	end := len(b.buf) + m.Size
	b.buf = m.Append(b.buf)
	if len(b.buf) != end { // the message was modified concurrently
		b.buf = b.buf[:end-size]
		b.count--
		b.cost[ofActors] -= size
		q.release(ofActors.cost(size))
		return q.clearIdle(), false // the lane must still take the batch if it is new
	}
	q.stats.sent.Add(1)
	return q.clearIdle(), true
}
