package durable

import (
	"sync"
	"time"
)

// This file deals with behaviors that block their home. They are named in the log, and when the
// shard moves, its other messages are forwarded without waiting for them.

// blockedAfter is how long one call of a behavior may take before its home counts as blocked.
const blockedAfter = time.Second

// checkBlocked looks for blocked homes. It runs periodically.
func (sh *shell) checkBlocked(now time.Time) {
	for shard := range sh.locals {
		l := &sh.locals[shard]
		if l.home == nil {
			continue
		}
		switch c := l.home.handling.Load(); {
		case c != l.handling:
			l.handling, l.since = c, now
		case c != nil && now.Sub(l.since) >= blockedAfter:
			sh.svc.log.Warn("a durable entity keeps its shard waiting", "kind", c.Kind(), "id", c.ID())
			if l.run == 0 && l.home.loan.borrow() {
				go l.home.evacuate() // it may call Context.Then functions; the home waits for it in reclaim
			}
		}
	}
}

// loan lets another goroutine use a home's backlog and held outputs while the home is inside a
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

// evacuate releases the replies and forwards the messages of a blocked home whose run has ended. The
// message that blocks stays until its behavior returns, since it might block the next primary too.
// The caller has borrowed the home's state.
func (h *home) evacuate() {
	defer h.loan.giveBack()
	h.mu.Lock()
	changes := h.updates.runChanges
	h.mu.Unlock()
	if len(changes) == 0 {
		return
	}
	h.advance(changes[0].last) // a behavior is called only in a run, so this is that run's end
	h.returnUnfinished()
	for range h.calls.len() {
		h.returnToRouter(h.calls.pop())
	}
}

// hasUnfinished reports whether a home may still hold messages of a run that has ended. It may be
// called from any goroutine.
func (h *home) hasUnfinished() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.updates.runChanges) > 0 || h.calls.len() > 0
}
