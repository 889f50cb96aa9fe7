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
	ofBursts // messages of actors that have not fit into their quota; see [peer.pushBurst]
	classes
)

// cost is bytes of quota, by class.
type cost [classes]int

func (c cost) total() int { return c.actors() + c[ofServices] }

func (c cost) actors() int { return c[ofActors] + c[ofBursts] }

func (c class) cost(bytes int) (of cost) {
	of[c] = bytes
	return of
}

// quota limits the total bytes that the user lanes to one peer hold.
type quota struct {
	notifier        // wakes the senders that wait for space
	limit     int64 // for actors, and again for services
	used      [classes]atomic.Int64
	allBursts *atomic.Int64 // the sum of used[ofBursts] over all peers
	turn      chan struct{} // a lock, held by the first of the waiting senders
}

func newQuota(limit int, allBursts *atomic.Int64) *quota {
	return &quota{limit: int64(limit), allBursts: allBursts, turn: make(chan struct{}, 1)}
}

func (r *quota) total() int { return int(r.actors() + r.used[ofServices].Load()) }

func (r *quota) actors() int64 { return r.used[ofActors].Load() + r.used[ofBursts].Load() }

// exceeds reports whether actors use more than the given number of quarters of their limit.
func (r *quota) exceeds(quarters int64) bool { return r.actors() > r.limit/4*quarters }

// acquire reserves n bytes, unless the total would exceed limit.
func (r *quota) acquire(c class, limit int64, n int) bool {
	for {
		used := r.used[c].Load()
		if used+int64(n) > limit {
			return false
		}
		if r.used[c].CompareAndSwap(used, used+int64(n)) {
			r.countBurst(c, n)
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
	r.countBurst(c, -n)
	r.broadcast()
}

func (r *quota) countBurst(c class, n int) {
	if c == ofBursts {
		r.allBursts.Add(int64(n))
	}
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
