package router

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/actor"
)

// Why a message for an entity has no receiver, in the words of package sharding.
var (
	ErrBadID   = refused("not the name of an entity", actor.ErrNoActor)
	ErrNobody  = refused("no member hosts the kind", actor.ErrNoActor)
	ErrNoHome  = refused("the entity has no home yet", actor.ErrTimeout)
	ErrFull    = refused("too many messages wait for a home", actor.ErrMailboxFull)
	ErrStopped = refused("the home has stopped", actor.ErrStopped)

	ErrNotStarted = refused("the entity cannot start", actor.ErrStopped)
)

// ErrNotInstalled is for calls on a node without a service.
var ErrNotInstalled error = &refusal{errors.New("sharding: not installed on this node: add sharding.Host or Proxy to Services"), "not installed"}

// refusal is a reason in the words of a package. Those with the same reason match each
// other; what else each matches is its own affair.
type refusal struct {
	error
	reason string
}

func refused(reason string, match error) error {
	return &refusal{fmt.Errorf("sharding: %s: %w", reason, match), reason}
}

// InWords returns err, which also matches one of the reasons above, and is matched by it.
func InWords(reason, err error) error { return &refusal{err, reason.(*refusal).reason} }

// Unwrap returns the words.
func (r *refusal) Unwrap() error { return r.error }

// Is tells whether the reason is the same.
func (r *refusal) Is(target error) bool {
	t, ok := target.(*refusal)
	return ok && t.reason == r.reason
}
