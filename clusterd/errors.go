package clusterd

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/node/sentinel"
)

var (
	// ErrRemoved is returned by Err and Ready if this node was removed and does not rejoin, either
	// because Config.StopWhenRemoved is set or because its entities did not stop in time. A node is
	// removed when it is unreachable for too long, when it is downed, or when most members restart at
	// the same time. A leaving node that did not finish its hand-off in time also reports ErrRemoved.
	// To join again, restart the process.
	ErrRemoved = errors.New("clusterd: this node was removed from the cluster")
	// ErrStopped is returned by calls that need a running node after the node has stopped.
	ErrStopped = errors.New("clusterd: this node has stopped")
	// ErrInterrupted is returned by Run when a second signal interrupts the graceful leave. The other
	// members treat that as a crash.
	ErrInterrupted = errors.New("clusterd: stopped at once by a second signal")
	// ErrNotMember is returned by commands that only a member can carry out. Wait for [Node.Ready]
	// first.
	ErrNotMember = errors.New("clusterd: this node is not a member of a cluster")
)

// Conditions that several data services share. The corresponding error of each service matches these
// with [errors.Is], so code that uses more than one service needs only one check. The errors of two
// different services do not match each other.
var (
	// ErrUnknownOutcome means that a write may or may not have taken effect, and may still take effect
	// later. Retry it only if it is idempotent. It is matched by entity.ErrUnknownOutcome,
	// durable.ErrUnknownOutcome and ring.ErrUnknownOutcome.
	ErrUnknownOutcome = sentinel.ErrUnknownOutcome
	// ErrDiskFull means that an operation was refused for lack of disk space. It is matched by
	// durable.ErrDiskFull, ring.ErrDiskFull, store.ErrFull and the same refusal of a typed entity.
	// Retry after deleting data or adding space.
	ErrDiskFull = sentinel.ErrDiskFull
	// ErrMemoryFull means that a write was refused because a node has reached its memory limit. It is
	// matched by durable.ErrMemoryFull and by the same refusal of a typed entity. Retry after deleting
	// data, adding nodes or raising the limit.
	ErrMemoryFull = sentinel.ErrMemoryFull
)

// RefusedError reports why a cluster does not admit this node. Ready returns it when its context
// ends while the node is still refused; the node keeps trying.
type RefusedError struct {
	By     string // address of the node that refused
	Reason string // what is wrong, and the expected value
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("clusterd: refused by %s: %s", e.By, e.Reason)
}

// WaitingError reports what a node still waits for. Ready returns it, wrapping the context's error,
// when the context ends before the node is Up. Healthy returns it without a Cause.
type WaitingError struct {
	For   string // what the node is waiting for; "" if not known yet
	Cause error  // the context's error, or nil
}

func (e *WaitingError) Error() string {
	text := "clusterd: not up yet"
	if e.For != "" {
		text += ": " + e.For
	}
	if e.Cause != nil {
		text += ": " + e.Cause.Error()
	}
	return text
}

// Unwrap returns the context's error.
func (e *WaitingError) Unwrap() error { return e.Cause }
