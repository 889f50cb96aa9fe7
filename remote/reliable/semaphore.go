package reliable

import (
	"container/list"
	"context"
	"sync"
)

// semaphore has one permit for each unconfirmed message that a producer may have. It outlives the
// incarnations of the producer's actor.
type semaphore struct {
	limit  int
	stored int // the part of used that is in the queue; owned by the actor

	mu        sync.Mutex
	used      int
	closed    bool
	waiters   list.List // a chan struct{} per waiter, closed when a permit may be free
	callbacks []func()  // to be called when there is room
}

// tryAcquire takes one permit, or returns ErrFull or ErrClosed.
func (r *semaphore) tryAcquire() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tryAcquireLocked()
}

func (r *semaphore) tryAcquireLocked() error {
	switch {
	case r.closed:
		return ErrClosed
	case r.used < r.limit:
		r.used++
		return nil
	}
	return ErrFull
}

// acquire takes one permit, and waits while none is free.
func (r *semaphore) acquire(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		if err := r.tryAcquireLocked(); err != ErrFull {
			return err
		}
		freed := make(chan struct{})
		place := r.waiters.PushBack(freed)
		r.mu.Unlock()
		select {
		case <-freed:
			r.mu.Lock()
		case <-ctx.Done():
			r.mu.Lock()
			r.waiters.Remove(place)
			if r.used < r.limit { // pass on a wake-up that this waiter may have consumed
				r.wake(1)
			}
			return ctx.Err()
		}
	}
}

// wake wakes the first n waiters. Waking all would make each release cost as much as there are
// waiters. r.mu is held.
func (r *semaphore) wake(n int) {
	for ; n > 0 && r.waiters.Len() > 0; n-- {
		close(r.waiters.Remove(r.waiters.Front()).(chan struct{}))
	}
}

// release returns n permits.
func (r *semaphore) release(n int) {
	r.mu.Lock()
	r.used -= n
	var calls []func()
	if r.used < r.limit {
		r.wake(n)
		calls, r.callbacks = r.callbacks, nil
	}
	r.mu.Unlock()
	for _, f := range calls {
		f()
	}
}

// whenAvailable calls f once a permit is free: immediately, or on the goroutine that releases one. It
// returns ErrFull if limit calls are already waiting.
func (r *semaphore) whenAvailable(f func()) error {
	r.mu.Lock()
	switch {
	case r.closed:
		r.mu.Unlock()
		return ErrClosed
	case r.used < r.limit:
		r.mu.Unlock()
		f()
		return nil
	case len(r.callbacks) >= r.limit:
		r.mu.Unlock()
		return ErrFull
	}
	r.callbacks = append(r.callbacks, f)
	r.mu.Unlock()
	return nil
}

// close ends all waits, for good.
func (r *semaphore) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed, r.callbacks = true, nil
	r.wake(r.waiters.Len())
}
