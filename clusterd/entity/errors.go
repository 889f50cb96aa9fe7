package entity

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/node/sentinel"
)

// The classes of errors. Test for them with errors.Is.
var (
	// ErrRejected means that the handler or a guard returned an error of [NewError], which the error
	// matches too. Nothing was changed.
	ErrRejected = errors.New("entity: rejected")
	// ErrPermanent means that the call is invalid, or that its handler panicked or returned an undeclared
	// error. Nothing was changed, and Pando does not retry.
	ErrPermanent = errors.New("entity: failed")
	// ErrRetryable means that every attempt was refused, for example under overload. Nothing was
	// changed, and the call may be made again.
	ErrRetryable = errors.New("entity: unavailable")
	// ErrUnknownOutcome means that the call or task may have taken effect, or still may. A call can be
	// repeated safely only with the same [Key]. Any attempt without a reply can cause it, including one
	// that waited for a shard without a primary. It matches clusterd.ErrUnknownOutcome.
	ErrUnknownOutcome = sentinel.Match(sentinel.ErrUnknownOutcome, errors.New("entity: outcome unknown"))
)

// ErrBadCall means that a call's id, key, identity, cursor or request is not allowed, or that its [Key]
// was used for a different request. These usually come from the application's own clients. Such an error
// also matches [ErrPermanent].
var ErrBadCall = errors.New("entity: bad call")

// ErrKeyReused means that a call's [Key] was used for a different request. Such an error also matches
// [ErrBadCall] and [ErrPermanent].
//
// This call has changed nothing, but an earlier call with the key was handled and may have taken effect, so do
// not simply repeat it with a new key. A retry across a deployment can cause this error, if the new program
// fills a field that was added to the request, or no longer sends one.
var ErrKeyReused = errors.New("entity: idempotency key reused")

// ErrPurged means that a call's [Key] was handled before its entity was purged, which removed the result or
// rejection. The call has not run again. It also matches [ErrUnknownOutcome].
//
// Treat the call as done. Repeating it returns the same error until the key expires, and then runs it again,
// which may restore erased data. Tasks, jobs and projections are retried if they return this error.
var ErrPurged = fmt.Errorf("%w: the reply was purged", ErrUnknownOutcome)

// ErrGap means that the event of a [Cursor] is not in the entity's history: it was dropped or erased, or
// lost in a restore. Later events may be missing too, so discard what was derived from the history, and
// start again with the empty cursor. Such an error also matches [ErrPermanent].
var ErrGap = errors.New("entity: gap in the history")

// NewError declares an error with which handlers and tasks reject a request. Errors with the same name
// match each other with errors.Is, on any node or client. A handler may wrap the error to add details,
// which reach the caller as text. NewError panics unless name is 1 to 48 letters, digits, '-', '_' or '.'.
func NewError(name string) error {
	if err := checkName(name); err != nil {
		panic("entity.NewError: " + err.Error())
	}
	return declaredError(name)
}

type declaredError string

func (e declaredError) Error() string { return string(e) }

// RetryAfter returns an error that makes a [Task] or a [Job] pause for d before its next attempt, as the
// Retry-After header of an HTTP response asks. The error wraps err, has its text, and may be wrapped itself.
// It is never nil: the attempt has failed even if err is nil.
//
// The pause replaces the usual backoff once, and lasts at least 200 ms. If d is not positive, the usual
// backoff applies. RetryAfter never extends [GiveUpAfter]: if that time comes first, the task is given up
// then, without another attempt. During the pause the task can be cancelled, and keeps the permit of its
// [Task.Limit]. The pause is not stored, so a restart or a move of the entity cuts it short.
//
// An error of [NewError] still rejects the task. Turns and projections ignore d.
func RetryAfter(d time.Duration, err error) error {
	if err == nil {
		err = fmt.Errorf("retry after %v", d)
	}
	return &retryError{err, d}
}

type retryError struct {
	error
	after time.Duration
}

func (e *retryError) Unwrap() error { return e.error }

// outcomeError is the error of a call, a send or a task. It matches a declared error without wrapping
// it, so a handler that returns it does not reject its own call by accident.
type outcomeError struct {
	subject string
	outcome *durablepb.Outcome
	cause   error // the context's error, or nil
}

// errorOf returns nil for a successful outcome.
func errorOf(outcome *durablepb.Outcome, kind, method, id string, cause error) error {
	if outcome.GetStatus() == durablepb.Outcome_OK {
		return nil
	}
	return &outcomeError{fmt.Sprintf("%s.%s %.80q", typed.DeclaredName(kind), strings.TrimPrefix(method, "$"), id), outcome, cause}
}

func (e *outcomeError) class() error {
	switch e.outcome.GetStatus() {
	case durablepb.Outcome_REJECTED:
		return ErrRejected
	case durablepb.Outcome_FAILED, durablepb.Outcome_INVALID:
		return ErrPermanent
	case durablepb.Outcome_REFUSED:
		return ErrRetryable
	}
	return ErrUnknownOutcome
}

func (e *outcomeError) Error() string {
	return fmt.Sprintf("%s: %s: %s", e.subject, strings.TrimPrefix(e.class().Error(), "entity: "), e.outcome.GetText())
}

func (e *outcomeError) Is(target error) bool {
	code := e.outcome.GetCode()
	return errors.Is(e.class(), target) || errors.Is(e.cause, target) ||
		target == declaredError(code) || target == sentinel.ErrDiskFull && code == typed.DiskFullCode ||
		target == ErrBadCall && code == typed.BadCallCode || target == ErrGap && code == typed.GapCode ||
		target == ErrKeyReused && typed.IsKeyReused(e.outcome) || target == ErrPurged && typed.IsPurgedKey(e.outcome) ||
		target == sentinel.ErrMemoryFull && code == typed.MemoryFullCode
}

// failureOf classifies the error of a handler or a task.
func failureOf(err error) *durablepb.Outcome {
	declared, ok := errors.AsType[declaredError](err)
	if !ok {
		return typed.Failed(err)
	}
	outcome := typed.Errorf(durablepb.Outcome_REJECTED, "%v", err)
	outcome.Code = string(declared)
	return outcome
}

// attemptFailure is like failureOf, and includes the pause that a task has requested.
func attemptFailure(err error) *durablepb.Outcome {
	outcome := failureOf(err)
	if retry, ok := errors.AsType[*retryError](err); ok && outcome.Status == durablepb.Outcome_FAILED {
		outcome.RetryAfter = int64(retry.after)
	}
	return outcome
}

func checkName(name string) error { return typed.CheckName(name) }
