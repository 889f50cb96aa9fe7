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
	spawnedAt  time.Time
	used       atomic.Bool // the router has given the behavior a message
	everWorked bool        // owned by the routee
	earlyStops int         // behaviors in a row that have retired without work; owned by the routee
	stashed    int         // the messages in the stash at the last retirement; owned by the routee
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

// retire replaces the behavior at once, or with backoff if its predecessor has not worked either. A routee that does
// not get to its mailbox stops instead, so that its callers do not wait for it.
func (c *core) retire() {
	if c.stopRequested = false; c.phase != running { // it stops or restarts anyway
		return
	}
	if c.sup == nil {
		c.sup = &supervision{}
	}
	r := c.config.retirement
	ran := min(c.sup.reset(), time.Since(r.spawnedAt)) // the first start is not recorded
	hadWork := c.queue().UserMessageCount() > 0 || r.used.Swap(false) || ran >= minRouteeLife
	if r.everWorked = r.everWorked || hadWork; !r.everWorked || r.isStuck(c) || c.isDraining() {
		c.beginStop(c.failed)
		return
	}
	if r.earlyStops++; hadWork {
		r.earlyStops = 0
	}
	var delay time.Duration
	if r.earlyStops > 1 {
		delay = Backoff{}.delay(r.earlyStops - 1)
	}
	c.extra() // a failed actor has one
	r.stashed, c.failed = c.stash.len(), true
	c.postSystem(suspendMessage)
	c.sup.scheduleRestart(delay, func() { c.postSystem(restartMessage) })
}

// isStuck reports whether the behavior has finished no message, either from the mailbox or from the stash.
func (r *retirement) isStuck(c *core) bool { return c.justRestarted && c.stash.len() >= r.stashed }

// reset forgets the actor's failures, and returns for how long it has run.
func (v *supervision) reset() time.Duration {
	v.undecided.Store(nil)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.last = Fault{}
	return time.Since(v.runningSince)
}
