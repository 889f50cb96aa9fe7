package budget

import (
	"context"
	"sync"
	"time"
)

// Share is the part of a pool that one request holds.
type Share struct {
	pool *Pool

	// The pool's lock guards these fields.
	tier   *tier // nil while the share is free
	held   int64
	closed bool

	evicting  sync.Mutex // held while interrupt runs
	interrupt func()
}

// NewShare returns an empty share, which the caller must close.
func (p *Pool) NewShare() *Share { return &Share{pool: p} }

// Reserve changes the size of the share. A share that is counted can shrink, or double, without waiting.
// Otherwise it starts over, so that waiters hold nothing. After an error, which is [ErrFull], it is empty.
func (s *Share) Reserve(ctx context.Context, bytes int64, wait Wait) error {
	p := s.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if t := s.tier; t != nil && bytes > Free && t.charge(bytes) <= 2*s.held {
		t.use(t.charge(bytes) - s.held)
		s.held = t.charge(bytes)
		return nil
	}
	s.release()
	if bytes <= Free || s.closed {
		return nil
	}
	t := &p.large
	if bytes <= maxMedium {
		t = &p.medium
	}
	if err := p.take(ctx, t, t.charge(bytes), wait); err != nil {
		return err
	}
	s.release() // another goroutine may have reserved or closed the share meanwhile
	s.tier, s.held, t.holders[s] = t, t.charge(bytes), time.Now()
	if s.closed {
		s.release()
	}
	return nil
}

// OnEviction sets a function that makes the request stop waiting for its client. It is called at most once,
// and not after it has been replaced. A share without one is never evicted.
func (s *Share) OnEviction(interrupt func()) {
	s.pool.mu.Lock()
	if s.tier != nil {
		s.tier.holders[s] = time.Now() // the client is not to blame for the time so far
	}
	s.pool.mu.Unlock()
	s.evicting.Lock()
	defer s.evicting.Unlock()
	s.interrupt = interrupt
}

// Close returns the share to its pool. Later reservations succeed, and count for nothing.
func (s *Share) Close() {
	s.OnEviction(nil)
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	s.closed = true
	s.release()
}

func (s *Share) release() {
	if s.tier != nil {
		delete(s.tier.holders, s)
		s.tier.use(-s.held)
		s.tier, s.held = nil, 0
	}
}

func (s *Share) evict() {
	s.evicting.Lock()
	defer s.evicting.Unlock()
	if s.interrupt != nil {
		s.interrupt()
		s.interrupt = nil
	}
}
