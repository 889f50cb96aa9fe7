package remote

import (
	"sync"
	"time"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// acknowledger tells the other side of a connection what has been handled. It
// does so after a number of frames or bytes, or a moment after the first that
// has not been acknowledged: acknowledging each question would double the
// packets of a conversation. That moment is longer for control frames, which
// are heartbeats for the most part: nobody waits for their acknowledgement but
// a node that closes, and it asks for it.
type acknowledger struct {
	c     *inbound
	relax time.Duration // until control frames are acknowledged

	// writing holds one during a write, and guards buf. In a tunnel a write waits behind
	// messages, and virtual time would stand still while somebody waits for a mutex.
	writing chan struct{}
	buf     []byte

	mu     sync.Mutex // guards what follows
	posts  uint64     // control and spawn frames handled
	frames int        // handled since the last acknowledgement
	bytes  int        // of them
	timer  *time.Timer
	armed  bool
	lazy   bool // the timer is set for a control frame
	ended  bool
}

// post counts a frame that has no number of its own.
func (a *acknowledger) post() {
	a.mu.Lock()
	a.posts++
	a.mu.Unlock()
}

// due notes that a frame was handled, and acknowledges if that is due: at once
// where the frame asks for it.
func (a *acknowledger) due(kind wire.Kind, bytes int) error {
	a.mu.Lock()
	a.frames++
	a.bytes += bytes
	if a.frames >= ackFrames || a.bytes >= ackBytes || kind == wire.KindAck {
		a.mu.Unlock()
		return a.now()
	}
	if lazy := kind == wire.KindControl; !a.armed || a.lazy && !lazy {
		a.arm(lazy)
	}
	a.mu.Unlock()
	return nil
}

// relaxed is how long control frames may wait for their acknowledgement. A quarter of the
// other side's time-out leaves it no doubt that this one lives. One that does not tell it may
// have another than this node.
func relaxed(h *remotepb.Hello, own time.Duration) time.Duration {
	if h.AckTimeout == 0 {
		return own / 10
	}
	return time.Duration(h.AckTimeout) * time.Millisecond / 4
}

// arm sets the timer. mu is held.
func (a *acknowledger) arm(lazy bool) {
	a.armed, a.lazy = true, lazy
	delay := ackDelay
	if lazy {
		delay = max(delay, a.relax)
	}
	if a.timer == nil {
		a.timer = time.AfterFunc(delay, a.ring)
	} else {
		a.timer.Reset(delay)
	}
}

func (a *acknowledger) ring() {
	a.writing <- struct{}{}
	defer func() { <-a.writing }()
	a.mu.Lock()
	a.armed = false
	due := a.frames > 0 && !a.ended
	a.mu.Unlock()
	if due && a.write() != nil {
		a.c.Close() // the reader notices
	}
}

// now acknowledges what has been handled.
func (a *acknowledger) now() error {
	a.writing <- struct{}{}
	defer func() { <-a.writing }()
	return a.write()
}

// write is called under writing.
func (a *acknowledger) write() error {
	a.mu.Lock()
	a.frames, a.bytes = 0, 0
	posts := a.posts
	a.mu.Unlock()
	ack := &remotepb.Ack{Batch: a.c.stream.batch.Load()}
	if a.c.lane == remotepb.Lane_LANE_CONTROL {
		ack = &remotepb.Ack{Control: posts, System: a.c.stream.system.Load()}
	}
	frame, err := wire.AppendFrame(a.buf[:0], wire.KindAck, ack)
	if err != nil {
		return err
	}
	a.buf = frame
	return a.c.write(frame)
}

// send writes another frame back.
func (c *inbound) send(frame []byte) error {
	c.ack.writing <- struct{}{}
	defer func() { <-c.ack.writing }()
	return c.write(frame)
}

// write is called under the acknowledger's writing.
func (c *inbound) write(frame []byte) error {
	c.SetWriteDeadline(time.Now().Add(c.r.cfg.AckTimeout))
	c.r.dump(c.p.address, true, c.lane, c.index, wire.Kind(frame[wire.HeadLen-1]), frame[wire.HeadLen:])
	_, err := c.Write(frame)
	return err
}

// stop ends the timer; a call under way ends before it returns.
func (a *acknowledger) stop() {
	a.writing <- struct{}{}
	defer func() { <-a.writing }()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ended = true
	if a.timer != nil {
		a.timer.Stop()
	}
}
