package remote

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

const (
	chunkBytes = 64 << 10 // of a batch; a longer message goes in fragments
	writeBytes = 512 << 10
	// A frame that was written is kept until it is acknowledged. So many may be in flight,
	// and so many bytes for each millisecond that the peer's answer to a handshake takes:
	// more than connections carry in that time. What is used again so soon is still in the
	// processor's cache.
	maxInFlight = 256
	bytesPerMs  = 2 << 20
	// maxAhead is how many batches may wait for the lane before Ref.Send blocks, until half of
	// them are left. Else one such sender would keep the queue full, and what others tell the
	// peer would become dead letters.
	maxAhead = 16
	// fragmentWindow is how many bytes of fragments may be written and not
	// acknowledged: what a small message may find before it on its connection.
	fragmentWindow = 1 << 20
)

// userQueue holds the user messages for one peer that share a lane. Senders
// encode into its last open batch, or begin a flow with a large message; the
// lane takes from both in turn, numbers what it takes and writes it. A frame
// that was taken stays in the window until the other side has handled it.
//
//	push ──► open batches ──┐
//	   └───► flows ─────────┴─take──► window ──ack──► gone
type userQueue struct {
	l     *lane
	quota *quota
	pool  *sync.Pool // of batch buffers
	stats *laneCounters

	mu     sync.Mutex
	refuse error // not nil: nothing is accepted
	kept   error // what refuse was before errForgotten
	bytes  int   // of all messages that are here
	backlog
	window sendWindow // what was taken
	conn   connState
	probe  probe

	idle   bool     // the lane sleeps; the next push wakes it
	taking []*batch // what the lane writes now

	marked []mark
	tooBig []*transfer
}

// backlog is what was not taken yet.
type backlog struct {
	open   []*batch // oldest first; only the last one grows
	opened uint64   // batches that were ever opened
	flows  flows
	turn   bool // a flow is served before the open batches
	names  *wire.Names
	stamp  wire.Stamp  // of the last message whose texts all had numbers
	ahead  atomic.Bool // there are so many open batches that whoever may wait does
	eased  gate        // for that to end
}

// connState is what holds for the connection that stands.
type connState struct {
	c           *outbound
	table       *wire.Names // that the other side has been told of,
	defined     int         // and how much of it
	packer      *packer
	window      int // bytes that may be in flight
	maxEnvelope int
	maxPartial  int
}

// batch is one frame: a batch of envelopes, which grows until it is taken, or
// a fragment of a transfer.
type batch struct {
	buf   []byte // the frame, for a fragment up to its data
	data  []byte
	seq   uint64 // 0 until it is taken
	names *wire.Names
	need  int // how many names the receiver must know to read it
	count int // envelopes that end in it
	tries int // connections that it was written to
	cost  int // bytes that are free again when it is acknowledged
	of    *transfer
	marks []mark
}

func (b *batch) len() int { return len(b.buf) + len(b.data) }

func newUserQueue(l *lane, first uint64) *userQueue {
	q := &userQueue{window: sendWindow{seq: first, ack: first}, l: l, quota: l.p.quota, pool: &l.p.r.chunks, stats: l.stats}
	q.idle, q.names = true, new(wire.Names)
	return q
}

// push appends a message. It never blocks. It keeps the payload of a large
// message.
func (q *userQueue) push(e *wire.Outgoing) error { return q.pushUpTo(e, q.quota.limit) }

// pushUpTo is push under another limit for all lanes to the peer, in bytes.
func (q *userQueue) pushUpTo(e *wire.Outgoing, limit int64) error {
	wake, err := q.append(e, limit)
	q.finish(wake)
	return err
}

// finish is what a sender does after it has appended.
func (q *userQueue) finish(wake bool) {
	if wake {
		q.l.wake()
	}
}

// check finds what would make e no envelope.
func check(e *wire.Outgoing) error {
	for _, s := range [...]string{e.To.S, e.FromAddress.S, e.From.S, e.Type.S} {
		if len(s) > wire.MaxText || !utf8.ValidString(s) {
			return fmt.Errorf("%w: id or type of %d bytes is too long or not UTF-8", actor.ErrNotPortable, len(s))
		}
	}
	if e.To.S == "" {
		return fmt.Errorf("%w: empty id", actor.ErrNoActor)
	}
	if len(e.Headers) > 0 && !wire.CheckHeaders(e.Headers) {
		return fmt.Errorf("%w: %w: more than %d headers, %d bytes of them, or no UTF-8",
			actor.ErrNotPortable, ErrTooLarge, wire.MaxHeaders, wire.MaxHeaderBytes)
	}
	return nil
}

func (q *userQueue) append(e *wire.Outgoing, limit int64) (wake bool, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := len(e.Payload)
	size := q.stamp.Size(n)
	switch {
	case q.refuse != nil:
		return false, q.refuse
	case !q.stamp.Fits(q.names, e) || !q.fitsSize(size):
		if err := q.appendOther(e, limit); err != nil {
			return false, err
		}
	case !q.quota.takeUpTo(limit, size):
		return false, actor.ErrMailboxFull
	default:
		b := q.beginLike(n, size)
		b.buf = append(b.buf, e.Payload...)
	}
	q.stats.sent.Add(1)
	return q.wakeup(), nil
}

// fitsSize reports whether an envelope of size bytes, with the head of the one before
// it, may follow that. What has been checked and numbered for that one then holds for
// this one. q.mu is held.
func (q *userQueue) fitsSize(size int) bool {
	if q.names.Stale() || len(q.flows.by) > 0 || isLarge(size) {
		return false
	}
	n := len(q.open)
	return n == 0 || q.open[n-1].names == q.names
}

// beginLike begins such an envelope, for which there is room. Its payload of n bytes
// is to be appended to the batch. q.mu is held.
func (q *userQueue) beginLike(n, size int) *batch {
	q.bytes += size
	b := q.last(size)
	b.buf = q.stamp.AppendHead(b.buf, n)
	b.need = q.names.Len()
	b.count++
	b.cost += size
	return b
}

// appendOther appends a message of which nothing is known, for which there is
// room up to limit. q.mu is held.
func (q *userQueue) appendOther(e *wire.Outgoing, limit int64) error {
	if err := check(e); err != nil {
		return err
	}
	size := e.MaxSize()
	if int64(size) > limit { // no wait would help
		return fmt.Errorf("%w: %w: %d bytes with ids and headers, QueueBytes is %d", actor.ErrNotPortable, ErrTooLarge, size, q.quota.limit)
	}
	if !q.quota.takeUpTo(limit, size) {
		return actor.ErrMailboxFull
	}
	q.bytes += size
	if len(q.flows.by) > 0 || isLarge(size) {
		q.appendFlow(e, size)
	} else {
		q.addTo(q.last(size), e, size)
	}
	return nil
}

// isLarge reports whether an envelope of size bytes needs a transfer.
func isLarge(size int) bool { return size > chunkBytes-wire.BatchHead }

// wakeup reports whether the sender is to wake the lane. q.mu is held.
func (q *userQueue) wakeup() (wake bool) {
	wake, q.idle = q.idle, false
	return wake
}

// appendFlow appends a message that is large, or follows a large one to its
// receiver. q.mu is held.
func (q *userQueue) appendFlow(e *wire.Outgoing, size int) {
	to := receiverOf(e.To.S)
	f := q.flows.by[to]
	switch {
	case f == nil && !isLarge(size):
		q.addTo(q.last(size), e, size)
	case isLarge(size):
		if f == nil {
			f = q.flows.add(to, q.opened)
		}
		f.items = append(f.items, item{t: q.flows.transfer(e, size)})
	default:
		q.addTo(q.lastOf(f, size), e, size)
	}
}

// addTo appends a message to a batch. Ids and types get their numbers here. q.mu
// is held.
func (q *userQueue) addTo(b *batch, e *wire.Outgoing, size int) {
	n, before := b.names, len(b.buf)
	numbered := wire.Outgoing{
		To: ref(n, e.To.S), From: ref(n, e.From.S), FromAddress: n.Text(e.FromAddress.S), Type: n.Text(e.Type.S),
		Headers: e.Headers, Payload: e.Payload,
	}
	b.buf = wire.AppendEnvelope(b.buf, &numbered)
	q.stamp.Cut(n, e, &numbered)
	b.need = n.Len()
	b.count++
	cost := len(b.buf) - before
	b.cost += cost
	q.free(size - cost) // what the numbers have saved
}

// askPrefix begins the ids of asks, which are used once.
const askPrefix = "$ask/"

// ref returns an id with its number, if it is worth one.
func ref(n *wire.Names, id string) wire.Text {
	if len(id) > len(askPrefix) && id[:len(askPrefix)] == askPrefix {
		return wire.Text{S: id}
	}
	return n.Often(id)
}

// last returns the open batch to append size bytes to. q.mu is held.
func (q *userQueue) last(size int) *batch {
	if n := len(q.open); n > 0 && q.open[n-1].has(size) {
		return q.open[n-1]
	}
	b := q.newBatch()
	q.open = append(q.open, b)
	q.opened++
	if len(q.open) >= maxAhead && q.conn.c != nil {
		q.ahead.Store(true)
	}
	return b
}

// lastOf is last for what follows a large message. q.mu is held.
func (q *userQueue) lastOf(f *flow, size int) *batch {
	if i := &f.items[len(f.items)-1]; i.b != nil && i.b.has(size) {
		return i.b
	}
	b := q.newBatch()
	f.items = append(f.items, item{b: b})
	return b
}

func (b *batch) has(size int) bool {
	return len(b.buf)+size <= chunkBytes && b.count < wire.MaxEnvelopes
}

func (q *userQueue) newBatch() *batch {
	if q.names.Stale() {
		q.names = new(wire.Names) // batches that wait keep the one that they were written with
	}
	buf := (*q.pool.Get().(*[]byte))[:0]
	return &batch{buf: wire.BeginBatch(buf), names: q.names}
}

// ease has a sender that may wait do so while much is ahead of its next message.
func (q *userQueue) ease(ctx context.Context) {
	for q.ahead.Load() {
		wait := q.eased.wait()
		if !q.ahead.Load() {
			return
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return
		}
	}
}

// goOn ends that. q.mu is held.
func (q *userQueue) goOn() {
	if q.ahead.Load() {
		q.ahead.Store(false)
		q.eased.open()
	}
}

// pushWait is push that waits for room, and eases.
func (q *userQueue) pushWait(ctx context.Context, e *wire.Outgoing) error {
	err := q.push(e)
	for err == actor.ErrMailboxFull {
		wait := q.quota.wait()
		if err = q.push(e); err != actor.ErrMailboxFull { // room came in between
			break
		}
		select {
		case <-wait:
			err = q.push(e)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err == nil {
		q.ease(ctx)
	}
	return err
}
