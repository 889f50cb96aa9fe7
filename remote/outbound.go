package remote

import (
	"crypto/tls"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/rawsocket"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// outbound is a connection that this node opened, after its handshake. It is
// written by its lane's goroutine, and read by a goroutine that the lane started.
type outbound struct {
	net.Conn
	l       *lane
	frames  *wire.Reader
	welcome *remotepb.Welcome
	rtt     time.Duration // measured in the handshake
	packer  *packer       // nil: nothing is compressed
}

func newOutbound(conn net.Conn, l *lane, frames *wire.Reader, w *remotepb.Welcome, rtt time.Duration) *outbound {
	return &outbound{Conn: conn, l: l, frames: frames, welcome: w, rtt: rtt, packer: newPacker(l.p.r.cfg, w.Compression)}
}

// node returns the node that has answered.
func (c *outbound) node() endpoint.Node {
	return endpoint.Node{Address: c.welcome.Address, UID: c.welcome.Uid}
}

// send writes all of bufs.
func (c *outbound) send(bufs net.Buffers) (err error) {
	c.recordWrite(bufs)
	if len(bufs) == 1 {
		_, err = c.Write(bufs[0])
	} else {
		conn, left := c.Conn, bufs // WriteTo moves left to the heap
		if raw, ok := conn.(*rawsocket.Conn); ok {
			conn = raw.Conn // a TCP connection writes all buffers with one system call
		}
		_, err = left.WriteTo(conn)
	}
	return err
}

// abort closes the connection at once. Close would send a TLS close_notify, which may block on a
// peer that does not read.
func (c *outbound) abort() {
	if t, ok := c.Conn.(*tls.Conn); ok {
		t.NetConn().Close()
		return
	}
	c.Close()
}

// recordWrite counts what is written.
func (c *outbound) recordWrite(bufs net.Buffers) {
	n := 0
	for _, b := range bufs {
		n += len(b)
	}
	r := c.l.p.r
	r.count.sentBytes.Add(uint64(n))
	c.l.stats.wireBytes.Add(uint64(n))
	if r.cfg.Dump != nil {
		r.dumpWritten(c.l, bufs)
	}
}

// watchdog closes a connection that gets no acks, blocks writes, or is idle for too long. It checks only
// when one of these may be due, so that messages need not set timers. The lane's goroutine owns it.
type watchdog struct {
	queue         laneQueue
	conn          *outbound
	cfg           *Config
	idleTimeout   time.Duration // depends on the kind of lane
	startedAt     time.Time
	deadlineSetAt time.Time // when the write deadline was set
	timer         *time.Timer
	fired         atomic.Bool
}

func newWatchdog(conn *outbound) *watchdog {
	cfg := &conn.l.p.r.cfg
	w := &watchdog{queue: conn.l.queue, conn: conn, cfg: cfg, idleTimeout: cfg.IdleTimeout, startedAt: time.Now()}
	if conn.l.kind == remotepb.Lane_LANE_CONTROL {
		w.idleTimeout = cfg.ControlIdleTimeout
	}
	w.timer = time.AfterFunc(min(cfg.AckTimeout, w.idleTimeout), func() {
		w.fired.Store(true)
		conn.l.notify()
	})
	w.extendWriteDeadline(w.startedAt)
	return w
}

// extendWriteDeadline is called before each write, but moves the deadline only once per quarter of
// AckTimeout. Setting a deadline costs as much as sending a message.
func (w *watchdog) extendWriteDeadline(now time.Time) {
	if now.Sub(w.deadlineSetAt) >= w.cfg.AckTimeout/4 {
		w.deadlineSetAt = now
		w.conn.SetWriteDeadline(now.Add(w.cfg.AckTimeout + w.cfg.AckTimeout/2))
	}
}

// check returns an error if the connection must be closed.
func (w *watchdog) check() error {
	if !w.fired.Load() {
		return nil
	}
	w.fired.Store(false)
	now := time.Now()
	w.extendWriteDeadline(now)
	since, open := w.queue.awaitingAck()
	if since.Before(w.startedAt) {
		since = w.startedAt
	}
	quiet, limit := now.Sub(since), w.idleTimeout
	if open {
		limit = w.cfg.AckTimeout
	}
	next := limit - quiet
	switch {
	case next > 0:
	case open:
		return fmt.Errorf("%w: nothing acknowledged for %v", ErrLost, quiet)
	case !w.queue.needsConn() && w.queue.releaseIfIdle():
		return errIdle
	default:
		next = w.idleTimeout / 10
	}
	w.timer.Reset(min(next, w.cfg.AckTimeout)) // a frame may be sent at any moment, and then needs an ack in time
	return nil
}
