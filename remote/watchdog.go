package remote

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/remote/internal/remotepb"
)

// watchdog ends a connection whose other side acknowledges nothing, that takes no bytes, or that
// nobody has used for a while. It checks only when one of these may be due, so that messages need
// not set timers. The lane's goroutine owns it.
type watchdog struct {
	queue         laneQueue
	conn          *outbound
	cfg           *Config
	idleTimeout   time.Duration // of this sort of connection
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

// extendWriteDeadline is called before each write. It puts the write deadline off, well before
// that comes: setting it anew for each write would cost as much as a message.
func (w *watchdog) extendWriteDeadline(now time.Time) {
	if now.Sub(w.deadlineSetAt) >= w.cfg.AckTimeout/4 {
		w.deadlineSetAt = now
		w.conn.SetWriteDeadline(now.Add(w.cfg.AckTimeout + w.cfg.AckTimeout/2))
	}
}

// check returns why the connection is to end, nil if it is not.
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
	w.timer.Reset(min(next, w.cfg.AckTimeout)) // something may be sent right now
	return nil
}
