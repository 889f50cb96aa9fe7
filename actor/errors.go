package actor

import (
	"context"
	"errors"
	"fmt"

	"github.com/pando-go/pando/actor/proclimit"
)

// These errors report why a delivery, an ask or a spawn failed. Use errors.Is on the errors of Ask,
// Send and Spawn, and on DeadLetter.Reason.
var (
	// ErrNoActor means that no actor with the given id exists at the address, or that no member hosts
	// the entity's kind. A retry is safe.
	ErrNoActor = errors.New("actor: no such actor")
	// ErrStopped means that the actor stopped before it received the message, or that the system is
	// closed. A retry is safe, unless the caller's system was closed during the ask: then the outcome
	// is unknown.
	ErrStopped = errors.New("actor: stopped")
	// ErrClosed means that the system was closed before the ask began, so nothing was sent. It matches
	// ErrStopped. A retry on another node is safe.
	ErrClosed = fmt.Errorf("%w: the system is closed", ErrStopped)
	// ErrMailboxFull means that a bounded mailbox, or the send queue to another node, was full. A retry
	// after a delay is safe.
	ErrMailboxFull = errors.New("actor: mailbox full")
	// ErrNodeRemoved means that the actor's node was removed from the cluster, or has restarted. The
	// message may have been handled, so retry only if it is idempotent.
	ErrNodeRemoved = errors.New("actor: node was removed from the cluster")
	// ErrRejoined means that a watch ended because this node was removed from the cluster and has
	// started a new incarnation. The watched actor may still be running; watch it again to find out.
	// It matches ErrNodeRemoved.
	ErrRejoined = withText(ErrNodeRemoved, "actor: this node was removed from the cluster and has rejoined")
	// ErrLeaseLost is the cause that [Stopper] receives when an entity, or a descendant of one, stops
	// on a node that has lost its lease or was removed from the cluster. A newer instance may already
	// be running on another node, so the actor must release its resources without saving its state.
	ErrLeaseLost = errors.New("actor: node lost its lease; the entity may be running on another node")
	// ErrTimeout means that no reply arrived before the deadline. The message may have been handled, so
	// retry only if it is idempotent.
	ErrTimeout = errors.New("actor: no answer in time")
	// ErrMessageType means that the actor does not accept messages of this type. A retry fails again.
	ErrMessageType = errors.New("actor: message of a type that the actor does not accept")
	// ErrNoAsker means that no ask is waiting for the reply, because the ask has ended or already has
	// one.
	ErrNoAsker = errors.New("actor: nobody waits for this answer")
	// ErrNotPortable means that the message cannot be sent to another node, because its type would lose
	// data or needs remote.RegisterType, or it cannot be encoded or is too large. Entities and topics refuse
	// such a type on one node too. A retry fails again.
	ErrNotPortable = errors.New("actor: message cannot be sent to another node")
	// ErrAnswerLost means that the actor handled the message, but no reply will arrive. Either the reply
	// could not be delivered, and the error also matches the cause, or a stop, restart or move
	// interrupted the handler's [Go] or [AskThen]. A retry would handle the message twice.
	ErrAnswerLost = errors.New("actor: handled, but the answer cannot be delivered")
	// ErrNameTaken means that an actor or kind with this name already exists.
	ErrNameTaken = errors.New("actor: name is taken")
	// ErrBadName means that the name of an actor or kind is invalid.
	ErrBadName = errors.New("actor: bad name")
	// ErrBadRef means that a string is not a valid ref for this cluster.
	ErrBadRef = errors.New("actor: bad ref")
	// ErrUnknownKind means that the kind is not registered on the node that should start the actor. A
	// retry fails again.
	ErrUnknownKind = errors.New("actor: kind is not registered")
	// ErrNotExposed means that the actor's node does not expose its name to other nodes. Add the name
	// to Expose in the configuration of that node.
	ErrNotExposed = errors.New("actor: not exposed to other nodes")
	// ErrStashFull means that the actor's stash has reached its limit of 1,000 messages.
	ErrStashFull = errors.New("actor: stash is full")
)

// A context ends an ask with errDeadline or errCancelled, a time-out with errAskTimeout.
var (
	errDeadline   = fmt.Errorf("%w (%w)", ErrTimeout, context.DeadlineExceeded)
	errAskTimeout = &reasonError{ErrTimeout.Error(), errDeadline}
	errCancelled  = fmt.Errorf("actor: ask given up: %w", context.Canceled)
)

// AskError reports why an ask received no reply. It matches exactly one of ErrNoActor, ErrStopped,
// ErrMailboxFull, ErrNodeRemoved, ErrTimeout (which also matches context.DeadlineExceeded),
// context.Canceled, ErrMessageType, ErrNotPortable, ErrUnknownKind and ErrNotExposed. It also
// matches ErrAnswerLost if only the reply was undeliverable. An ask whose background work was
// interrupted matches ErrAnswerLost alone; see [Go].
type AskError struct {
	Ref string // the actor that was asked
	Err error  // the cause
}

// Error implements error.
func (e *AskError) Error() string { return proclimit.Shorten(fmt.Sprintf("ask %s: %v", e.Ref, e.Err)) }

// Unwrap returns Err.
func (e *AskError) Unwrap() error { return e.Err }

// AnswerTypeError reports a reply of an unexpected type. The message was handled.
type AnswerTypeError struct {
	Ref  string // the actor that was asked
	Got  string // the Go type of the reply
	Want string // the Go type that Ask was called with
}

// Error implements error.
func (e *AnswerTypeError) Error() string {
	return fmt.Sprintf("ask %s: reply has type %s, want %s", e.Ref, e.Got, e.Want)
}

// Failure is the error that Ask returns when the behavior returned an error, panicked, or called
// [Context.Fail]. It is also delivered to callers on other nodes. Whether a retry is safe depends
// on the actor.
type Failure struct {
	// Code is a machine-readable code. It is "panic" after a panic, and otherwise empty unless the
	// behavior set one.
	Code string
	// Text is a human-readable description.
	Text string
}

// Error returns Text.
func (e *Failure) Error() string { return e.Text }

// Is matches a *Failure with the same Code, or the same Text if neither has a Code. A package variable
// thus serves as a sentinel on all nodes, also when the behavior wraps it. Other errors do not keep
// their identity.
func (e *Failure) Is(target error) bool {
	f, ok := target.(*Failure)
	return ok && e != nil && f != nil && f.Code == e.Code && (f.Code != "" || f.Text == e.Text)
}

// SpawnError reports that an actor's constructor failed.
type SpawnError struct {
	Name string // the actor's name
	Err  error  // the constructor's failure
}

// Error implements error.
func (e *SpawnError) Error() string {
	return proclimit.Shorten(fmt.Sprintf("spawn %q: %v", e.Name, e.Err))
}

// Unwrap returns Err.
func (e *SpawnError) Unwrap() error { return e.Err }
