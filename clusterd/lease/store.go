package lease

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
)

// Store grants one lease. Its methods may be called from any goroutine. After an error that is not
// of this package, the outcome is unknown. Each must return when its context ends: otherwise it
// blocks the next call, and the lease expires.
type Store interface {
	// Acquire takes the lease for owner, where nobody holds it or owner does
	// already. The lease lasts for ttl after the call began. It returns a
	// *HeldError while somebody else may hold it.
	Acquire(ctx context.Context, owner string, ttl time.Duration) (Grant, error)
	// Renew lets the lease last for ttl after the call began, and stores a note
	// with it, in one step. It returns ErrLost if owner does not hold it.
	Renew(ctx context.Context, owner string, ttl time.Duration, note string) (Grant, error)
	// Release gives the lease up, if owner holds it. The note stays.
	Release(ctx context.Context, owner string) error
}

// Grant is the result of acquiring or renewing the lease.
type Grant struct {
	Number uint64 // grows with each change of the holder; 1 for the first
	Note   string // the newest that a holder stored; "" = none
}

// Majority is the downing strategy lease-majority with its lease, for
// clusterd.Config.Downing. All nodes need the same TTL, and Stores of the same
// Register.
type Majority struct {
	downing.LeaseMajority
	Store Store // required
}

// Record is what a Register holds.
type Record struct {
	Owner    string        // who holds the lease; "" = nobody
	Number   uint64        // grows with each change of the holder
	Sequence uint64        // grows with each change of the record; 0 = there is none yet
	TTL      time.Duration // how long the holder means to hold it
	Note     string        // at most MaxText bytes
	Version  string        // for the Register alone, which may tell records apart by it
}

// MaxText is how long Owner and Note of a record may be, in bytes.
const MaxText = 1024

// Register holds one record. Its methods may be called from any goroutine.
type Register interface {
	// Load returns the record; the zero Record if there is none yet.
	Load(ctx context.Context) (Record, error)
	// Swap replaces the record that Load returned as old. It returns ErrConflict,
	// wrapped or not, and changes nothing if the record is another one by now.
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
		return Grant{}, fmt.Errorf("%w: an owner of %d bytes, a TTL of %v", ErrBadRecord, len(owner), ttl)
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
		if r.TTL = ttl; r.Owner != owner {
			r.Owner, r.Number = owner, r.Number+1
		}
	})
	if errors.Is(err, ErrConflict) {
		return Grant{}, &HeldError{Owner: "somebody who was faster", For: ttl}
	}
	return Grant{next.Number, next.Note}, err
}

func (s *registerStore) Renew(ctx context.Context, owner string, ttl time.Duration, note string) (Grant, error) {
	if len(note) > MaxText || ttl < 0 {
		return Grant{}, fmt.Errorf("%w: a note of %d bytes, at most %d, a TTL of %v", ErrBadRecord, len(note), MaxText, ttl)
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
