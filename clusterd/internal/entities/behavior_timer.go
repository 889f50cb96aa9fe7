package entities

import (
	"errors"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
)

// timerFired is the message of a timer that is due.
type timerFired struct{ *shardstate.Timer }

// fire handles the message of a due timer, unless it has been cancelled or replaced.
func (x *behaviorExecutor) fire(t *shardstate.Timer, now time.Time) {
	switch k, timers := x.rt.kinds[t.Key.Kind], x.run.timers; {
	case k == nil: // a later primary may host it
		x.rt.log.Warn("durable timer failed", "kind", t.Key.Kind, "id", t.Key.ID, "timer", t.PublicName(), "error", errNoKind(t.Key.Kind))
		x.run.noteUnhandled(t, x.run.timerAge(t), errNoKind(t.Key.Kind))
	case x.run.log.Busy(k.Level):
		timers.Defer(t)
	case !timers.Ready(t, now):
		timers.RetryAll(time.Now())
	default:
		m := &call{kind: k, id: t.Key.ID, msg: timerFired{t}, origin: caps.Origin{Source: caps.Stored}}
		if e := x.entity(m); x.rt.isArmed(&e.entity, t) {
			x.handle(m)
			if e.fault != nil {
				timers.Suspend(t.Key)
			}
		}
	}
}

// timerFailed retries a timer whose message has failed. The delay grows only if its handler is the cause.
func (x *behaviorExecutor) timerFailed(c *Context, t timerFired, err error) {
	now, delay := time.Now(), x.run.timers.Backoff(t.Timer)
	if transient(err) || errors.Is(err, errUnreadable) {
		delay = timerqueue.MinDelay
	}
	c.entity.ensureBackoff().timerFailed(t.Name, now)
	x.run.noteFailedTimer(t.Timer, err.Error(), delay)
	x.run.timers.Retry(t.Timer, delay, now)
	x.rt.log.Warn("durable timer failed", "kind", t.Key.Kind, "id", t.Key.ID, "timer", t.PublicName(), "error", err)
}
