package lease

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
)

// Store grants a single lease. Its methods must be safe for concurrent use. If one returns an error
// that this package does not define, the outcome is unknown. Each method must return when its
// context is done; otherwise it blocks the next call and the lease expires.
type Store interface {
	// Acquire takes the lease for owner if it is free or owner already holds it. The lease lasts
	// for ttl from the start of the call. Acquire returns a *HeldError while another owner may hold
	// it.
	Acquire(ctx context.Context, owner string, ttl time.Duration) (Grant, error)
	// Renew atomically extends the lease to ttl from the start of the call and stores note. It
	// returns ErrLost if owner does not hold the lease.
	Renew(ctx context.Context, owner string, ttl time.Duration, note string) (Grant, error)
	// Release frees the lease if owner holds it. The note is kept.
	Release(ctx context.Context, owner string) error
}

// Grant is the result of acquiring or renewing the lease.
type Grant struct {
	Number uint64 // fencing token; starts at 1 and increases with each new holder
	Note   string // the latest note that a holder stored, if any
}

// Majority combines the lease-majority strategy with its lease, for clusterd.Config.Downing. All
// nodes must use the same TTL, and their Stores must use the same Register.
type Majority struct {
	downing.LeaseMajority
	Store Store // required
}

// Record is the state of a lease, as stored in a Register.
type Record struct {
	Owner    string        // the holder; "" if the lease is free
	Number   uint64        // increases with each new holder
	Sequence uint64        // increases with each change; 0 if there is no record yet
	TTL      time.Duration // how long the holder intends to hold the lease
	Note     string        // at most MaxText bytes
	Version  string        // opaque value that the Register may use for compare-and-swap
}

// MaxText is the maximum length of a record's Owner and Note, in bytes.
const MaxText = 1024

// Register holds one record. Its methods may be called from any goroutine.
type Register interface {
	// Load returns the record, or the zero Record if there is none yet.
	Load(ctx context.Context) (Record, error)
	// Swap replaces old, which Load returned, with next. If the record has changed since, Swap
	// changes nothing and returns an error that matches ErrConflict.
	Swap(ctx context.Context, old, next Record) error
}

// New returns a Store that keeps its lease in a register.
func New(r Register) Store { return &registerStore{register: r} }

// drift is ρ: by how much the rate of a clock may be wrong.
const drift = 0.05

// longestWait is about 292 years: what is longer would overflow a Duration.
const longestWait = 1<<63 - 1<<10

// registerStore is a Store over a Register.
type registerStore struct {
	register Register

	mu             sync.Mutex
	last           Record    // the newest that was loaded
	unchangedSince time.Time // when it was first loaded
}

// load returns the record and for how long this store has seen it unchanged.
func (s *registerStore) load(ctx context.Context) (r Record, unchanged time.Duration, err error) {
	if r, err = s.register.Load(ctx); err != nil {
		return Record{}, 0, fmt.Errorf("lease: load: %w", err)
	}
	if len(r.Owner) > MaxText || len(r.Note) > MaxText || r.TTL < 0 || r.Number >= 1<<31 {
		return Record{}, 0, ErrBadRecord
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now() // after the answer: it is no older than that
	if r.Sequence != s.last.Sequence || r.Owner != s.last.Owner || s.unchangedSince.IsZero() {
		s.last, s.unchangedSince = r, now
	}
	return r, now.Sub(s.unchangedSince), nil
}

func (s *registerStore) Acquire(ctx context.Context, owner string, ttl time.Duration) (Grant, error) {
	if owner == "" || len(owner) > MaxText || ttl < 0 {
		return Grant{}, fmt.Errorf("%w: invalid owner (%d bytes) or TTL (%v)", ErrBadRecord, len(owner), ttl)
	}
	old, unchanged, err := s.load(ctx)
	if err != nil {
		return Grant{}, err
	}
	if old.Owner != "" && old.Owner != owner {
		// The holder's clock may be slow, and this one fast.
		wait := time.Duration(min(float64(old.TTL)*(1+drift)/(1-drift), longestWait))
		if unchanged < wait {
			return Grant{}, &HeldError{Owner: old.Owner, For: wait - unchanged}
		}
	}
	next, err := s.swap(ctx, owner, old, func(r *Record) {
		r.TTL = ttl
		if r.Owner != owner {
			r.Owner, r.Number = owner, r.Number+1
		}
	})
	if errors.Is(err, ErrConflict) {
		return Grant{}, &HeldError{Owner: "a concurrent caller", For: ttl}
	}
	return Grant{next.Number, next.Note}, err
}

func (s *registerStore) Renew(ctx context.Context, owner string, ttl time.Duration, note string) (Grant, error) {
	if len(note) > MaxText || ttl < 0 {
		return Grant{}, fmt.Errorf("%w: invalid note (%d bytes, the limit is %d) or TTL (%v)", ErrBadRecord, len(note), MaxText, ttl)
	}
	old, _, err := s.load(ctx)
	switch {
	case err != nil:
		return Grant{}, err
	case old.Owner != owner, owner == "":
		return Grant{}, ErrLost
	}
	next, err := s.swap(ctx, owner, old, func(r *Record) { r.TTL, r.Note = ttl, note })
	if errors.Is(err, ErrConflict) {
		err = ErrLost
	}
	return Grant{next.Number, next.Note}, err
}

func (s *registerStore) Release(ctx context.Context, owner string) error {
	old, _, err := s.load(ctx)
	if err != nil || old.Owner != owner {
		return err
	}
	if _, err = s.swap(ctx, owner, old, func(r *Record) { r.Owner = "" }); errors.Is(err, ErrConflict) {
		return nil // it is somebody else's by now
	}
	return err
}

// swapTries bounds the attempts of swap when conflicts do not come from another holder.
const swapTries = 5

// swap changes a record for owner. A conflict need not mean another holder: people and
// controllers put labels on an object, an answer that got lost may have been a good one, and an
// earlier request of owner may be carried out late. So the record is looked at again first.
func (s *registerStore) swap(ctx context.Context, owner string, old Record, change func(*Record)) (Record, error) {
	for try := 1; ; try++ {
		next := old
		next.Sequence++
		change(&next)
		err := s.register.Swap(ctx, old, next)
		if err == nil {
			return next, nil
		}
		if !errors.Is(err, ErrConflict) || try == swapTries {
			return next, fmt.Errorf("lease: swap: %w", err)
		}
		now, loadErr := s.register.Load(ctx)
		next.Version = now.Version
		switch {
		case loadErr != nil:
			return next, fmt.Errorf("lease: load after a conflict: %w", loadErr)
		case now == next:
			return next, nil
		case now.Owner == owner && now.Number == next.Number, now.Owner == old.Owner && now.Sequence == old.Sequence:
			old = now
		default:
			return next, fmt.Errorf("lease: swap: %w", err)
		}
	}
}
