package backup

import (
	"errors"

	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
)

var (
	// ErrIncomplete means that the backups may lack acknowledged writes. Add the backups of more
	// nodes, or set [Options.AcceptLoss].
	ErrIncomplete = errors.New("backup: incomplete")
	// ErrInvalid is matched by the errors for unusable arguments, such as a path that is not a
	// backup or a directory that is not empty.
	ErrInvalid = errors.New("backup: invalid argument")
	// ErrDamaged means that a file of a cluster backup is missing, truncated or corrupted.
	ErrDamaged = errors.New("backup: damaged")
	// ErrUnavailable means that a cluster backup could not begin within 30 seconds, for example because
	// a shard has no primary.
	ErrUnavailable = clusterbackup.ErrUnavailable
)

var errMergeReplicated = invalidError{errors.New("only running nodes can merge replicated data: restore each backup separately into the directory of one node")}

// invalidError makes an error match ErrInvalid without changing its text.
type invalidError struct{ error }

// Unwrap returns the cause and ErrInvalid.
func (e invalidError) Unwrap() []error { return []error{e.error, ErrInvalid} }
