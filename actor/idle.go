package actor

import (
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// idleTracker records when an actor last got a message. It is owned by the goroutine that runs
// the mailbox. The clock is read only for actors with idle timers.
type idleTracker struct {
	enabled       bool
	lastMessageAt time.Time
}

// touch restarts the idle time, unless msg opts out of that.
func (s *idleTracker) touch(msg any) {
	if _, ok := msg.(pa.NotInfluenceReceiveTimeout); !ok {
		s.lastMessageAt = time.Now()
	}
}

// Idle delivers m when the actor has received no message for d, and repeats at that interval while
// the actor stays idle. A message from another sender resets the interval; the actor's own timers
// and the results of AskThen and Go do not. Idle panics if d is not positive.
func (c *Context[M]) Idle(d time.Duration, m M) Timer {
	if d <= 0 {
		panic(fmt.Sprintf("actor: Idle(%v): the interval must be positive", d))
	}
	core := &c.cell.core
	return core.schedule(c.cell.behavior, core.newIdleTick(d, m), d)
}

// newIdleTick makes the timer of Idle.
func (c *core) newIdleTick(d time.Duration, msg any) *timer {
	return c.newIdleTimer(d, msg, func(t *timer, msg any) { c.h.(typedHandler).handleAndReplay(t, msg) })
}

// newIdleTimer makes a timer that calls f, in the actor, after each d without a message. msg is what f delivers.
func (c *core) newIdleTimer(d time.Duration, msg any, f func(t *timer, msg any)) *timer {
	t := c.newTimer(d, msg)
	sig := &signal{gen: c.gen, carried: msg, run: func() {
		msg, deliver := t.dequeue()
		if !deliver {
			return
		}
		if left := time.Until(c.idleDue(t)); left > 0 {
			t.reset(left)
			return
		}
		t.reset(d)
		f(t, msg)
	}}
	t.idle, t.post = true, func() { c.postUser(sig) }
	c.x.idle.enabled = true
	return t
}

// idleDue returns when an idle timer fires if no message comes. Only the actor changes the due time of such a timer.
func (c *core) idleDue(t *timer) time.Time {
	if due := c.x.idle.lastMessageAt.Add(t.interval); due.After(t.due) {
		return due
	}
	return t.due
}

// reset restarts the timer, unless it was stopped.
func (t *timer) reset(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.stopped {
		t.due = time.Now().Add(d)
		t.clock.Reset(d)
	}
}

// receiveTimer is the timer of SetReceiveTimeout.
type receiveTimer struct {
	*timer
	after time.Duration
}

var receiveTimeout = &pa.ReceiveTimeout{}

// ReceiveTimeout is what SetReceiveTimeout was called with, 0 if none is set.
func (c *core) ReceiveTimeout() time.Duration {
	if c.x == nil {
		return 0
	}
	return c.x.receiveTimer.after
}

// SetReceiveTimeout has the actor receive *pa.ReceiveTimeout after each d without
// a message; less than a millisecond ends that.
func (c *core) SetReceiveTimeout(d time.Duration) {
	if d < time.Millisecond {
		d = 0
	}
	if d == c.ReceiveTimeout() {
		return
	}
	c.CancelReceiveTimeout()
	if d > 0 {
		c.extra().receiveTimer = receiveTimer{c.newIdleTimer(d, nil, func(*timer, any) {
			c.isUserMsg, c.msg = true, receiveTimeout
			c.dispatch()
			c.isUserMsg = false
			c.clearCurrent()
		}), d}
		c.x.receiveTimer.start(d)
	}
}

// CancelReceiveTimeout ends what SetReceiveTimeout began.
func (c *core) CancelReceiveTimeout() {
	if c.x != nil && c.x.receiveTimer.timer != nil {
		c.x.receiveTimer.stop()
		c.x.receiveTimer = receiveTimer{}
	}
}
