package lease

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// TestHold: of three that want the lock one has it at a time, each under a higher number,
// for as long as its work takes.
func TestHold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		register := &memory{}
		var holders, number atomic.Int64
		var all sync.WaitGroup
		for range 3 {
			all.Go(func() {
				err := Hold(t.Context(), New(register), "node", ttl, func(ctx context.Context, n uint64) error {
					if holders.Add(1) != 1 || number.Swap(int64(n)) >= int64(n) {
						t.Errorf("holder under %d is not alone, or its number is not the highest", n)
					}
					time.Sleep(5 * ttl)
					holders.Add(-1)
					return ctx.Err()
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		began := time.Now()
		all.Wait()
		if took := time.Since(began); took > 17*ttl {
			t.Errorf("three times %v of work took %v", 5*ttl, took)
		}
	})
}

// TestHoldIsLost: whoever cannot renew the lease hears of it before another may have it.
func TestHoldIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var down atomic.Bool
		register := &memory{lost: down.Load}
		began := time.Now()
		err := Hold(t.Context(), New(register), "node", ttl, func(ctx context.Context, _ uint64) error {
			down.Store(true)
			<-ctx.Done()
			return context.Cause(ctx)
		})
		if took := time.Since(began); !errors.Is(err, ErrLost) || took != ttl {
			t.Errorf("Hold() = %v after %v, want %v after %v", err, took, ErrLost, ttl)
		}
	})
}

// stalling is a Store of which one renewal gets no answer, as on a connection that is dead.
type stalling struct {
	Store
	stalled atomic.Bool
}

func (s *stalling) Renew(ctx context.Context, owner string, ttl time.Duration, note string) (Grant, error) {
	if !s.stalled.Swap(true) {
		<-ctx.Done()
		return Grant{}, ctx.Err()
	}
	return s.Store.Renew(ctx, owner, ttl, note)
}

// TestHoldOverABadLink: the lock outlasts a renewal that fails or gets no answer, and a store
// that needs more than a third of the TTL.
func TestHoldOverABadLink(t *testing.T) {
	var failed atomic.Bool
	for name, store := range map[string]Store{
		"no answer": &stalling{Store: New(&memory{})},
		"slow":      New(&memory{delay: func() time.Duration { return ttl / 10 }}),
		"error":     New(&memory{delay: func() time.Duration { return ttl / 100 }, lost: func() bool { return failed.Swap(false) }}),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failed.Store(false)
				err := Hold(t.Context(), store, "node", ttl, func(ctx context.Context, _ uint64) error {
					failed.Store(true)
					time.Sleep(5 * ttl)
					return context.Cause(ctx)
				})
				if err != nil {
					t.Errorf("Hold() = %v, want nil", err)
				}
			})
		})
	}
}

// TestHoldGivesUp: waiting ends with the context, and with a store that fails.
func TestHoldGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		never := func(context.Context, uint64) error { t.Error("work was called"); return nil }
		register := &memory{record: Record{Owner: "other", TTL: time.Hour, Sequence: 1}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := Hold(ctx, New(register), "node", ttl, never); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("while another has it: Hold() = %v, want %v", err, context.DeadlineExceeded)
		}
		register.lost = func() bool { return true }
		if err := Hold(t.Context(), New(register), "node", ttl, never); !errors.Is(err, errLostAnswer) {
			t.Errorf("without an answer: Hold() = %v, want %v", err, errLostAnswer)
		}
		if err := Hold(t.Context(), New(register), "node", 0, never); !errors.Is(err, ErrBadRecord) {
			t.Errorf("without a TTL: Hold() = %v, want %v", err, ErrBadRecord)
		}
	})
}

// TestHoldWhileWorkEnds: work that was told to end, and takes its time for that, has the lock
// until it returns.
func TestHoldWhileWorkEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		register := &memory{}
		ctx, cancel := context.WithCancel(t.Context())
		err := Hold(ctx, New(register), "first", ttl, func(ctx context.Context, _ uint64) error {
			cancel()
			<-ctx.Done()
			meanwhile, stop := context.WithTimeout(t.Context(), 5*ttl)
			defer stop()
			return Hold(meanwhile, New(register), "second", ttl, func(context.Context, uint64) error { return nil })
		})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("another one who wants it meanwhile: Hold() = %v, want %v", err, context.DeadlineExceeded)
		}
	})
}

// TestHoldSkipsWorkAfterCancelOrExpiry: work is not called once ctx has ended, nor under a lease that ran
// out before the store's answer came.
func TestHoldSkipsWorkAfterCancelOrExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		never := func(context.Context, uint64) error { t.Error("work was called"); return nil }
		register := &memory{}
		if err := Hold(ended, New(register), "node", ttl, never); !errors.Is(err, context.Canceled) || register.record.Owner != "" {
			t.Errorf("after the end: Hold() = %v with owner %q, want %v and none", err, register.record.Owner, context.Canceled)
		}
		slow := &memory{delay: func() time.Duration { return ttl / 2 }}
		if err := Hold(t.Context(), New(slow), "node", ttl, never); !errors.Is(err, ErrLost) {
			t.Errorf("with a slow store: Hold() = %v, want %v", err, ErrLost)
		}
	})
}

// unanswered is a Store whose Acquire gets no answer, as on a connection that is dead.
type unanswered struct{ Store }

func (unanswered) Acquire(ctx context.Context, _ string, _ time.Duration) (Grant, error) {
	<-ctx.Done()
	return Grant{}, ctx.Err()
}

// TestHoldBoundsAcquire: Hold waits for the store's answer only as long as a grant would last.
func TestHoldBoundsAcquire(t *testing.T) {
	for _, tt := range []struct {
		name          string
		timeout, took time.Duration
		want          error
	}{
		{"the TTL ends first", time.Hour, ttl, ErrLost},
		{"the context ends first", ttl / 2, ttl / 2, context.DeadlineExceeded},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), tt.timeout)
				defer cancel()
				began := time.Now()
				err := Hold(ctx, unanswered{New(&memory{})}, "node", ttl, func(context.Context, uint64) error { return nil })
				if took := time.Since(began); !errors.Is(err, tt.want) || took != tt.took {
					t.Errorf("Hold() = %v after %v, want %v after %v", err, took, tt.want, tt.took)
				}
			})
		})
	}
}
