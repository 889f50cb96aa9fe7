package entities

import (
	"errors"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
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

// timerFailed retries or removes a timer whose message has failed. One whose change could not be stored,
// or whose type is unknown, is always retried.
func (x *behaviorExecutor) timerFailed(c *Context, t timerFired, err error) {
	e, timers, now, retried := c.entity, x.run.timers, time.Now(), true
	e.ensureBackoff().timerFailed(t.Name, now)
	end := &durablepb.Change{Kind: t.Key.Kind, Id: t.Key.ID, Timers: e.rec.EndTimer(t.Name)}
	switch {
	case transient(err) || errors.Is(err, errUnreadable):
		x.run.noteFailedTimer(t.Timer, err.Error(), timerqueue.MinDelay)
		timers.Retry(t.Timer, timerqueue.MinDelay, now)
	case e.kind.RetryTimers || x.run.propose(&e.entity, commitlog.Write{Level: c.level, Change: end}) != nil:
		x.run.noteFailedTimer(t.Timer, err.Error(), timers.Backoff(t.Timer))
		timers.Retry(t.Timer, timers.Backoff(t.Timer), now)
	default:
		retried = false
	}
	x.rt.log.Warn("durable timer failed", "kind", t.Key.Kind, "id", t.Key.ID, "timer", t.PublicName(), "retry", retried, "error", err)
}
