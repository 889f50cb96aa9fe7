package remote

import (
	"sync"
	"sync/atomic"
)

// class distinguishes the messages of actors from those of services. Each class has its own quota, so that
// a flood of tells cannot block Raft, and a lagging replica cannot turn tells into dead letters.
type class uint8

const (
	ofActors class = iota
	ofServices
	classes
)

// cost is bytes of quota, by class.
type cost [classes]int

func (c cost) total() int { return c[ofActors] + c[ofServices] }

func (c class) cost(bytes int) (of cost) {
	of[c] = bytes
	return of
}

// quota limits the total bytes that the user lanes to one peer hold.
type quota struct {
	notifier       // wakes the senders that wait for space
	limit    int64 // per class
	used     [classes]atomic.Int64
	turn     chan struct{} // a lock, held by the first of the waiting senders
}

func newQuota(limit int) *quota { return &quota{limit: int64(limit), turn: make(chan struct{}, 1)} }

func (r *quota) total() int { return int(r.used[ofActors].Load() + r.used[ofServices].Load()) }

// exceeds reports whether actors use more than the given number of quarters of their limit.
func (r *quota) exceeds(quarters int64) bool { return r.used[ofActors].Load() > r.limit/4*quarters }

// acquire reserves n bytes, unless the total would exceed limit.
func (r *quota) acquire(c class, limit int64, n int) bool {
	for {
		used := r.used[c].Load()
		if used+int64(n) > limit {
			return false
		}
		if r.used[c].CompareAndSwap(used, used+int64(n)) {
			return true
		}
	}
}

// release gives n bytes back.
func (r *quota) release(c class, n int) {
	if n == 0 {
		return
	}
	r.used[c].Add(-int64(n))
	r.broadcast()
}

// notifier is a condition variable that can be used in a select. The zero value is ready.
type notifier struct {
	hasWaiters atomic.Bool // ch is not nil; read without the lock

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
