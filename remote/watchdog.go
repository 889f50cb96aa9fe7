package remote

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/remote/internal/remotepb"
)

// watchdog ends a connection whose other side acknowledges nothing, that takes
// no bytes, or that nobody has used for a while. It looks when one of these may be
// so, which is rare, so that messages need not set timers. The lane's goroutine owns it.
type watchdog struct {
	src   source
	conn  *outbound
	cfg   *Config
	idle  time.Duration // of this sort of connection
	begun time.Time
	armed time.Time // when the write deadline was set
	timer *time.Timer
	rang  atomic.Bool
}

func newWatchdog(conn *outbound) *watchdog {
	cfg := &conn.l.p.r.cfg
	w := &watchdog{src: conn.l.src, conn: conn, cfg: cfg, idle: cfg.IdleTimeout, begun: time.Now()}
	if conn.l.kind == remotepb.Lane_LANE_CONTROL {
		w.idle = cfg.ControlIdleTimeout
	}
	w.timer = time.AfterFunc(min(cfg.AckTimeout, w.idle), func() {
		w.rang.Store(true)
		conn.l.poke()
	})
	w.arm(w.begun)
	return w
}

// arm is called before each write. It puts the write deadline off, well before
// that comes: setting it anew for each write would cost as much as a message.
func (w *watchdog) arm(now time.Time) {
	if now.Sub(w.armed) >= w.cfg.AckTimeout/4 {
		w.armed = now
		w.conn.SetWriteDeadline(now.Add(w.cfg.AckTimeout + w.cfg.AckTimeout/2))
	}
}

// look returns why the connection is to end, nil if it is not.
func (w *watchdog) look() error {
	if !w.rang.Load() {
		return nil
	}
	w.rang.Store(false)
	now := time.Now()
	w.arm(now)
	since, open := w.src.waiting()
	if since.Before(w.begun) {
		since = w.begun
	}
	quiet, limit := now.Sub(since), w.idle
	if open {
		limit = w.cfg.AckTimeout
	}
	next := limit - quiet
	switch {
	case next > 0:
	case open:
		return fmt.Errorf("%w: nothing acknowledged for %v", ErrLost, quiet)
	case !w.src.needed() && w.src.retire():
		return errIdle
	default:
		next = w.idle / 10
	}
	w.timer.Reset(min(next, w.cfg.AckTimeout)) // something may be sent right now
	return nil
}
