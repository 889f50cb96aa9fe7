package remote

import (
	"sync"
	"time"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// acknowledger sends delayed, cumulative acks on an inbound connection. An ack goes out after
// ackFrames or ackBytes, or shortly after the first unacknowledged frame. Acknowledging each frame
// would double the packets of an ask. The delay is longer for control frames, which are mostly
// heartbeats. Only a closing node waits for their ack, and it requests one.
type acknowledger struct {
	c            *inbound
	controlDelay time.Duration // how long the ack of a control frame is delayed
	steadyDelay  time.Duration // the same for steady user traffic

	// writing is a lock that is held during a write, and guards buf. It is a channel because a
	// write in a tunnel may block, and synctest's clock stops while a goroutine waits for a mutex.
	writing chan struct{}
	buf     []byte

	mu      sync.Mutex // guards the fields below
	posts   uint64     // control and spawn frames handled
	frames  int        // handled since the last acknowledgement
	bytes   int        // total size of those frames
	timer   *time.Timer
	armed   bool
	lazy    bool      // the timer is set for a control frame
	streak  int       // acknowledged user frames since the last pause, up to steadyFrames
	ackedAt time.Time // when the last ack of user frames was sent
	stopped bool
}

// countPost counts a control or spawn frame. Those have no sequence number.
func (a *acknowledger) countPost() {
	a.mu.Lock()
	a.posts++
	a.mu.Unlock()
}

// frameHandled counts a frame. It acknowledges at once if a limit is reached or the frame requests
// an ack; otherwise it arms the timer.
func (a *acknowledger) frameHandled(kind wire.Kind, bytes int) error {
	a.mu.Lock()
	a.frames++
	a.bytes += bytes
	if a.frames >= ackFrames || a.bytes >= ackBytes || kind == wire.KindAck {
		a.mu.Unlock()
		return a.ackNow()
	}
	if lazy := kind == wire.KindControl; !a.armed || a.lazy && !lazy {
		a.arm(lazy)
	}
	a.mu.Unlock()
	return nil
}

// controlAckDelay returns how long the ack of a control frame may be delayed. A quarter of the
// caller's AckTimeout is safe.
func controlAckDelay(h *remotepb.Hello) time.Duration {
	return time.Duration(h.AckTimeout) * time.Millisecond / 4
}

// Under steady traffic an ack every ackDelay would wake both nodes 200 times a second for each
// connection, which wastes CPU time.
// Traffic is steady once steadyFrames are acknowledged, until no frame follows an ack for steadyPause.
const (
	steadyFrames   = 3
	steadyPause    = 20 * time.Millisecond
	steadyAckDelay = 40 * time.Millisecond
)

// maxAckDelay returns how long this node allows its peers to delay acks under steady traffic, or 0 for
// ackDelay. A small send queue needs the shorter delay, or it would fill up with messages that were already
// delivered.
func (c *Config) maxAckDelay() time.Duration {
	if c.QueueBytes-c.MaxMessage < 4*ackBytes*c.UserLanes {
		return 0
	}
	return steadyAckDelay
}

// arm sets the timer. mu is held.
func (a *acknowledger) arm(lazy bool) {
	a.armed, a.lazy = true, lazy
	delay := ackDelay
	if lazy {
		delay = max(delay, a.controlDelay)
	} else if time.Since(a.ackedAt) >= steadyPause {
		a.streak = 0
	} else if a.streak == steadyFrames {
		delay = max(delay, a.steadyDelay)
	}
	if a.timer == nil {
		a.timer = time.AfterFunc(delay, a.onTimer)
	} else {
		a.timer.Reset(delay)
	}
}

func (a *acknowledger) onTimer() {
	a.writing <- struct{}{}
	defer func() { <-a.writing }()
	a.mu.Lock()
	a.armed = false
	due := a.frames > 0 && !a.stopped
	a.mu.Unlock()
	if due && a.write() != nil {
		a.c.Close() // the reader then fails, and cleans up
	}
}

// ackNow acknowledges what has been handled.
func (a *acknowledger) ackNow() error {
	a.writing <- struct{}{}
	defer func() { <-a.writing }()
	return a.write()
}

// write sends an ack. The caller holds a.writing.
func (a *acknowledger) write() error {
	a.mu.Lock()
	if a.c.lane == remotepb.Lane_LANE_USER {
		a.streak, a.ackedAt = min(a.streak+a.frames, steadyFrames), time.Now()
	}
	a.frames, a.bytes = 0, 0
	posts := a.posts
	a.mu.Unlock()
	ack := &remotepb.Ack{Batch: a.c.stream.batchSeq.Load()}
	if a.c.lane == remotepb.Lane_LANE_CONTROL {
		ack = &remotepb.Ack{Control: posts, System: a.c.stream.systemSeq.Load()}
	}
	frame, err := wire.AppendFrame(a.buf[:0], wire.KindAck, ack)
	if err != nil {
		return err
	}
	a.buf = frame
	return a.c.write(frame)
}

// send writes a frame other than an ack to the peer.
func (c *inbound) send(frame []byte) error {
	c.ack.writing <- struct{}{}
	defer func() { <-c.ack.writing }()
	return c.write(frame)
}

// write writes a frame to the peer. The caller holds c.ack.writing.
func (c *inbound) write(frame []byte) error {
	c.SetWriteDeadline(time.Now().Add(c.r.cfg.AckTimeout))
	c.r.dump(c.p.address, true, c.lane, c.index, wire.Kind(frame[wire.HeadLen-1]), frame[wire.HeadLen:])
	_, err := c.Write(frame)
	return err
}

// stop stops the timer, and waits for a write in progress.
func (a *acknowledger) stop() {
	a.writing <- struct{}{}
	defer func() { <-a.writing }()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.stopped = true
	if a.timer != nil {
		a.timer.Stop()
	}
}
