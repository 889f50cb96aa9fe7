// Package budget limits the memory that concurrent requests hold together. A request reserves a [Share]
// of a [Pool] before it allocates. While the pool is full, it waits for its turn or is refused, and
// requests that have waited long for a slow client are evicted.
//
// Small shares are free, and medium ones have their own part of the pool, so large requests delay neither.
// A share of any size is granted if nobody else holds one. All methods are safe for concurrent use.
package budget

import (
	"container/list"
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// Free is the largest share that is not counted. A connection itself takes about as much memory.
	Free = 32 << 10
	// maxMedium is the largest share in the medium tier.
	maxMedium = 256 << 10
	// maxBacklog is the multiple of a tier's size that it can serve within a few seconds.
	maxBacklog = 32
	// A share can be evicted once it has been held for evictAfter. Waiters look for those at evictInterval.
	evictAfter, evictInterval = 10 * time.Second, time.Second
)

// ErrFull reports that a share was not granted in time.
var ErrFull = errors.New("too many large requests or results are in memory")

// Wait says how a reservation waits for a full pool. The zero value does not wait.
type Wait struct {
	Timeout time.Duration
	// Patient waits even if so many others do that success is unlikely.
	Patient bool
}

// Pool is an amount of memory.
type Pool struct {
	mu            sync.Mutex
	medium, large tier
}

// NewPool returns a pool of size bytes.
func NewPool(size int64) *Pool {
	return &Pool{medium: newTier(size / 4), large: newTier(size - size/4)}
}

// tier grants shares in order of arrival until it is full, so the last one may exceed its size.
type tier struct {
	size, used, backlog int64
	holders             map[*Share]time.Time // since when
	waiters             *list.List           // of *waiter; empty unless the tier is full
}

type waiter struct {
	bytes   int64
	granted chan struct{} // closed once bytes count as used
}

func newTier(size int64) tier {
	return tier{size: size, holders: map[*Share]time.Time{}, waiters: list.New()}
}

// charge returns what a share counts for. No single share fills the tier.
func (t *tier) charge(bytes int64) int64 { return min(bytes, t.size-t.size/4) }

// use changes the bytes in use, and serves the waiters that then fit.
func (t *tier) use(delta int64) {
	t.used += delta
	for t.used < t.size && t.waiters.Len() > 0 {
		w := t.waiters.Remove(t.waiters.Front()).(*waiter)
		t.used, t.backlog = t.used+w.bytes, t.backlog-w.bytes
		close(w.granted)
	}
}

// take counts bytes as used in a tier. The caller holds the lock, which take releases while it waits.
func (p *Pool) take(ctx context.Context, t *tier, bytes int64, wait Wait) error {
	if t.used < t.size {
		t.used += bytes
		return nil
	}
	if wait.Timeout == 0 || !wait.Patient && t.backlog >= maxBacklog*t.size {
		return ErrFull
	}
	w := &waiter{bytes, make(chan struct{})}
	place := t.waiters.PushBack(w)
	t.backlog += bytes
	p.mu.Unlock()
	p.await(ctx, t, w, wait.Timeout)
	p.mu.Lock()
	select {
	case <-w.granted:
		return nil
	default:
		t.waiters.Remove(place)
		t.backlog -= bytes
		return ErrFull
	}
}

func (p *Pool) await(ctx context.Context, t *tier, w *waiter, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		select {
		case <-w.granted:
			return
		case <-ctx.Done():
			return
		case <-time.After(evictInterval):
			for _, s := range p.overdue(t) {
				s.evict()
			}
		}
	}
}

func (p *Pool) overdue(t *tier) (shares []*Share) {
	p.mu.Lock()
	defer p.mu.Unlock()
	limit := time.Now().Add(-evictAfter)
	for s, since := range t.holders { // order: shares are independent
		if !since.After(limit) {
			shares = append(shares, s)
		}
	}
	return shares
}
