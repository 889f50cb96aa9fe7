package remote

import (
	"fmt"
	"math"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// maxUnacked is how many control messages may be written and unacknowledged.
const maxUnacked = 4096

// post is a control message or a spawn request: one frame.
type post struct {
	uid     uint64 // the target incarnation, or 0 for any
	frame   []byte
	service string
	payload []byte // a slice of frame, if that was built
	call    uint64 // the number of a spawn request, which has no service; otherwise 0
	err     error  // the failure to report
}

// spawnCall is a spawn request that waits for its answer.
type spawnCall struct {
	done chan spawnResult // has capacity 1
	sent bool
}

type spawnResult struct {
	answer  *remotepb.Spawned
	address string // of the node that answered
	err     error
}

// controlQueue holds what goes through the control lane of one peer: posts, which fail when there
// is no connection, and system messages, which wait for one. Failures are reported on the lane's
// goroutine.
type controlQueue struct {
	l *lane

	mu           sync.Mutex
	closed       bool
	forgotten    bool
	posts        []*post   // not written yet
	bytes        int       // total size of posts
	inflight     []*post   // written on the connection, not acknowledged
	acks         uint64    // posts acknowledged on the connection
	waitingSince time.Time // see laneQueue.awaitingAck
	uid          uint64    // the UID of the connected peer, or 0 without a connection
	maxFrame     int       // the longest frame that the peer accepts, in bytes
	failed       []*post
	calls        map[uint64]*spawnCall
	lastCall     uint64
	system       systemLog
	idle         bool
	flushing     bool // the node is closing, so acks are requested
	ackRequested bool // an ack was requested for everything written so far
}

// push queues a post, or fails it if the queue is full. If the peer was forgotten, it does nothing and
// returns false.
func (q *controlQueue) push(p *post) bool {
	room := q.l.p.r.cfg.ControlMessages
	if p.service == removalsService { // watches depend on these notices, which are posted only once per tunnel
		room = math.MaxInt // ControlBytes bounds them
	}
	q.mu.Lock()
	switch {
	case q.forgotten:
		q.mu.Unlock()
		return false
	case q.closed:
		q.mu.Unlock()
		q.l.p.r.count.controlDropped.Add(1)
		q.endCall(p.call, &spawnResult{err: ErrClosed})
		return true
	case len(q.posts) >= room || len(q.posts) > 0 && q.bytes+len(p.frame) > q.l.p.r.cfg.ControlBytes:
		q.addFailed(p, ErrQueueFull)
	default:
		q.posts = append(q.posts, p)
		q.bytes += len(p.frame)
		q.l.stats.sent.Add(1)
	}
	q.unlockAndWake()
	return true
}

// fail reports the failure of a post that was not queued.
func (q *controlQueue) fail(p *post) {
	q.mu.Lock()
	q.addFailed(p, p.err)
	q.unlockAndWake()
}

// pushSystem queues a system message. It returns false if the queue is full or closed.
func (q *controlQueue) pushSystem(m systemMessage) bool {
	q.mu.Lock()
	ok := !q.closed && q.system.put(m)
	q.l.stats.sent.Add(1)
	q.unlockAndWake()
	return ok
}

func (q *controlQueue) unlockAndWake() {
	wake := q.idle && !q.closed
	q.idle = false
	q.mu.Unlock()
	if wake {
		q.l.wake()
	}
}

// addFailed queues a failure for notifyPending. If there are already as many failures as the queue can hold
// posts, a failed control message is only counted. q.mu is held.
func (q *controlQueue) addFailed(p *post, err error) {
	if p.call == 0 && len(q.failed) >= q.l.p.r.cfg.ControlMessages+maxUnacked {
		q.l.p.r.count.controlDropped.Add(1)
		return
	}
	p.err = err
	q.failed = append(q.failed, p)
}

func (q *controlQueue) notifyPending() {
	q.mu.Lock()
	rejects := q.failed
	q.failed = nil
	q.mu.Unlock()
	for _, p := range rejects {
		q.l.p.r.count.controlFailed.Add(1)
		q.reportFailure(p)
	}
}

// reportFailure reports a failed post to its service, or to the caller of Spawn.
func (q *controlQueue) reportFailure(p *post) {
	if p.call != 0 {
		q.endCall(p.call, &spawnResult{err: p.err})
		return
	}
	if s, ok := q.l.p.r.service(p.service); ok && s.Failed != nil {
		s.Failed(Node{Address: q.l.p.address, UID: p.uid}, p.payload, p.err)
	}
}

func (q *controlQueue) park() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.idle = len(q.failed) == 0 && !q.sendable()
	return q.idle
}

func (q *controlQueue) sendable() bool {
	return q.flushing && !q.ackRequested && len(q.inflight) > 0 || len(q.posts) > 0 && len(q.inflight) < maxUnacked || q.system.sendable()
}

// requestAcks requests immediate acks, now and for all later posts. Otherwise they are delayed: see
// [acknowledger].
func (q *controlQueue) requestAcks() {
	q.mu.Lock()
	q.flushing = true
	if len(q.inflight) == 0 {
		q.mu.Unlock()
		return
	}
	q.unlockAndWake()
}

// hasUrgent reports whether any posts are queued. If none are, the next push wakes the lane.
func (q *controlQueue) hasUrgent() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.idle = len(q.posts) == 0 && len(q.failed) == 0
	return len(q.posts) > 0
}

func (q *controlQueue) connected(c *outbound) {
	q.mu.Lock()
	defer q.mu.Unlock()
	w := c.welcome
	q.uid, q.acks, q.ackRequested = w.Uid, 0, false
	q.maxFrame = wire.HeadLen + wire.MaxFrame(int(w.MaxMessage))
	q.system.resume(w.Received)
}

func (q *controlQueue) nextFrames(b net.Buffers) net.Buffers {
	q.mu.Lock()
	defer q.mu.Unlock()
	waited := q.unacked()
	b = q.system.nextFrames(b)
	n := 0
	for n < len(q.posts) && len(q.inflight) < maxUnacked {
		p := q.posts[n]
		n++
		q.bytes -= len(p.frame)
		if p.uid != 0 && p.uid != q.uid {
			q.addFailed(p, &IncarnationError{Address: q.l.p.address, Want: p.uid, Got: q.uid})
			continue
		}
		if len(p.frame) > q.maxFrame {
			q.addFailed(p, fmt.Errorf("%w: %s: %d bytes exceeds the limit of %s", ErrTooLarge, p.service, len(p.payload), q.l.p.address))
			continue
		}
		if c := q.calls[p.call]; c != nil {
			c.sent = true
		}
		q.inflight = append(q.inflight, p)
		q.ackRequested = false
		b = append(b, p.frame)
	}
	if q.flushing && !q.ackRequested && len(q.inflight) > 0 {
		q.ackRequested = true
		b = append(b, []byte{0, 0, 0, 1, byte(wire.KindAck)}) // an empty Ack requests one
	}
	q.posts = slices.Delete(q.posts, 0, n)
	if !waited && q.unacked() {
		q.waitingSince = time.Now()
	}
	return b
}

func (q *controlQueue) writeDone() {}

func (q *controlQueue) handleAck(a *remotepb.Ack) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if handed := q.acks + uint64(len(q.inflight)); a.Control > handed || a.Control < q.acks {
		return wire.Malformed("ack of control message %d of %d", a.Control, handed)
	}
	q.inflight, q.acks = slices.Delete(q.inflight, 0, int(a.Control-q.acks)), a.Control
	q.waitingSince = time.Now()
	err := q.system.handleAck(a.System)
	if q.sendable() { // the ack has made space in a full window
		q.l.notify()
	}
	return err
}

func (q *controlQueue) awaitingAck() (since time.Time, unacked bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.waitingSince, q.unacked()
}

// unacked reports whether something is written and not acknowledged. q.mu is held.
func (q *controlQueue) unacked() bool { return len(q.inflight) > 0 || q.system.unacked() }

// needsConn reports whether a spawn request waits for its answer, which comes on
// the same connection, or a watch goes through a tunnel.
func (q *controlQueue) needsConn() bool {
	if q.l.p.hasTunnelledWatches() {
		return true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.calls) > 0
}

// releaseIfIdle reports whether nothing needs the connection, so that it can be closed. A later push waits
// for the next connection.
func (q *controlQueue) releaseIfIdle() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.calls) == 0 && !q.sendable() && !q.unacked()
}

// disconnected fails the posts that were written but not acknowledged. Unwritten posts wait for the next
// connection.
func (q *controlQueue) disconnected(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, p := range q.inflight {
		q.addFailed(p, err)
	}
	q.inflight, q.uid = nil, 0
	for id, c := range q.calls {
		if c.sent {
			c.done <- spawnResult{err: fmt.Errorf("%w: the actor may have been started", ErrLost)}
			delete(q.calls, id)
		}
	}
	q.system.disconnected()
}

func (q *controlQueue) connectFailed(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.failAll(err)
}

// failAll fails all unwritten posts. q.mu is held.
func (q *controlQueue) failAll(err error) {
	for _, p := range q.posts {
		q.addFailed(p, err)
	}
	q.posts, q.bytes = nil, 0
}

// close makes the queue refuse new messages, and fails the queued posts and pending spawn requests.
func (q *controlQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	q.failAll(ErrClosed)
	for id, c := range q.calls {
		c.done <- spawnResult{err: ErrClosed}
		delete(q.calls, id)
	}
}

// reset forgets the system messages: they were for an incarnation that is gone.
func (q *controlQueue) reset() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.system.clear()
}

// empty reports whether nothing waits to be sent or acknowledged.
func (q *controlQueue) empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.isEmpty()
}

func (q *controlQueue) isEmpty() bool {
	return len(q.posts) == 0 && len(q.inflight) == 0 && len(q.failed) == 0 && q.system.empty()
}

// forget makes the queue refuse new posts if it is empty, and reports whether it did.
func (q *controlQueue) forget() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.forgotten = q.isEmpty() && len(q.calls) == 0
	return q.forgotten
}

// newCall registers a spawn request.
func (q *controlQueue) newCall() (uint64, chan spawnResult) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.lastCall++
	if q.calls == nil {
		q.calls = make(map[uint64]*spawnCall)
	}
	c := &spawnCall{done: make(chan spawnResult, 1)}
	q.calls[q.lastCall] = c
	return q.lastCall, c.done
}

// endCall completes a spawn request, or forgets it if the result is nil.
func (q *controlQueue) endCall(id uint64, result *spawnResult) {
	q.mu.Lock()
	defer q.mu.Unlock()
	c := q.calls[id]
	delete(q.calls, id)
	if c != nil && result != nil {
		c.done <- *result
	}
}
