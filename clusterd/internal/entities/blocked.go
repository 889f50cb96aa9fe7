package entities

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// This file deals with behaviors that block their shard actor. They are named in the log, and when the
// shard moves, its other messages are forwarded without waiting for them.

// blockedAfter is how long one call of a behavior may take before its shard actor counts as blocked.
const blockedAfter = time.Second

// watch is what [Runtime.Monitor] remembers of a shard between two checks.
type watch struct {
	serving  bool               // the backend has begun a run and not ended it
	handling *Context           // the call that was in progress at the last check
	since    time.Time          // when that call was first seen
	queue    router.QueueSample // the queue at the last check
}

// checkBlocked reports a handler that has not returned for blockedAfter.
func (sa *shardActor) checkBlocked(now time.Time) {
	switch w, c := &sa.watch, sa.handling.Load(); {
	case c != w.handling:
		w.handling, w.since = c, now
		sa.published.blocked.Store(nil)
	case c != nil && now.Sub(w.since) >= blockedAfter:
		sa.published.blocked.Store(new(*w))
		sa.rt.log.Warn("durable entity is blocking its shard", "kind", c.Kind(), "id", c.ID(), "shard", sa.shard)
		if !w.serving && sa.loan.borrow() {
			go sa.evacuate() // it may call Context.Then functions; the actor waits for it in reclaim
		}
	}
}

// loan lets another goroutine use a shard actor's backlog and held outputs while the shard actor is inside a
// behavior. The methods of Context do not touch these.
type loan struct {
	mu      sync.Mutex // locked for as long as the state is borrowed
	offered bool
}

func (l *loan) offer() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.offered = true
}

// reclaim waits for a borrower to finish, and withdraws the offer.
func (l *loan) reclaim() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.offered = false
}

// borrow reports whether the caller may use the state until it calls giveBack. It does not wait.
func (l *loan) borrow() bool {
	if !l.mu.TryLock() {
		return false
	}
	if !l.offered {
		l.mu.Unlock()
		return false
	}
	return true
}

func (l *loan) giveBack() { l.mu.Unlock() }

// evacuate releases the replies and forwards the messages of a blocked shard actor whose run has ended. The
// message that blocks stays until its behavior returns, since it might block the next primary too.
// The caller has borrowed the shard actor's state.
func (sa *shardActor) evacuate() {
	defer sa.loan.giveBack()
	sa.mu.Lock()
	changes := sa.updates.runChanges
	sa.mu.Unlock()
	if len(changes) == 0 {
		return
	}
	sa.advance(changes[0].last) // a behavior is called only in a run, so this is that run's end
	sa.returnUnfinished()
	for range sa.calls.len() {
		sa.returnToRouter(sa.calls.pop())
	}
}

// hasUnfinished reports whether a shard actor may still hold messages of a run that has ended. It may be
// called from any goroutine.
func (sa *shardActor) hasUnfinished() bool {
	sa.mu.Lock()
	defer sa.mu.Unlock()
	return len(sa.updates.runChanges) > 0 || sa.calls.len() > 0
}
