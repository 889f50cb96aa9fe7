package ring

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// The errors of this package. Calls may also return clusterd.ErrStopped.
var (
	// ErrTooFew means that fewer replicas are reachable than the level needs, that too few replied to a
	// read in time, or that the call waited too long on an overloaded node. Nothing was written. A
	// [CopiesError] carries the counts, if they are known.
	ErrTooFew = replica.ErrTooFew
	// ErrUnknownOutcome means that too few replicas replied in time, so the write may or may not take
	// effect. Put and Delete are safe to retry, but Change may apply its function twice. A
	// [CopiesError] carries the counts, if they are known. It matches clusterd.ErrUnknownOutcome.
	ErrUnknownOutcome = replica.ErrUnknownOutcome
	// ErrDiskFull means that fewer replicas have free space than the level needs. Nothing was written.
	// Deletions still work, as do merges and changes that do not enlarge a value. A read returns it only
	// if it must repair a replica that has used up its reserve, which never happens at [One]. It matches
	// clusterd.ErrDiskFull.
	ErrDiskFull = replica.ErrDiskFull
	// ErrTooLarge means that a size is out of range. A key must have 1 to 1,024 bytes, a value at most
	// 1 MiB, and a table's name at most 128 bytes. [Apply] lists further limits.
	ErrTooLarge = replica.ErrTooLarge
	// ErrMutationTooLarge means that a [Mutation] exceeds 3 MiB or 1,000 range deletions, or changes
	// more than 16 MiB of stored rows. [Apply] may accept it in several parts. It matches
	// [ErrTooLarge].
	ErrMutationTooLarge = replica.ErrMutationTooLarge
	// ErrDropped means that [TableAt.Drop] has deleted the table. Any call may return it. Use another
	// name.
	ErrDropped = replica.ErrDropped
	// ErrNotInstalled means that [Host] is missing from clusterd.Config.Services.
	ErrNotInstalled = errors.New("ring: not installed on this node: add ring.Host to Services")
	// ErrCopiedStore means that the store is a copy of another one, or was moved to another disk, even
	// right after a restore. Keep it. The other nodes can fill an empty store only if every range has a
	// quorum without this node; otherwise see [Backup]. To change disks, use pandoctl relocate.
	ErrCopiedStore = errors.New("ring: the store is a copy and may lack what the original got since, or it has lost its last write to disk damage: keep it, and use an empty one only if pandoctl status shows that the other nodes serve all ranges without this one; " +
		"else, also for a copy of a restored folder, run pandoctl restore NEW-FOLDER COPIES... on one node, on the disk where the folder stays, and start the others empty; to move the directory of a stopped node to another disk, use pandoctl relocate, or pandoctl adopt if it has already been moved")
	// ErrRangesLost means that some ranges are in none of the copies. Add the copies of more nodes to
	// the [Backup], or set its AcceptLoss.
	ErrRangesLost = errors.New("ring: some ranges are in none of the copies")
)

// CopiesError reports that too few replicas replied. It matches [ErrTooFew] or [ErrUnknownOutcome].
type CopiesError struct {
	Need int  // the number of replicas that had to reply
	Have int  // the number that are reachable or, if Late, that have replied
	Late bool // enough replicas were reachable, but too few replied in time
	err  error
}

func (e *CopiesError) Error() string {
	if e.Late {
		return fmt.Sprintf("%v: %d of the %d required replicas replied in time", e.err, e.Have, e.Need)
	}
	return fmt.Sprintf("%v: %d, want %d", e.err, e.Have, e.Need)
}

// Unwrap returns [ErrTooFew] or [ErrUnknownOutcome].
func (e *CopiesError) Unwrap() error { return e.err }

// unknownOutcome wraps an error that followed a write which some replicas may have. It matches whatever
// that error matches, except [ErrTooFew] and [ErrDiskFull], which promise that nothing was written.
type unknownOutcome struct{ err error }

func (e unknownOutcome) Error() string { return fmt.Sprintf("%v: %v", ErrUnknownOutcome, e.err) }

func (e unknownOutcome) Is(target error) bool {
	return errors.Is(ErrUnknownOutcome, target) || target != ErrTooFew && !errors.Is(ErrDiskFull, target) && errors.Is(e.err, target)
}

func (e unknownOutcome) As(target any) bool { return errors.As(e.err, target) }

// errorOf is the error of a result in the form that users know.
func errorOf(res replica.Result) error {
	if s := res.Shortfall; s.Need > 0 {
		return &CopiesError{s.Need, s.Have, s.TimedOut, res.Err}
	}
	return res.Err
}
