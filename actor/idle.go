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
	return Timer{c.cell.core.onIdle(d, m, func() { c.cell.handleAndReplay(m) })}
}

// onIdle calls f, in the actor, after each d without a message. msg is what f delivers.
func (c *core) onIdle(d time.Duration, msg any, f func()) *timer {
	t, armedAt := c.newTimer(0), time.Now()
	sig := &signal{gen: c.gen, carried: msg, run: func() {
		if !t.dequeue() {
			return
		}
		since := armedAt
		if last := c.x.idle.lastMessageAt; last.After(since) {
			since = last
		}
		if left := d - time.Since(since); left > 0 {
			t.reset(left)
			return
		}
		armedAt = time.Now()
		t.reset(d)
		f()
	}}
	t.post = func() { c.postUser(sig) }
	c.x.idle.enabled = true
	t.start(d)
	return t
}

// reset restarts the timer, unless it was stopped.
func (t *timer) reset(d time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.stopped {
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
		c.extra().receiveTimer = receiveTimer{c.onIdle(d, nil, func() {
			c.isUserMsg, c.msg = true, receiveTimeout
			c.dispatch()
			c.isUserMsg = false
			c.clearCurrent()
		}), d}
	}
}

// CancelReceiveTimeout ends what SetReceiveTimeout began.
func (c *core) CancelReceiveTimeout() {
	if c.x != nil && c.x.receiveTimer.timer != nil {
		c.x.receiveTimer.stop()
		c.x.receiveTimer = receiveTimer{}
	}
}
