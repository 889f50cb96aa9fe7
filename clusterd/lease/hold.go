package lease

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"
)

// Hold is a lock: it waits for the lease, calls work, and renews the lease until that has
// returned. Then it gives the lease up, and returns what work did.
//
// The context of work ends with ctx, and with ErrLost as its cause when the lease is lost,
// or could not be renewed for ttl. What has begun by then may still reach the world: send
// number along, which is higher for each holder, and let the receiver refuse a lower one
// than it has seen.
//
// owner is for people: each call is an owner of its own, also of the same name. It returns
// without having called work when ctx ends, with the error of a store that does not answer,
// or with ErrLost if its answer took longer than ttl.
func Hold(ctx context.Context, s Store, owner string, ttl time.Duration, work func(ctx context.Context, number uint64) error) error {
	if ttl <= 0 {
		return fmt.Errorf("%w: a TTL of %v", ErrBadRecord, ttl)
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
		return fmt.Errorf("%w: the store took longer than the TTL of %v", ErrLost, ttl)
	}
	return work(held, grant.Number)
}

// acquire waits for the lease, and returns the time from which its TTL counts.
func acquire(ctx context.Context, s Store, owner string, ttl time.Duration) (time.Time, Grant, error) {
	for {
		began := time.Now()
		grant, err := s.Acquire(ctx, owner, ttl)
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

// renew puts the expiry off until ctx ends; its error says that the lease is lost.
func renew(ctx context.Context, s Store, owner string, ttl time.Duration, note string, began time.Time, expiry *time.Timer) error {
	for {
		// The pause counts from when the last call began, as the lease does.
		pause, cancel := context.WithDeadline(ctx, began.Add(ttl/3))
		<-pause.Done()
		if cancel(); ctx.Err() != nil {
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
