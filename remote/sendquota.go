package remote

import (
	"sync"
	"sync/atomic"
)

// quota is what the user lanes to one peer may hold together, in bytes.
type quota struct {
	notifier // wakes the senders that wait for room
	limit    int64
	used     atomic.Int64
}

// acquire reserves n bytes, if they are free.
func (r *quota) acquire(n int) bool { return r.acquireUpTo(r.limit, n) }

// exceeds reports whether more than so many quarters are used.
func (r *quota) exceeds(quarters int64) bool { return r.used.Load() > r.limit/4*quarters }

func (r *quota) acquireUpTo(limit int64, n int) bool {
	for {
		used := r.used.Load()
		if used+int64(n) > limit {
			return false
		}
		if r.used.CompareAndSwap(used, used+int64(n)) {
			return true
		}
	}
}

// release gives n bytes back.
func (r *quota) release(n int) {
	if n == 0 {
		return
	}
	r.used.Add(-int64(n))
	r.broadcast()
}

// notifier is a condition variable that can be used in a select. The zero value is ready.
type notifier struct {
	hasWaiters atomic.Bool // somebody waits, or did

	mu sync.Mutex
	ch chan struct{} // closed by broadcast; nil: nobody waits
}

// wait returns a channel that the next broadcast closes. The caller must check its condition again
// before it blocks.
func (g *notifier) wait() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ch == nil {
		g.ch = make(chan struct{})
		g.hasWaiters.Store(true)
	}
	return g.ch
}

// broadcast wakes all waiters.
func (g *notifier) broadcast() {
	if !g.hasWaiters.Load() {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ch != nil {
		close(g.ch)
		g.ch = nil
		g.hasWaiters.Store(false)
	}
}
