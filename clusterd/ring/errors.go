package ring

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// The errors of this package, beside clusterd.ErrStopped.
var (
	// ErrTooFew: fewer copies are reachable than the level needs, too few answered a read in time,
	// or the call waited too long on an overloaded node. Nothing was written. A [CopiesError]
	// has the counts, if they are known.
	ErrTooFew = replica.ErrTooFew
	// ErrUnknownOutcome: too few copies answered in time, so the write may or may not take effect. Put
	// and Delete are safe to retry. A [CopiesError] has the counts, if they are known.
	ErrUnknownOutcome = replica.ErrUnknownOutcome
	// ErrDiskFull: fewer copies have room than the level needs. Nothing was written. Deletions still
	// work, and so do merges and changes that make a value no larger. A read fails so only if it must
	// repair a copy that has used up its reserve, which [One] never must.
	ErrDiskFull = replica.ErrDiskFull
	// ErrTooLarge: a key has 1 to 1,024 bytes, a value up to 1 MiB.
	ErrTooLarge = replica.ErrTooLarge
	// ErrMutationTooLarge: a [Mutation] writes or changes too much at once; [Apply] may accept it in
	// several parts. It matches [ErrTooLarge].
	ErrMutationTooLarge = replica.ErrMutationTooLarge
	// ErrDropped: [TableAt.Drop] has deleted the table. Any call may return it.
	ErrDropped = replica.ErrDropped
	// ErrNotInstalled: add [Host] to clusterd.Config.Services.
	ErrNotInstalled = errors.New("ring: not installed on this node: add ring.Host to Services")
	// ErrCopiedStore: the store is a copy of another one, or was moved to another disk, even right after a
	// restore. Keep it. The other nodes can fill an empty store only if every range has a quorum without
	// this node; otherwise see [Backup].
	ErrCopiedStore = errors.New("ring: the store is a copy and may lack what the original got since: keep it, and use an empty one only if pandoctl status shows that the other nodes serve all ranges without this one; " +
		"else, also for a copy of a restored folder, run pandoctl restore NEW-FOLDER COPIES... on one node, on the disk where the folder stays, and start the others empty; to move the directory of a stopped node to another disk, use pandoctl relocate, or pandoctl adopt if it has already been moved")
	// ErrRangesLost: add the copies of more nodes to the [Backup], or set its AcceptLoss.
	ErrRangesLost = errors.New("ring: some ranges are in none of the copies")
)

// CopiesError reports that too few copies answered. It matches [ErrTooFew] or [ErrUnknownOutcome].
type CopiesError struct {
	Need int  // copies that had to answer
	Have int  // copies that can be reached, or that have answered if Late
	Late bool // enough could be reached, but did not answer in time
	err  error
}

func (e *CopiesError) Error() string {
	if e.Late {
		return fmt.Sprintf("%v: of %d copies %d have answered in time", e.err, e.Need, e.Have)
	}
	return fmt.Sprintf("%v: %d, want %d", e.err, e.Have, e.Need)
}

// Unwrap returns [ErrTooFew] or [ErrUnknownOutcome].
func (e *CopiesError) Unwrap() error { return e.err }

// unknownOutcome is an error that came after a write which some copies may have. It matches all
// that the error does but [ErrTooFew] and [ErrDiskFull], which say that nothing was written.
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
