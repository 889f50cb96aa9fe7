package actor

import (
	"context"
	"errors"
	"fmt"
)

// These errors say why a delivery, an ask or a spawn failed. Use errors.Is on the errors of Ask,
// Send and Spawn, and on DeadLetter.Reason.
var (
	// ErrNoActor: no actor has this id at this address.
	ErrNoActor = errors.New("actor: no such actor")
	// ErrStopped: the actor stopped before it took the message, or the system is closed.
	ErrStopped = errors.New("actor: stopped")
	// ErrClosed: the system was closed before an ask began, so nothing was sent. Matches ErrStopped.
	ErrClosed = fmt.Errorf("%w: the system is closed", ErrStopped)
	// ErrMailboxFull: a bounded mailbox or lane had no room.
	ErrMailboxFull = errors.New("actor: mailbox full")
	// ErrNodeRemoved: the node of the actor was removed from the cluster.
	ErrNodeRemoved = errors.New("actor: node was removed from the cluster")
	// ErrTimeout: no answer came in time.
	ErrTimeout = errors.New("actor: no answer in time")
	// ErrMessageType: the actor does not accept messages of this type.
	ErrMessageType = errors.New("actor: message of a type that the actor does not accept")
	// ErrNoAsker: no ask is waiting for this answer.
	ErrNoAsker = errors.New("actor: nobody waits for this answer")
	// ErrNotPortable: the message cannot be sent to another node.
	ErrNotPortable = errors.New("actor: message cannot be sent to another node")
	// ErrAnswerLost: the actor handled the message, but its answer cannot be delivered. The error
	// also matches the reason.
	ErrAnswerLost = errors.New("actor: handled, but the answer cannot be delivered")
	// ErrNameTaken: an actor or a kind of this name exists.
	ErrNameTaken = errors.New("actor: name is taken")
	// ErrBadName: the name of an actor or a kind is invalid.
	ErrBadName = errors.New("actor: bad name")
	// ErrBadRef: the text is not a valid Ref of this cluster.
	ErrBadRef = errors.New("actor: bad ref")
	// ErrUnknownKind: the kind was not registered on the node that should start it.
	ErrUnknownKind = errors.New("actor: kind is not registered")
	// ErrNotExposed: the actor's node does not expose this name to other nodes.
	ErrNotExposed = errors.New("actor: not exposed to other nodes")
	// ErrStashFull: the actor's stash is at its limit.
	ErrStashFull = errors.New("actor: stash is full")
)

// A context ends an ask with errDeadline or errCancelled, a time-out with errAskTimeout.
var (
	errDeadline   = fmt.Errorf("%w (%w)", ErrTimeout, context.DeadlineExceeded)
	errAskTimeout = &reasonError{ErrTimeout.Error(), errDeadline}
	errCancelled  = fmt.Errorf("actor: ask given up: %w", context.Canceled)
)

// AskError reports why an ask got no answer. It matches exactly one of ErrNoActor, ErrStopped,
// ErrMailboxFull, ErrNodeRemoved, ErrTimeout (which also matches context.DeadlineExceeded),
// context.Canceled, ErrMessageType, ErrNotPortable, ErrUnknownKind and ErrNotExposed. It also
// matches ErrAnswerLost if only the answer was undeliverable.
type AskError struct {
	Ref string // the actor that was asked
	Err error  // why
}

// Error implements error.
func (e *AskError) Error() string { return fmt.Sprintf("ask %s: %v", e.Ref, e.Err) }

// Unwrap returns Err.
func (e *AskError) Unwrap() error { return e.Err }

// AnswerTypeError reports an answer of an unexpected type.
type AnswerTypeError struct {
	Ref  string // the actor that was asked
	Got  string // the answer's Go type
	Want string // the Go type that Ask was called with
}

// Error implements error.
func (e *AnswerTypeError) Error() string {
	return fmt.Sprintf("ask %s: the answer is a %s, want %s", e.Ref, e.Got, e.Want)
}

// Failure is Ask's error when the behavior returned an error, panicked, or called Context.Fail. It
// also reaches askers on other nodes.
type Failure struct {
	Code string // for programs; empty unless the behavior chose one, "panic" after a panic
	Text string // for humans
}

// Error returns Text.
func (e *Failure) Error() string { return e.Text }

// SpawnError reports that an actor's constructor failed.
type SpawnError struct {
	Name string // of the actor
	Err  error  // the constructor's failure
}

// Error implements error.
func (e *SpawnError) Error() string { return fmt.Sprintf("spawn %q: %v", e.Name, e.Err) }

// Unwrap returns Err.
func (e *SpawnError) Unwrap() error { return e.Err }
