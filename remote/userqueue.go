package remote

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

const (
	chunkBytes = 64 << 10 // maximum size of a batch; a longer message is sent in fragments
	writeBytes = 512 << 10
	// A written frame is kept until it is acknowledged. maxInFlight limits the number of such frames, and
	// bytesPerMs their size per millisecond of round-trip time, as measured in the handshake. That is more
	// than a connection can carry, but small enough that buffers are reused while they are still in the CPU
	// cache.
	maxInFlight = 256
	bytesPerMs  = 2 << 20
	// maxBacklog is how many batches may wait for the lane before Ref.Send blocks, until half of them are
	// left. Otherwise one such sender would keep the queue full, and delay the messages of all others.
	maxBacklog = 16
	// fragmentWindow limits the unacknowledged bytes of fragments on a connection, and thus how many can be
	// ahead of a small message.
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

	mu             sync.Mutex
	refuseErr      error // if not nil, new messages fail with it
	savedRefuseErr error // what refuseErr was before errForgotten
	bytes          cost  // the quota that this queue's messages use
	backlog
	window sendWindow // frames that the lane has taken
	conn   connState
	probe  ackProbe
	growth growthProbe

	idle    bool     // the lane sleeps; the next push wakes it
	writing []*batch // frames that the lane is writing

	terminations []pendingTerminated
	tooBig       []*transfer
	markers      []*marker // those that have not ended, oldest first
}

// backlog holds the messages that the lane has not taken yet.
type backlog struct {
	open              []*batch // oldest first; only the last one grows
	opened            uint64   // batches that were ever opened
	flows             flows
	flowsFirst        bool // a flow is served before the open batches
	names             *wire.Names
	headCache         wire.HeadCache // the head of the last message whose strings were all in names
	backpressure      atomic.Bool    // maxBacklog is reached: senders that may block do so
	backpressureEnded notifier
}

// connState is the state of the current connection.
type connState struct {
	c           *outbound
	table       *wire.Names // the name table that the peer knows
	defined     int         // how many of its names the peer knows
	packer      *packer
	window      int // bytes that may be in flight
	maxEnvelope int
	maxPartial  int
}

// batch is one frame: a batch of envelopes, which grows until it is taken, or
// a fragment of a transfer.
type batch struct {
	buf          []byte // the frame; for a fragment, only the part before data
	data         []byte
	seq          uint64 // 0 until it is taken
	names        *wire.Names
	namesNeeded  int  // how many names the receiver must know to read it
	count        int  // number of messages that this frame completes
	forwarded    int  // how many of them are known to come from other nodes
	tries        int  // connections that it was written to
	cost         cost // the quota that its ack releases
	transfer     *transfer
	marker       *marker // if set, the batch stays empty
	terminations []pendingTerminated
}

// chunk is the array of a batch's buffer. Unlike a slice, a pointer to it enters a pool without an allocation.
type chunk [chunkBytes]byte

func (b *batch) len() int { return len(b.buf) + len(b.data) }

func newUserQueue(l *lane, first uint64) *userQueue {
	q := &userQueue{window: sendWindow{seq: first, ack: first}, l: l, quota: l.p.quota, pool: &l.p.r.chunks, stats: l.stats}
	q.idle, q.names = true, new(wire.Names)
	return q
}

// push appends a message. It never blocks. It keeps the payload of a large message. If other lanes have
// used up the quota of actors, it draws on half of the reserve for failure replies. So does a reply to an actor.
func (q *userQueue) push(e *wire.Outgoing, c class) error {
	err := q.pushUpTo(e, c, q.quota.limit)
	if err == actor.ErrMailboxFull && c == ofActors && (!q.isLoaded() || q.l.index < maxActorLanes && strings.HasPrefix(e.To.S, askPrefix)) {
		return q.pushUpTo(e, c, q.quota.limit+q.quota.limit/16)
	}
	return err
}

// isLoaded reports whether the queue uses a significant part of the quota of actors.
func (q *userQueue) isLoaded() bool { return int64(q.held().actors()) > q.quota.limit/32 }

// held returns the quota that the queue uses.
func (q *userQueue) held() cost {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.bytes
}

// pushUpTo appends a message, under a limit in bytes for all lanes to the peer.
func (q *userQueue) pushUpTo(e *wire.Outgoing, c class, limit int64) error {
	wake, err := q.append(e, c, limit)
	q.wakeLaneIf(wake)
	return err
}

// wakeLaneIf is called by a sender after it has appended and released q.mu.
func (q *userQueue) wakeLaneIf(wake bool) {
	if wake {
		q.l.wake()
	}
}

// checkEnvelope returns why e cannot be sent, or nil.
func checkEnvelope(e *wire.Outgoing) error {
	for _, s := range [...]string{e.To.S, e.FromAddress.S, e.From.S, e.Type.S} {
		if len(s) > wire.MaxText || !utf8.ValidString(s) {
			return fmt.Errorf("%w: id or type of %d bytes is too long or not UTF-8", actor.ErrNotPortable, len(s))
		}
	}
	if e.To.S == "" {
		return fmt.Errorf("%w: empty id", actor.ErrNoActor)
	}
	if len(e.Headers) > 0 && !wire.CheckHeaders(e.Headers) {
		return fmt.Errorf("%w: %w: headers exceed %d entries or %d bytes, or are not UTF-8",
			actor.ErrNotPortable, ErrTooLarge, wire.MaxHeaders, wire.MaxHeaderBytes)
	}
	return nil
}

func (q *userQueue) append(e *wire.Outgoing, c class, limit int64) (wake bool, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	size := q.headCache.Size(len(e.Payload))
	switch {
	case q.refuseErr != nil:
		return false, q.refuseErr
	case !q.headCache.Matches(q.names, e) || !q.canReuseHead(size):
		if err := q.appendUncached(e, c, limit); err != nil {
			return false, err
		}
	case !q.quota.acquire(c, limit, size):
		return false, actor.ErrMailboxFull
	default:
		q.appendCached(e, c, size)
	}
	if isForwarded(e.To.S) && len(q.flows.byReceiver) == 0 {
		q.open[len(q.open)-1].forwarded++
	}
	q.stats.sent.Add(1)
	return q.clearIdle(), nil
}

// canReuseHead reports whether an envelope of size bytes may use the cached head, whose strings are already
// validated and in the name table. q.mu is held.
func (q *userQueue) canReuseHead(size int) bool {
	if q.names.Stale() || len(q.flows.byReceiver) > 0 || isLarge(size) {
		return false
	}
	n := len(q.open)
	return n == 0 || q.open[n-1].names == q.names
}

// appendCached appends a message with the cached head. The caller has acquired size bytes of quota. q.mu is held.
func (q *userQueue) appendCached(e *wire.Outgoing, c class, size int) {
	q.bytes[c] += size
	b := q.tailBatch(size)
	b.buf = append(q.headCache.AppendHead(b.buf, len(e.Payload)), e.Payload...)
	b.namesNeeded = q.names.Len()
	b.count++
	b.cost[c] += size
}

// appendUncached checks and appends a message that cannot use the cached head. limit bounds the
// quota. q.mu is held.
func (q *userQueue) appendUncached(e *wire.Outgoing, c class, limit int64) error {
	if err := checkEnvelope(e); err != nil {
		return err
	}
	size := e.MaxSize()
	if int64(size) > q.quota.limit { // it would not fit even into an empty queue
		return fmt.Errorf("%w: %w: %d bytes with ids and headers, QueueBytes is %d", actor.ErrNotPortable, ErrTooLarge, size, q.quota.limit)
	}
	if !q.quota.acquire(c, limit, size) {
		return actor.ErrMailboxFull
	}
	q.bytes[c] += size
	if len(q.flows.byReceiver) > 0 || isLarge(size) {
		q.appendFlow(e, c, size)
	} else {
		q.addTo(q.tailBatch(size), e, c, size)
	}
	return nil
}

// isLarge reports whether an envelope of size bytes needs a transfer.
func isLarge(size int) bool { return size > chunkBytes-wire.BatchHead }

// clearIdle marks the lane as awake, and reports whether the sender is to wake the lane. q.mu is
// held.
func (q *userQueue) clearIdle() (wake bool) {
	wake, q.idle = q.idle, false
	return wake
}

// appendFlow appends a message that is large, or follows a large one to its
// receiver. q.mu is held.
func (q *userQueue) appendFlow(e *wire.Outgoing, c class, size int) {
	to := receiverOf(e.To.S)
	f := q.flows.byReceiver[to]
	switch {
	case f == nil && !isLarge(size):
		q.addTo(q.tailBatch(size), e, c, size)
	case isLarge(size):
		if f == nil {
			f = q.flows.add(to, q.opened)
		}
		f.items = append(f.items, flowItem{t: q.flows.newTransfer(e, c.cost(size))})
	default:
		q.addTo(q.flowTailBatch(f, size), e, c, size)
	}
}

// addTo appends a message to a batch. It adds ids and types to the name table. q.mu is held.
func (q *userQueue) addTo(b *batch, e *wire.Outgoing, c class, size int) {
	n, before := b.names, len(b.buf)
	numbered := wire.Outgoing{
		To: internID(n, e.To.S), From: internID(n, e.From.S), FromAddress: n.Text(e.FromAddress.S), Type: n.Text(e.Type.S),
		Headers: e.Headers, TimeLeft: e.TimeLeft, Payload: e.Payload,
	}
	b.buf = wire.AppendEnvelope(b.buf, &numbered)
	q.headCache.Store(n, e, &numbered)
	b.namesNeeded = n.Len()
	b.count++
	used := len(b.buf) - before
	b.cost[c] += used
	q.release(c.cost(size - used)) // the bytes that the name table has saved
}

// internID returns an id with its number in the name table. Only ids that are used repeatedly get one.
func internID(n *wire.Names, id string) wire.Text {
	if len(id) > len(askPrefix) && id[:len(askPrefix)] == askPrefix {
		return wire.Text{S: id}
	}
	return n.TextIfRepeated(id)
}

// tailBatch returns the open batch to append size bytes to. q.mu is held.
func (q *userQueue) tailBatch(size int) *batch {
	if n := len(q.open); n > 0 && q.open[n-1].hasRoom(size) {
		return q.open[n-1]
	}
	b := q.newBatch()
	q.open = append(q.open, b)
	q.opened++
	if len(q.open) >= maxBacklog && q.conn.c != nil {
		q.backpressure.Store(true)
	}
	return b
}

// flowTailBatch is like tailBatch, for messages that queue behind a large one. q.mu is held.
func (q *userQueue) flowTailBatch(f *flow, size int) *batch {
	if i := &f.items[len(f.items)-1]; i.b != nil && i.b.hasRoom(size) {
		return i.b
	}
	b := q.newBatch()
	f.items = append(f.items, flowItem{b: b})
	return b
}

func (b *batch) hasRoom(size int) bool {
	return len(b.buf)+size <= chunkBytes && b.count < wire.MaxEnvelopes && b.marker == nil
}

func (q *userQueue) newBatch() *batch {
	if q.names.Stale() {
		q.names = new(wire.Names) // queued batches keep the table that they were encoded with
	}
	buf := q.pool.Get().(*chunk)[:0]
	return &batch{buf: wire.BeginBatch(buf), names: q.names}
}

// waitForBacklog blocks while the queue applies backpressure, or until ctx ends.
func (q *userQueue) waitForBacklog(ctx context.Context) {
	for q.backpressure.Load() {
		wait := q.backpressureEnded.wait()
		if !q.backpressure.Load() {
			return
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return
		}
	}
}

// hasLongBacklog reports whether the backlog is at least twice as long as [userQueue.waitForBacklog]
// allows.
func (q *userQueue) hasLongBacklog() bool {
	if !q.backpressure.Load() {
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.open) >= 2*maxBacklog
}

// endBackpressure wakes the senders in waitForBacklog. q.mu is held.
func (q *userQueue) endBackpressure() {
	if q.backpressure.Load() {
		q.backpressure.Store(false)
		q.backpressureEnded.broadcast()
	}
}

// pushWait is like push, but first waits for quota, and afterwards for the backlog to shrink.
func (q *userQueue) pushWait(ctx context.Context, e *wire.Outgoing) error {
	err := actor.ErrMailboxFull
	if !isLarge(len(e.Payload)) || len(q.quota.turn) == 0 { // small messages may go first, since maxBacklog bounds them
		err = q.push(e, ofActors)
	}
	if err == actor.ErrMailboxFull {
		err = q.pushInTurn(ctx, e)
	}
	if err == nil {
		q.waitForBacklog(ctx)
		q.waitForFlow(ctx, e.To.S)
	}
	return err
}

// pushInTurn waits for quota, first come first served. Smaller messages would starve a large one.
func (q *userQueue) pushInTurn(ctx context.Context, e *wire.Outgoing) error {
	select {
	case q.quota.turn <- struct{}{}:
		defer func() { <-q.quota.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		wait := q.quota.wait()
		if err := q.push(e, ofActors); err != actor.ErrMailboxFull {
			return err
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// waitForFlow is waitForBacklog for large messages, which are in no open batch.
func (q *userQueue) waitForFlow(ctx context.Context, to string) {
	for q.quota.exceeds(1) {
		wait := q.quota.wait()
		q.mu.Lock()
		flowing := q.conn.c != nil && q.flows.byReceiver[receiverOf(to)] != nil
		q.mu.Unlock()
		if !flowing || !q.quota.exceeds(1) {
			return
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return
		}
	}
}
