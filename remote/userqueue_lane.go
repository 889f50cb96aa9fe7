package remote

import (
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// This file is the side of a userQueue that its lane calls: see laneQueue. The side of the senders
// is in userqueue.go.

func (q *userQueue) park() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.idle = !q.sendable()
	return q.idle
}

// isWindowFull reports whether the connection has reached its limit of unacknowledged data. q.mu is held.
func (q *userQueue) isWindowFull() bool {
	return q.conn.c != nil && q.window.isFull(q.conn.window)
}

// sendable reports whether the lane has work to do. q.mu is held.
func (q *userQueue) sendable() bool {
	return len(q.window.unsent()) > 0 || !q.isWindowFull() && (len(q.open) > 0 || q.flows.ready(q)) ||
		len(q.tooBig) > 0 || len(q.terminations) > 0
}

func (q *userQueue) connected(c *outbound) {
	q.mu.Lock()
	defer q.mu.Unlock()
	w := c.welcome
	q.conn = connState{
		c: c, packer: c.packer, window: bytesPerMs * (1 + int(c.rtt/time.Millisecond)),
		maxEnvelope: wire.MaxEnvelope(int(w.MaxMessage)), maxPartial: wire.MaxPartial(int(w.MaxMessage)),
	}
	q.probe = ackProbe{}
	q.window.resume(w.Received)
	q.releaseAcked()
}

// nextFrames appends the frames to write now. They are valid until writeDone.
func (q *userQueue) nextFrames(bufs net.Buffers) net.Buffers {
	q.mu.Lock()
	q.writing = q.writing[:0]
	for n := 0; n < writeBytes && (len(q.window.unsent()) > 0 || q.takeNext()); {
		b := q.window.unsent()[0]
		q.markSent(b)
		q.writing = append(q.writing, b)
		n += b.len()
	}
	q.mu.Unlock()
	// No lock is needed here: taken frames do not change, and are not released before they are written.
	for _, b := range q.writing {
		bufs = q.appendDefine(bufs, b)
		bufs = q.conn.packer.appendFrame(bufs, b, q.stats)
	}
	clear(q.writing)
	return bufs
}

// appendDefine appends the definition of the names that a batch needs. Only the lane's goroutine uses
// conn.table and conn.defined.
func (q *userQueue) appendDefine(bufs net.Buffers, b *batch) net.Buffers {
	c := &q.conn
	if b.names == nil || b.names == c.table && b.namesNeeded <= c.defined {
		return bufs
	}
	if b.names != c.table {
		c.table, c.defined = b.names, 0
	}
	q.mu.Lock() // senders add names concurrently
	bufs = append(bufs, b.names.AppendDefine(nil, c.defined, b.namesNeeded))
	q.mu.Unlock()
	c.defined = b.namesNeeded
	return bufs
}

// takeNext moves the next batch or fragment into the window, and reports whether it did. q.mu is held.
func (q *userQueue) takeNext() bool {
	if q.isWindowFull() {
		return false
	}
	q.flowsFirst = !q.flowsFirst
	var b *batch
	if q.flowsFirst {
		b = q.flows.takeNext(q)
	}
	if b == nil {
		b = q.takeOpen()
	}
	if b == nil && !q.flowsFirst {
		b = q.flows.takeNext(q)
	}
	if b == nil {
		return false
	}
	if b.transfer == nil {
		q.trim(b)
	}
	q.window.add(b)
	for _, m := range b.terminations {
		m.message.after = b.seq
		q.terminations = append(q.terminations, m)
	}
	return true
}

func (q *userQueue) takeOpen() *batch {
	if len(q.open) == 0 {
		return nil
	}
	b := q.open[0]
	q.open = dropFirst(q.open)
	if len(q.open) <= maxBacklog/2 {
		q.endBackpressure()
	}
	return b
}

// dropFirst removes the first element of a queue. A short one keeps its array, so that steady traffic does not
// allocate. A long one is not copied, which would take quadratic time in a burst.
func dropFirst[E any](list []E) []E {
	if len(list) <= 4*maxBacklog {
		return slices.Delete(list, 0, 1)
	}
	clear(list[:1])
	return list[1:]
}

// markSent records that the next frame of the window is being sent. q.mu is held.
func (q *userQueue) markSent(b *batch) {
	b.tries++
	if b.tries > 1 {
		q.l.p.r.count.resent.Add(uint64(b.count))
	}
	q.window.sent++
	if len(b.data) > 0 {
		q.stats.fragments.Add(1)
	}
	q.probe.start(b.seq)
}

// trim copies a batch that is less than half full, and returns its buffer to the pool. Unacknowledged
// batches thus use at most twice their size in memory. q.mu is held.
func (q *userQueue) trim(b *batch) {
	if full := b.buf; cap(full) == chunkBytes && 2*len(full) < chunkBytes {
		b.buf = append(make([]byte, 0, len(full)), full...)
		q.pool.Put((*chunk)(full[:chunkBytes]))
	}
}

func (q *userQueue) writeDone() {
	q.mu.Lock()
	q.window.markWritten(time.Now())
	q.releaseAcked()
	marked := q.terminations
	q.terminations = nil
	q.mu.Unlock()
	for _, m := range marked {
		q.l.p.pushTerminated(m)
	}
}

func (q *userQueue) handleAck(a *remotepb.Ack) error {
	q.mu.Lock()
	now := time.Now()
	if !q.window.acknowledge(a.Batch, now) {
		q.mu.Unlock()
		return wire.Malformed("ack of batch %d, which was not sent", a.Batch)
	}
	q.probe.end(q.window.ack, q.stats)
	q.releaseAcked()
	wake := q.idle && q.sendable()
	q.idle = q.idle && !wake
	growing := q.growth.check(now, q.bytes.total())
	q.mu.Unlock()
	q.wakeLaneIf(wake)
	if growing {
		q.l.p.r.log.Warn("send queue keeps growing", "to", q.l.p.address, "lane", q.l.name(),
			"remedy", "check the link and the peer, and use Send or Ask instead of Tell")
	}
	return nil
}

// releaseAcked drops the frames that are written and acknowledged. q.mu is held.
func (q *userQueue) releaseAcked() {
	done, free := q.window.ackedFrames(), cost{}
	if len(done) == 0 {
		return
	}
	for _, b := range done {
		for c, n := range b.cost {
			free[c] += n
		}
		if b.transfer == nil && cap(b.buf) == chunkBytes {
			q.pool.Put((*chunk)(b.buf[:chunkBytes]))
		}
		if b.marker != nil {
			q.markerAcked(b.marker)
		}
	}
	q.growth.acked += free.total()
	q.window.drop(len(done))
	q.release(free)
}

// release returns bytes to the quota. q.mu is held.
func (q *userQueue) release(free cost) {
	for c := range classes {
		q.bytes[c] -= free[c]
		q.quota.release(c, free[c])
	}
}

func (q *userQueue) awaitingAck() (since time.Time, unacked bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.window.waitingSince, q.window.written > 0
}

func (q *userQueue) needsConn() bool { return false }

// releaseIfIdle ends the use of the connection, if nothing needs it.
func (q *userQueue) releaseIfIdle() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.window.frames) > 0 || q.sendable() {
		return false
	}
	q.conn = connState{}
	return true
}

func (q *userQueue) hasUrgent() bool { return false }

func (q *userQueue) notifyPending() {
	q.mu.Lock()
	tooBig, marked := q.tooBig, q.terminations
	q.tooBig, q.terminations = nil, nil
	q.mu.Unlock()
	for _, m := range marked {
		q.l.p.pushTerminated(m)
	}
	for _, t := range tooBig {
		q.deadLetter(t.envelope(), fmt.Errorf("%w: %w: exceeds the limit of %s", actor.ErrNotPortable, ErrTooLarge, q.l.p.address))
		for _, m := range t.terminations {
			if q.orderTerminated(&m) {
				q.l.p.pushTerminated(m)
			}
		}
	}
}
