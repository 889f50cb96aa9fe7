package entities

import (
	"sync"
	"sync/atomic"
	"time"
)

// blockedAfter is how long user code may occupy a shard actor before the shard counts as blocked.
const blockedAfter = time.Second

// userCode is one call of a behavior or of a callback. Its address identifies the call.
type userCode struct{ entity *entity }

// watchdog finds user code that blocks a shard actor.
type watchdog struct {
	// running is the call that occupies the actor, or nil.
	running atomic.Pointer[userCode]
	// blocking is set once that call has lasted for blockedAfter.
	blocking atomic.Pointer[sighting]
	// last is the result of the previous check. The backend's goroutine owns it.
	last sighting
	loan loan
}

// sighting is a call, and the first check that found it running.
type sighting struct {
	code  *userCode
	since time.Time
}

// enter records the start of a call, and returns the argument for leave.
func (w *watchdog) enter(code *userCode) (outer *userCode) { return w.running.Swap(code) }

func (w *watchdog) leave(outer *userCode) { w.running.Store(outer) }

// check returns the entity that has occupied the actor for blockedAfter, or nil.
func (w *watchdog) check(now time.Time) *entity {
	switch code := w.running.Load(); {
	case code != w.last.code:
		w.last = sighting{code, now}
		w.blocking.Store(nil)
	case code != nil && now.Sub(w.last.since) >= blockedAfter:
		w.blocking.Store(new(w.last))
		return code.entity
	}
	return nil
}

// loan lets another goroutine use a run and its waiting calls while the shard actor is inside a behavior.
// The methods of Context use only what is safe for concurrent use.
type loan struct {
	mu      sync.Mutex // locked during an evacuation
	offered *invoker   // nil outside a behavior
}

func (l *loan) offer(in *invoker) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.offered = in
}

// reclaim waits for an evacuation to finish, and withdraws the offer.
func (l *loan) reclaim() { l.offer(nil) }

// evacuate starts to forward the shard's messages, if the actor is inside a behavior. It does not wait,
// because the evacuation may call the functions of Context.Then.
func (l *loan) evacuate() {
	if !l.mu.TryLock() {
		return
	}
	go func() {
		defer l.mu.Unlock()
		if l.offered != nil {
			l.offered.evacuate()
		}
	}()
}
