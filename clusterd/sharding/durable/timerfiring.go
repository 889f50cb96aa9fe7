package durable

import (
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// This file is how a home fires due timers, and retries those that fail.

// timerFired is the message of a timer that is due.
type timerFired struct{ *timer }

const (
	retryDelay        = time.Second            // after a timer's message could not be handled
	maxRetryDelay     = time.Minute            // between two attempts, with Kind.RetryTimers
	leasePollInterval = 100 * time.Millisecond // while there is no lease
	maxAlarmDelay     = time.Minute            // somebody may set the clock, or the machine sleep
)

// fireDueTimers fires due timers while there is room, and sets the alarm for the next one.
func (h *home) fireDueTimers(c *actor.Context[any]) {
	if h.run == 0 {
		return
	}
	now := time.Now()
	for slice := (timeSlice{}); !h.busy(defaultLane); { // else the shell wakes the home when there is room
		if !slice.next() {
			h.resumeLater()
			return
		}
		if !h.MayAct() {
			h.wakeAt(c, now.Add(leasePollInterval))
			return
		}
		if h.timerRetryDue(now) {
			h.timerRetryAt, h.parked, h.cannotStart = time.Time{}, nil, nil
			h.rep.requeueFiring()
			continue
		}
		if len(h.parked) > 0 && !h.busy(allLane) {
			t := h.parked[0]
			h.parked = h.parked[1:]
			h.fire(t, now)
			continue
		}
		t, next := h.rep.popDueTimer(now)
		if t == nil {
			h.wakeAt(c, next)
			h.wakeAt(c, h.timerRetryAt)
			return
		}
		h.fire(t, now)
	}
}

// timerRetryDue reports whether to try the failed timers again. Those that were due before the retry go
// first: the failed ones return to the front of the heap, and may take all the time until the next retry.
func (h *home) timerRetryDue(now time.Time) bool {
	return !h.timerRetryAt.IsZero() && !now.Before(h.timerRetryAt) && !h.rep.hasTimerBefore(h.timerRetryAt)
}

// wakeAt sets the alarm, unless it is set for an earlier time.
func (h *home) wakeAt(c *actor.Context[any], at time.Time) {
	if at.IsZero() || !h.alarmAt.IsZero() && !at.Before(h.alarmAt) {
		return
	}
	h.alarmTimer.Stop()
	h.alarmAt, h.alarmTimer = at, c.After(min(max(0, time.Until(at)), maxAlarmDelay), alarm{})
}

// fire handles a timer's message, unless that timer was cancelled or set anew since.
func (h *home) fire(t *timer, now time.Time) {
	k := h.svc.kinds[t.key.kind]
	if k == nil {
		h.svc.log.Warn("message of a timer failed", "kind", t.key.kind, "id", t.key.id, "timer", t.publicName(), "error", errNoKind(t.key.kind))
		return // a program that hosts it comes with another primary
	}
	if h.busy(k.lane()) {
		h.parked = append(h.parked, t)
		return
	}
	if h.cannotStart[t.key] || now.Before(h.failedTimers[t.key][t.name].retryAt) {
		h.retryTimersLater()
		return
	}
	m := &call{kind: k, id: t.key.id, msg: timerFired{t}, when: now}
	e := h.entity(m)
	if !h.isArmed(e, t) {
		return
	}
	if h.handle(m); e.fault != nil {
		if h.cannotStart == nil {
			h.cannotStart = map[key]bool{}
		}
		h.cannotStart[t.key] = true
	}
}

// isArmed reports whether an entity still has a timer. The heap has only committed changes.
func (h *home) isArmed(e *entity, t *timer) bool {
	set, ok := e.rec.timer(t.name)
	return ok && set.run == t.run && set.seq == t.seq || h.svc.cfg.without.arming
}

// overdueTimer returns the earliest timer that must be attempted before a call, or nil. That is a
// timer that was due when the call arrived, and has had no attempt. Timers that were set after the
// call's turn had come are excluded, or a timer that keeps setting itself would block the call forever.
func (h *home) overdueTimer(e *entity, m *call) (first *timer) {
	if e.rec.timerCount() == 0 {
		return nil
	}
	arrived, failed := m.when.UnixNano(), h.failedTimers[e.key]
	for _, t := range e.rec.timers {
		if t.due > arrived || t.run == h.run && t.seq >= m.timerLimit {
			continue
		}
		if _, attempted := failed[t.name]; !attempted && (first == nil || t.Before(first)) {
			first = t
		}
	}
	return first
}

// unwrap decodes the message of a timer or a send. It also removes that timer, or marks that send as
// taken, as part of this message's change.
func (c *Context) unwrap(msg any) (any, error) {
	var stored event
	switch m := msg.(type) {
	case timerFired:
		for _, t := range c.entity.rec.endTimer(m.name) {
			c.setTimer(t)
		}
		stored = m.msg
	case incomingSend:
		c.taken = m.taken
		stored = event{m.GetType(), m.GetData()}
	default:
		return msg, nil
	}
	opened, err := decode(stored)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return opened, nil
}

// retryTimersLater schedules a retry of the timers that could not be handled. It keeps an earlier
// schedule, or a series of failures would postpone the retry forever.
func (h *home) retryTimersLater() {
	if h.timerRetryAt.IsZero() {
		h.timerRetryAt = time.Now().Add(retryDelay)
	}
}

// timerFailure describes a timer that has failed in this run, and is still set.
type timerFailure struct {
	delay   time.Duration // between the last attempt and the next
	retryAt time.Time
}

// timerFailed retries or removes a timer whose message has failed. One whose change could not be stored,
// or whose type is unknown, is always retried.
func (h *home) timerFailed(c *Context, t timerFired, err error) {
	e := c.entity
	e.ensureBackoff().timerFailed(t.name, time.Now())
	end := &durablepb.Change{Kind: t.key.kind, Id: t.key.id, Timers: e.rec.endTimer(t.name)}
	switch {
	case transient(err) || errors.Is(err, errUnreadable):
		h.retryTimer(t.timer, retryDelay)
	case e.kind.retryTimers || h.propose(e, c.level, end) != nil:
		h.retryTimer(t.timer, min(max(2*h.failedTimers[t.key][t.name].delay, retryDelay), maxRetryDelay))
	}
	_, retried := h.failedTimers[t.key][t.name]
	h.svc.log.Warn("message of a timer failed", "kind", t.key.kind, "id", t.key.id, "timer", t.publicName(), "retry", retried, "error", err)
}

// retryTimer schedules a timer's next attempt. The shard looks at its failed timers once per
// retryDelay, and the delay is rounded down to that.
func (h *home) retryTimer(t *timer, delay time.Duration) {
	h.retryTimersLater()
	if h.failedTimers == nil {
		h.failedTimers = map[key]map[string]timerFailure{}
	}
	if h.failedTimers[t.key] == nil {
		h.failedTimers[t.key] = map[string]timerFailure{}
	}
	h.failedTimers[t.key][t.name] = timerFailure{delay, h.timerRetryAt.Add(delay - retryDelay)}
}

// forgetTimerFailures forgets the failures of the timers that a change sets or removes.
func (h *home) forgetTimerFailures(k key, ch *durablepb.Change) {
	failed := h.failedTimers[k]
	for _, t := range ch.GetTimers() {
		delete(failed, t.GetName())
	}
	if len(failed) == 0 || ch.GetDelete() {
		delete(h.failedTimers, k)
	}
}

// errUnreadable: this program does not know the type of a stored message.
var errUnreadable = errors.New("durable: a stored message cannot be read")
