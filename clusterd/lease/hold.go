package lease

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"
)

// Hold uses s as a distributed lock. It waits for the lease, calls work, and renews the lease until
// work returns. It then releases the lease and returns the error of work.
//
// The context passed to work is canceled when ctx is done, or with the cause [ErrLost] when the
// lease is lost or has not been renewed for ttl. Operations in flight may still take effect after
// that. Use number, which increases with each holder, as a fencing token: the receiver should
// reject a number lower than one it has already seen.
//
// owner is only a label, so calls with the same owner still exclude each other. Hold returns
// without calling work if ctx is done or the store fails. If the store takes longer than ttl to
// grant the lease, the error is ErrLost.
func Hold(ctx context.Context, s Store, owner string, ttl time.Duration, work func(ctx context.Context, number uint64) error) error {
	if ttl <= 0 {
		return fmt.Errorf("%w: invalid TTL %v", ErrBadRecord, ttl)
	}
	owner += " " + rand.Text()
	began, grant, err := acquire(ctx, s, owner, ttl)
	if err != nil {
		return err
	}
	held, end := context.WithCancelCause(ctx)
	expiry := time.AfterFunc(time.Until(began.Add(ttl)), func() { end(ErrLost) })
	working, returned := context.WithCancel(context.WithoutCancel(ctx)) // work may take a while to end
	renewed := make(chan struct{})
	go func() {
		defer close(renewed)
		if renew(working, s, owner, ttl, grant.Note, began, expiry) != nil {
			end(ErrLost)
		}
	}()
	defer func() { // also if work panics
		end(nil)
		returned()
		<-renewed
		expiry.Stop()
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), ttl)
		defer cancel()
		_ = s.Release(last, owner) // else it ends by itself
	}()
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case time.Since(began) >= ttl:
		return tooSlow(ttl)
	}
	return work(held, grant.Number)
}

// acquire waits for the lease, and returns the time from which its TTL counts.
func acquire(ctx context.Context, s Store, owner string, ttl time.Duration) (time.Time, Grant, error) {
	for {
		began := time.Now()
		call, cancel := context.WithTimeout(ctx, ttl) // a later grant would have run out
		grant, err := s.Acquire(call, owner, ttl)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil && time.Since(began) >= ttl {
			return began, grant, tooSlow(ttl)
		}
		other, held := errors.AsType[*HeldError](err)
		if !held {
			return began, grant, err
		}
		select {
		case <-ctx.Done():
			return began, grant, context.Cause(ctx)
		case <-time.After(min(max(other.For, ttl/10), ttl/3)): // it may be released before
		}
	}
}

func tooSlow(ttl time.Duration) error {
	return fmt.Errorf("%w: the store took longer than the TTL of %v", ErrLost, ttl)
}

// renew puts the expiry off until ctx ends; its error says that the lease is lost.
func renew(ctx context.Context, s Store, owner string, ttl time.Duration, note string, began time.Time, expiry *time.Timer) error {
	for {
		// The pause counts from when the last call began, as the lease does.
		pause, cancel := context.WithDeadline(ctx, began.Add(ttl/3))
		<-pause.Done()
		cancel()
		if ctx.Err() != nil {
			return nil
		}
		began = time.Now()
		call, cancel := context.WithTimeout(ctx, ttl/2) // one without an answer leaves time for another
		_, err := s.Renew(call, owner, ttl, note)
		cancel()
		switch {
		case errors.Is(err, ErrLost):
			return err
		case err == nil:
			expiry.Reset(time.Until(began.Add(ttl)))
		}
	}
}
