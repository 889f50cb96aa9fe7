package actor

import (
	"sync/atomic"
	"time"
)

// A routee of a pool that stops itself, or is stopped by its supervisor, retires: the pool would replace it anyway,
// so only its behavior is replaced, as in a restart. That keeps its mailbox, its stash and their order.

// minRouteeLife is how long a routee must run, if it gets no messages, for its successor to start without a delay.
const minRouteeLife = 100 * time.Millisecond

// retirement is what the successive behaviors of a routee share.
type retirement struct {
	used       atomic.Bool // the router has given the behavior a message
	earlyStops int         // behaviors in a row that have retired without work; owned by the routee
}

// markUsed is called by the router. r is nil in a group.
func (r *retirement) markUsed() {
	if r != nil && !r.used.Load() {
		r.used.Store(true)
	}
}

// retireRequest is the system message that takes the place of a routee's Stop.
type retireRequest struct{}

// ownStop returns the system message with which the actor or its supervisor stops it.
func (c *core) ownStop(stop any) any {
	if c.config.retirement != nil {
		return retireRequest{}
	}
	return stop
}

// retire replaces the behavior at once, or with backoff if its predecessor has not worked either.
func (c *core) retire() {
	if c.phase != running || c.isDraining() { // the routee itself is stopping, or restarts anyway
		c.stopRequested = false
		if c.phase == running {
			c.beginStop(c.failed)
		}
		return
	}
	if c.sup == nil {
		c.sup = &supervision{}
	}
	r, ran := c.config.retirement, c.sup.reset()
	hadWork := c.queue().UserMessageCount() > 0 || r.used.Swap(false) || ran >= minRouteeLife
	if r.earlyStops++; hadWork && !c.justRestarted {
		r.earlyStops = 0
	}
	var delay time.Duration
	if r.earlyStops > 1 {
		delay = Backoff{}.delay(r.earlyStops - 1)
	}
	c.extra() // a failed actor has one
	c.stopRequested, c.failed = false, true
	c.postSystem(suspendMessage)
	if c.justRestarted && c.stopIsDue(c.discardStale()) { // it may never reach its mailbox
		c.postSystem(stopMessage)
	}
	c.sup.scheduleRestart(delay, func() { c.postSystem(restartMessage) })
}

// reset forgets the actor's failures, and returns for how long it has run.
func (v *supervision) reset() time.Duration {
	v.undecided.Store(nil)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.last = Fault{}
	return time.Since(v.runningSince)
}
