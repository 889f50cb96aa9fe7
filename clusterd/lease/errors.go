package lease

import (
	"errors"
	"fmt"
	"time"
)

var (
	// ErrLost is returned by Renew when the caller no longer holds the lease.
	ErrLost = errors.New("lease: it is not held by this owner")
	// ErrConflict is returned, possibly wrapped, by Register.Swap when the record has changed since
	// it was loaded.
	ErrConflict = errors.New("lease: somebody else has changed the record")
	// ErrBadRecord is returned for a malformed record, an empty owner, an owner or note that is too
	// long, or a negative TTL.
	ErrBadRecord = errors.New("lease: not a record of a lease")
)

// HeldError is returned by Acquire while another owner holds the lease or may still hold it.
type HeldError struct {
	Owner string        // the current holder
	For   time.Duration // how much longer the lease may be held, as far as this Store knows
}

func (e *HeldError) Error() string {
	return fmt.Sprintf("lease: held by %s for up to %v more unless renewed", e.Owner, e.For)
}
