package router

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/actor"
)

// Reasons for refusing an entity's message. Package sharding exports them.
var (
	ErrBadID   = newRefusal("not the name of an entity", actor.ErrNoActor)
	ErrNobody  = newRefusal("no member hosts the kind", actor.ErrNoActor)
	ErrNoHome  = newRefusal("the entity has no home yet", actor.ErrTimeout)
	ErrFull    = newRefusal("too many messages are waiting", actor.ErrMailboxFull)
	ErrStopped = newRefusal("the home has stopped", actor.ErrStopped)

	ErrNotStarted = newRefusal("the entity cannot start", actor.ErrStopped)
)

// These add a cause. They begin with the text of the error that they wrap, by which callers match it.
var (
	errInvalidName = fmt.Errorf("%w: want a valid kind, and an ID of 1 to 512 bytes of UTF-8", ErrBadID)
	errNotJoined   = fmt.Errorf("%w: this node has not joined a cluster; its log says why", ErrNobody)
)

// ErrNotInstalled is for calls on a node without a service.
var ErrNotInstalled error = &refusal{errors.New("sharding: not installed on this node: add sharding.Host or Proxy to Services"), "not installed"}

// refusal is a package's error for a refused message. Refusals with the same reason match each
// other, and each also matches the error that it wraps.
type refusal struct {
	error
	reason string
}

func newRefusal(reason string, match error) error {
	return &refusal{fmt.Errorf("sharding: %s: %w", reason, match), reason}
}

// WithReason wraps err so that it and reason, one of the errors above, match each other.
func WithReason(reason, err error) error { return &refusal{err, reason.(*refusal).reason} }

// Unwrap returns the package's own error.
func (r *refusal) Unwrap() error { return r.error }

// Is reports whether the reason is the same.
func (r *refusal) Is(target error) bool {
	t, ok := target.(*refusal)
	return ok && t.reason == r.reason
}
