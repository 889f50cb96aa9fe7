package remote

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// laneQueue holds what a lane sends, and outlives connections. The lane calls it from its own
// goroutine, except handleAck, which the connection's reader calls.
type laneQueue interface {
	park() bool                              // true if nothing can be sent; the next push then wakes the lane
	connected(c *outbound)                   // called before the first write on a connection
	nextFrames(bufs net.Buffers) net.Buffers // appends what to write now; valid until writeDone
	writeDone()
	handleAck(a *remotepb.Ack) error              // an error is a protocol violation by the peer
	awaitingAck() (since time.Time, unacked bool) // since: the last ack, or the start of the wait
	needsConn() bool                              // true keeps even an idle connection open
	releaseIfIdle() bool                          // gives up the connection, unless work is pending
	disconnected(err error)                       // unacknowledged frames are resent or fail
	connectFailed(err error)
	notifyPending()  // reports failures and passes on Terminated; also during backoff
	hasUrgent() bool // true shortens the backoff; if false, an urgent push wakes the lane
}

// urgentBackoff is the longest backoff while a control message waits.
const urgentBackoff = 100 * time.Millisecond

// refusalReadTimeout is how long a broken connection is still read, in case the peer has sent a refusal
// with the reason.
const refusalReadTimeout = 100 * time.Millisecond

// firstContactTimeout is how long messages and watches wait for an address that has never responded and
// does not belong to a member. The cluster never removes such an address, so it would otherwise be dialed
// forever.
const firstContactTimeout = 24 * time.Hour

// errIdle is the reason for closing a connection after its idle timeout.
var errIdle = errors.New("remote: idle")

// lane keeps one outbound connection while there is something to send, and
// after that until it has been idle for a while. Its goroutine runs while it
// has a connection or wants one.
type lane struct {
	p           *peer
	kind        remotepb.Lane
	index       uint32 // identifies a user lane
	queue       laneQueue
	wakeup      chan struct{}
	stats       *laneCounters
	down        atomic.Bool // the last try to connect failed, and the peer has not dialled this node since
	skipBackoff atomic.Bool

	mu      sync.Mutex
	running bool
	closed  bool
	cancel  context.CancelFunc
	conn    *outbound
}

func newLane(p *peer, kind remotepb.Lane, index uint32) *lane {
	return &lane{p: p, kind: kind, index: index, stats: new(laneCounters), wakeup: make(chan struct{}, 1)}
}

// wake tells the lane that its queue has something to send.
func (l *lane) wake() {
	l.mu.Lock()
	if !l.running && !l.closed {
		ctx, cancel := context.WithCancel(context.Background())
		l.running, l.cancel = true, cancel
		if !l.p.r.startGoroutine(func() { l.run(ctx) }) {
			l.running, l.closed = false, true
			cancel()
		}
	}
	l.mu.Unlock()
	l.notify()
}

// close ends the connection and the goroutine.
func (l *lane) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.cancel != nil {
		l.cancel()
	}
}

// dropConn closes the connection unless it leads to keep. The zero Node closes it in any case.
func (l *lane) dropConn(keep endpoint.Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != nil && l.conn.node() != keep {
		l.conn.abort()
	}
}

// isConnected reports whether the lane has a connection.
func (l *lane) isConnected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.conn != nil
}

// retryNow ends the backoff. It is called when the peer has proved reachable.
func (l *lane) retryNow() {
	if l.down.Swap(false) {
		l.skipBackoff.Store(true)
	}
	l.notify()
}

// notify wakes the lane's goroutine, but unlike wake does not start one.
func (l *lane) notify() { signal(l.wakeup) }

// isRunning reports whether the lane has a connection or wants one.
func (l *lane) isRunning() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.running
}

// stopIfIdle ends the goroutine if there is nothing to send.
func (l *lane) stopIfIdle(ctx context.Context) bool {
	needed := l.queue.needsConn()
	l.mu.Lock()
	defer l.mu.Unlock()
	if ctx.Err() == nil && (needed || !l.queue.park()) {
		return false
	}
	l.running = false
	l.cancel()
	return true
}

func (l *lane) run(ctx context.Context) {
	r := rand.New(rand.NewPCG(l.p.r.self.UID, uint64(time.Now().UnixNano())))
	failures := 0
	var since time.Time // time of the first consecutive failure
	for {
		l.queue.notifyPending()
		l.p.r.wakeFlush() // a lost connection may have emptied the queue
		if l.stopIfIdle(ctx) {
			l.p.forgetIfUnused(l.p.r.cfg.ForgetAfter)
			return
		}
		c, err := l.p.connect(ctx, l)
		l.down.Store(err != nil)
		l.p.r.wakeFlush()
		if err == nil {
			failures = 0
			l.serve(ctx, c)
			continue
		}
		l.p.r.count.failed.Add(1)
		l.p.r.log.Debug("cannot connect", "to", l.p.address, "lane", l.kind, "reason", err)
		if failures == 0 {
			since = time.Now()
		}
		switch away := time.Since(since); {
		case away >= firstContactTimeout && l.p.hasUID(0):
			err = fmt.Errorf("%w: %w", errDisconnectedTooLong, err)
			l.p.expireWatches(firstContactTimeout)
		case l.p.isTunnelled() && away >= l.p.r.cfg.AckTimeout:
			err = fmt.Errorf("%w: %w", errDisconnectedTooLong, err)
			l.p.forgetIfUnused(l.p.r.cfg.ForgetAfter)
		}
		l.queue.connectFailed(err)
		l.waitBackoff(ctx, l.backoff(r, failures))
		failures++
	}
}

// backoff returns the wait after a number of failures in a row.
func (l *lane) backoff(r *rand.Rand, failures int) time.Duration {
	d := l.p.r.cfg.BackoffMax
	if failures < 16 {
		d = min(d, l.p.r.cfg.BackoffMin<<failures)
	}
	return d - time.Duration(r.Int64N(int64(d)/2+1))
}

// waitBackoff waits for d, or at most urgentBackoff once an urgent message is queued. retryNow ends
// the wait.
func (l *lane) waitBackoff(ctx context.Context, d time.Duration) {
	start := time.Now()
	timer := time.NewTimer(d)
	defer timer.Stop()
	for {
		l.queue.notifyPending()
		if l.skipBackoff.Swap(false) {
			return
		}
		if l.queue.hasUrgent() {
			timer.Reset(max(0, min(d, urgentBackoff)-time.Since(start)))
		}
		select {
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		case <-l.wakeup:
		}
	}
}

// serve uses one connection until it ends.
func (l *lane) serve(ctx context.Context, c *outbound) {
	l.setConn(c)
	if l.p.current() != c.node() { // another node is known by now; dropConn may have missed c
		l.setConn(nil)
		c.Close()
		return
	}
	l.p.r.count.outbound.Add(1)
	l.stats.connects.Add(1)
	if l.kind == remotepb.Lane_LANE_CONTROL {
		if l.p.isTunnelled() {
			l.p.renewWatches()
		}
		l.p.reconnectStalledLanes()
	}
	l.queue.connected(c)
	stop := context.AfterFunc(ctx, func() { c.Close() })
	ended := make(chan error, 1)
	go func() {
		ended <- l.readLoop(c)
		l.notify()
	}()
	err := l.writeLoop(ctx, c, ended)
	if err == errIdle {
		c.Close()
		<-ended
	} else {
		c.SetReadDeadline(time.Now().Add(refusalReadTimeout))
		if readErr := <-ended; isProtocolError(readErr) || err == nil {
			err = readErr // the reader knows why the other side hung up
		}
		c.Close()
	}
	stop()
	l.setConn(nil)
	l.p.r.count.outbound.Add(-1)
	l.p.r.log.Debug("connection closed", "to", l.p.address, "lane", l.kind, "index", l.index, "reason", err)
	l.queue.disconnected(err)
}

func (l *lane) setConn(c *outbound) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conn = c
}

// isProtocolError reports whether err is a refusal or a protocol violation.
func isProtocolError(err error) bool {
	return errors.As(err, new(*RefusedError)) || errors.As(err, new(*wire.MalformedError))
}

// writeLoop writes the queue's frames, several per write, until the connection ends. It leaves the reader's
// error in ended for serve.
func (l *lane) writeLoop(ctx context.Context, c *outbound, ended chan error) error {
	w := newWatchdog(c)
	defer w.timer.Stop()
	var bufs net.Buffers
	for {
		bufs = l.queue.nextFrames(bufs[:0])
		if len(bufs) > 0 {
			w.extendWriteDeadline(time.Now())
			if err := c.send(bufs); err != nil {
				return fmt.Errorf("%w: %w", ErrLost, err)
			}
			l.queue.writeDone()
			continue
		}
		l.queue.notifyPending()
		if !l.queue.park() {
			continue
		}
		l.p.r.wakeFlush()
		<-l.wakeup // one channel for all events: a receive costs a third of a select
		select {
		case err := <-ended: // canceling ctx closes the connection, so it also leads here
			ended <- err
			if ctx.Err() != nil {
				return ErrClosed
			}
			return err
		default:
		}
		if err := w.check(); err != nil {
			return err
		}
		if l.kind == remotepb.Lane_LANE_USER && l.p.busy.Load() {
			// Let runnable senders go first, so that their messages share the write. Heartbeats do
			// not wait.
			runtime.Gosched()
		}
	}
}

// readLoop handles what comes back on an outbound connection.
func (l *lane) readLoop(c *outbound) error {
	for {
		kind, body, err := c.frames.Next()
		if err == nil {
			err = l.handleFrame(c, kind, body)
		}
		if err != nil {
			l.p.r.reportMalformed(c.Conn, err)
			c.Close() // interrupts a blocked write
			if isProtocolError(err) {
				return err
			}
			return fmt.Errorf("%w: %w", ErrLost, err)
		}
	}
}

func (l *lane) handleFrame(c *outbound, kind wire.Kind, body []byte) error {
	l.p.r.dump(l.p.address, false, l.kind, l.index, kind, body)
	switch kind {
	case wire.KindAck:
		a, err := wire.Unmarshal[remotepb.Ack](kind, body)
		if err == nil {
			err = l.queue.handleAck(a)
		}
		l.p.r.wakeFlush()
		return err
	case wire.KindRefusal:
		return refusalOf(body)
	case wire.KindSpawned:
		a, err := wire.Unmarshal[remotepb.Spawned](kind, body)
		if err == nil {
			l.p.control.endCall(a.Id, &spawnResult{answer: a, address: c.welcome.Address})
		}
		return err
	}
	return wire.Malformed("%v on an outbound connection", kind)
}
