package entities

import (
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file is how a shard actor fires due timers, and retries those that fail.

// timerFired is the message of a timer that is due.
type timerFired struct{ *shardstate.Timer }

const (
	retryDelay        = time.Second            // after a timer's message could not be handled
	maxRetryDelay     = time.Minute            // between two attempts, with Kind.RetryTimers
	leasePollInterval = 100 * time.Millisecond // while there is no lease
	maxAlarmDelay     = time.Minute            // somebody may set the clock, or the machine sleep
)

// fireDueTimers fires due timers while there is room, and sets the alarm for the next one.
func (sa *shardActor) fireDueTimers(c *actor.Context[any]) {
	if sa.run == 0 {
		return
	}
	now := time.Now()
	for slice := (timeSlice{}); !sa.busy(defaultLane); { // else the backend wakes the shard actor when there is room
		if !slice.next() {
			sa.resumeLater()
			return
		}
		if !sa.MayAct() {
			sa.wakeAt(c, now.Add(leasePollInterval))
			return
		}
		if sa.timerRetryDue(now) {
			sa.timerRetryAt, sa.parked, sa.cannotStart = time.Time{}, nil, nil
			sa.state.RequeueFiring()
			continue
		}
		if len(sa.parked) > 0 && !sa.busy(allLane) && !sa.inBehavior {
			t := sa.parked[0]
			sa.parked = sa.parked[1:]
			sa.fire(t, now)
			continue
		}
		t, next := sa.state.PopDueTimer(now)
		if t == nil {
			sa.wakeAt(c, next)
			sa.wakeAt(c, sa.timerRetryAt)
			return
		}
		sa.fire(t, now)
	}
}

// timerRetryDue reports whether to try the failed timers again. Those that were due before the retry go
// first: the failed ones return to the front of the heap, and may take all the time until the next retry.
func (sa *shardActor) timerRetryDue(now time.Time) bool {
	return !sa.timerRetryAt.IsZero() && !now.Before(sa.timerRetryAt) && !sa.state.HasTimerBefore(sa.timerRetryAt)
}

// wakeAt sets the alarm, unless it is set for an earlier time.
func (sa *shardActor) wakeAt(c *actor.Context[any], at time.Time) {
	if at.IsZero() || !sa.alarmAt.IsZero() && !at.Before(sa.alarmAt) {
		return
	}
	sa.alarmTimer.Stop()
	delay := max(0, time.Until(at))
	if !sa.rt.cfg.SteadyClock {
		delay = min(delay, maxAlarmDelay)
	}
	sa.alarmAt, sa.alarmTimer = at, c.After(delay, alarm{})
}

// fire handles a timer's message, unless that timer was cancelled or set anew since.
func (sa *shardActor) fire(t *shardstate.Timer, now time.Time) {
	if sa.rt.isTyped(t.Key.Kind) {
		sa.turns.fire(t)
		return
	}
	k := sa.rt.kinds[t.Key.Kind]
	if k == nil {
		sa.rt.log.Warn("durable timer failed", "kind", t.Key.Kind, "id", t.Key.ID, "timer", t.PublicName(), "error", errNoKind(t.Key.Kind))
		return // a program that hosts it comes with another primary
	}
	if sa.busy(k.lane()) || sa.inBehavior {
		sa.parked = append(sa.parked, t)
		return
	}
	if sa.cannotStart[t.Key] || now.Before(sa.failedTimers[t.Key][t.Name].retryAt) {
		sa.retryTimersLater()
		return
	}
	m := &call{kind: k, id: t.Key.ID, msg: timerFired{t}, when: now}
	e := sa.entity(m)
	if !sa.isArmed(e, t) {
		return
	}
	if sa.handle(m); e.fault != nil {
		if sa.cannotStart == nil {
			sa.cannotStart = map[shardstate.Key]bool{}
		}
		sa.cannotStart[t.Key] = true
	}
}

// isArmed reports whether an entity still has a timer. The heap has only committed changes.
func (sa *shardActor) isArmed(e *entity, t *shardstate.Timer) bool {
	set, ok := e.rec.Timer(t.Name)
	return ok && set.Run == t.Run && set.Seq == t.Seq || sa.rt.cfg.without.arming
}

// overdueTimer returns the earliest timer that must be attempted before a call, or nil. That is a
// timer that was due when the call arrived, and has had no attempt. Timers that were set after the
// call's turn had come are excluded, or a timer that keeps setting itself would block the call forever.
func (sa *shardActor) overdueTimer(e *entity, m *call) (first *shardstate.Timer) {
	if e.rec.TimerCount() == 0 {
		return nil
	}
	arrived, failed := m.when.UnixNano(), sa.failedTimers[e.key]
	for _, t := range e.rec.Timers {
		if t.Due > arrived || t.IsTask() || t.Run == sa.run && t.Seq >= m.timerLimit {
			continue
		}
		if _, attempted := failed[t.Name]; !attempted && (first == nil || t.Before(first)) {
			first = t
		}
	}
	return first
}

// unwrap decodes the message of a timer or a send. It also removes that timer, or marks that send as
// taken, as part of this message's change.
func (c *Context) unwrap(msg any) (any, error) {
	var stored shardstate.Message
	switch m := msg.(type) {
	case timerFired:
		for _, t := range c.entity.rec.EndTimer(m.Name) {
			c.timers.Stage(c.entity.rec, t)
		}
		stored = m.Msg
	case incomingSend:
		c.taken = m.taken
		stored = shardstate.Message{Type: m.GetType(), Data: m.GetData()}
	case *durablepb.KeyedAsk:
		stored = shardstate.Message{Type: m.Type, Data: m.Data}
	default:
		return msg, nil
	}
	opened, err := shardstate.Decode(stored)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return opened, nil
}

// retryTimersLater schedules a retry of the timers that could not be handled. It keeps an earlier
// schedule, or a series of failures would postpone the retry forever.
func (sa *shardActor) retryTimersLater() {
	if sa.timerRetryAt.IsZero() {
		sa.timerRetryAt = time.Now().Add(retryDelay)
	}
}

// timerFailure describes a timer that has failed in this run, and is still set.
type timerFailure struct {
	delay   time.Duration // between the last attempt and the next
	retryAt time.Time
}

// timerFailed retries or removes a timer whose message has failed. One whose change could not be stored,
// or whose type is unknown, is always retried.
func (sa *shardActor) timerFailed(c *Context, t timerFired, err error) {
	e := c.entity
	e.ensureBackoff().timerFailed(t.Name, time.Now())
	end := &durablepb.Change{Kind: t.Key.Kind, Id: t.Key.ID, Timers: e.rec.EndTimer(t.Name)}
	switch {
	case transient(err) || errors.Is(err, errUnreadable):
		sa.retryTimer(t.Timer, retryDelay)
	case e.kind.RetryTimers || sa.propose(e, c.level, end) != nil:
		sa.retryTimer(t.Timer, sa.nextRetryDelay(t.Timer))
	}
	_, retried := sa.failedTimers[t.Key][t.Name]
	sa.rt.log.Warn("durable timer failed", "kind", t.Key.Kind, "id", t.Key.ID, "timer", t.PublicName(), "retry", retried, "error", err)
}

// retryTimer schedules a timer's next attempt. The shard looks at its failed timers once per
// retryDelay, and the delay is rounded down to that.
func (sa *shardActor) retryTimer(t *shardstate.Timer, delay time.Duration) {
	sa.retryTimersLater()
	sa.noteTimerFailure(t, timerFailure{delay, sa.timerRetryAt.Add(delay - retryDelay)})
}

func (sa *shardActor) nextRetryDelay(t *shardstate.Timer) time.Duration {
	return min(max(2*sa.failedTimers[t.Key][t.Name].delay, retryDelay), maxRetryDelay)
}

func (sa *shardActor) noteTimerFailure(t *shardstate.Timer, failure timerFailure) {
	if sa.failedTimers == nil {
		sa.failedTimers = map[shardstate.Key]map[string]timerFailure{}
	}
	if sa.failedTimers[t.Key] == nil {
		sa.failedTimers[t.Key] = map[string]timerFailure{}
	}
	sa.failedTimers[t.Key][t.Name] = failure
}

// forgetTimerFailures forgets the failures of the timers that a change sets or removes.
func (sa *shardActor) forgetTimerFailures(k shardstate.Key, ch *durablepb.Change) {
	failed := sa.failedTimers[k]
	for _, t := range ch.GetTimers() {
		delete(failed, t.GetName())
	}
	if len(failed) == 0 || ch.GetDelete() {
		delete(sa.failedTimers, k)
	}
}

// errUnreadable: this program does not know the type of a stored message.
var errUnreadable = errors.New("durable: a stored message cannot be read")
