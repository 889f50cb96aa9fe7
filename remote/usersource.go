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

// This file is the side of a userQueue that its lane calls: see source. The side of the
// senders is in userqueue.go.

func (q *userQueue) park() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.idle = !q.sendable()
	return q.idle
}

// flies reports whether as much is in flight as may be. q.mu is held.
func (q *userQueue) flies() bool {
	return q.conn.c != nil && q.window.isFull(q.conn.window)
}

// sendable reports whether gather would find something. q.mu is held.
func (q *userQueue) sendable() bool {
	return len(q.window.unsent()) > 0 || !q.flies() && (len(q.open) > 0 || q.flows.ready(q)) ||
		len(q.tooBig) > 0 || len(q.marked) > 0
}

func (q *userQueue) begin(c *outbound) {
	q.mu.Lock()
	defer q.mu.Unlock()
	w := c.welcome
	q.conn = connState{
		c: c, packer: c.packer, window: bytesPerMs * (1 + int(c.took/time.Millisecond)),
		maxEnvelope: wire.MaxEnvelope(int(w.MaxMessage)), maxPartial: wire.MaxPartial(int(w.MaxMessage)),
	}
	q.probe = probe{}
	q.window.begin(w.Received)
	q.reap()
}

// next appends the frames to write now. They are valid until written.
func (q *userQueue) next(bufs net.Buffers) net.Buffers {
	q.mu.Lock()
	q.taking = q.taking[:0]
	for n := 0; n < writeBytes && (len(q.window.unsent()) > 0 || q.take()); {
		b := q.window.unsent()[0]
		q.send(b)
		q.taking = append(q.taking, b)
		n += b.len()
	}
	q.mu.Unlock()
	// What has been taken changes no more, and stays until it is written.
	for _, b := range q.taking {
		bufs = q.define(bufs, b)
		bufs = q.conn.packer.frame(bufs, b, q.stats)
	}
	clear(q.taking)
	return bufs
}

// define appends the definition of the names that a batch needs. The table of
// the connection belongs to whoever writes.
func (q *userQueue) define(bufs net.Buffers, b *batch) net.Buffers {
	c := &q.conn
	if b.names == nil || b.names == c.table && b.need <= c.defined {
		return bufs
	}
	if b.names != c.table {
		c.table, c.defined = b.names, 0
	}
	q.mu.Lock() // senders add names
	bufs = append(bufs, b.names.AppendDefine(nil, c.defined, b.need))
	q.mu.Unlock()
	c.defined = b.need
	return bufs
}

// take moves what goes next into the window. q.mu is held.
func (q *userQueue) take() bool {
	if q.flies() {
		return false
	}
	q.turn = !q.turn
	var b *batch
	if q.turn {
		b = q.flows.take(q)
	}
	if b == nil {
		b = q.takeOpen()
	}
	if b == nil && !q.turn {
		b = q.flows.take(q)
	}
	if b == nil {
		return false
	}
	if b.of == nil {
		q.trim(b)
	}
	q.window.add(b)
	for _, m := range b.marks {
		m.message.after = b.seq
		q.marked = append(q.marked, m)
	}
	return true
}

func (q *userQueue) takeOpen() *batch {
	if len(q.open) == 0 {
		return nil
	}
	b := q.open[0]
	q.open = slices.Delete(q.open, 0, 1)
	if len(q.open) <= maxAhead/2 {
		q.goOn()
	}
	return b
}

// send notes that the next frame of the window goes out. q.mu is held.
func (q *userQueue) send(b *batch) {
	if b.tries++; b.tries > 1 {
		q.l.p.r.count.resent.Add(uint64(b.count))
	}
	q.window.sent++
	if len(b.data) > 0 {
		q.stats.fragments.Add(1)
	}
	q.probe.start(b.seq)
}

// trim gives the buffer of a batch that is not half full back before the batch
// waits for its acknowledgement, so that what waits holds at most twice the
// memory of its bytes. q.mu is held.
func (q *userQueue) trim(b *batch) {
	if full := b.buf; cap(full) == chunkBytes && 2*len(full) < chunkBytes {
		b.buf = append(make([]byte, 0, len(full)), full...)
		q.pool.Put(&full)
	}
}

func (q *userQueue) written() {
	q.mu.Lock()
	q.window.flush(time.Now())
	q.reap()
	marked := q.marked
	q.marked = nil
	q.mu.Unlock()
	for _, m := range marked {
		q.l.p.pushTerminated(m)
	}
}

func (q *userQueue) acked(a *remotepb.Ack) error {
	q.mu.Lock()
	if !q.window.acknowledge(a.Batch, time.Now()) {
		q.mu.Unlock()
		return wire.Malformed("ack of batch %d, which was not sent", a.Batch)
	}
	q.probe.end(q.window.ack, q.stats)
	q.reap()
	wake := q.idle && q.sendable()
	q.idle = q.idle && !wake
	q.mu.Unlock()
	if wake {
		q.l.wake()
	}
	return nil
}

// reap drops the frames that are written and acknowledged. q.mu is held.
func (q *userQueue) reap() {
	done, free := q.window.done(), 0
	if len(done) == 0 {
		return
	}
	for _, b := range done {
		free += b.cost
		if b.of == nil && cap(b.buf) == chunkBytes {
			q.pool.Put(&b.buf)
		}
	}
	q.window.drop(len(done))
	q.free(free)
}

// free gives bytes back. q.mu is held.
func (q *userQueue) free(n int) {
	q.bytes -= n
	q.quota.free(n)
}

func (q *userQueue) waiting() (since time.Time, unacked bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.window.since, q.window.written > 0
}

func (q *userQueue) needed() bool { return false }

// retire ends the use of the connection, if nothing needs it.
func (q *userQueue) retire() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.window.frames) > 0 || q.sendable() {
		return false
	}
	q.conn = connState{}
	return true
}

func (q *userQueue) hurry() bool { return false }

func (q *userQueue) settle() {
	q.mu.Lock()
	tooBig, marked := q.tooBig, q.marked
	q.tooBig, q.marked = nil, nil
	q.mu.Unlock()
	for _, m := range marked {
		q.l.p.pushTerminated(m)
	}
	for _, t := range tooBig {
		q.deadLetter(t.envelope(), fmt.Errorf("%w: %w: %s takes less", actor.ErrNotPortable, ErrTooLarge, q.l.p.address))
		for _, m := range t.marks {
			if q.mark(&m) {
				q.l.p.pushTerminated(m)
			}
		}
	}
}
