package entity

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Operation is a [Method], [Command], [Query] or [Event] of a kind whose state is an S.
type Operation[S any] interface{ of(*S) operation }

// operation is the part of an Operation that does not depend on its types.
type operation struct {
	decl    *methodDecl // nil for an undeclared value
	isEvent bool
}

func (d deferred[Req, Res, S]) of(*S) operation { return operation{decl: d.decl} }
func (q Query[Req, Res, S]) of(*S) operation    { return operation{decl: q.decl} }

func (e Event[E, S]) of(*S) operation {
	if e.decl == nil {
		return operation{}
	}
	return operation{&e.decl.methodDecl, true}
}

// Allow returns a handler, for [Host], that admits callers to some operations of the kind if guard returns
// nil. The guard finds the caller with [IdentityOf], and denies access with an error of [NewError], which
// the caller gets as a rejection. It also runs for anonymous callers. An operation has at most one guard.
//
// Once a kind has any guard, its unlisted methods accept only timers and sends, and its unlisted events
// are hidden. Timers, sends, projections, [Kind.List], [Kind.Delete], [Kind.Purge] and [Kind.EraseHistory]
// pass no guard.
//
// A call passes these steps in order. An automatic retry of a call that has taken effect gets its outcome,
// even if that call revoked the caller's access. Then the guard runs, on the same state as the handler.
// Then a known idempotency [Key] returns its stored outcome, or else the handler runs. A denial therefore
// stores no key, and says nothing about an earlier call with that key.
//
// A reader of a history gets the events whose guards admit it now, or the first guard's denial if none
// does.
//
// A guard also covers the aliases of its operations, and an Allow without operations admits nobody. An
// undeclared error or a panic fails the call with [ErrPermanent]. The guard gets its own copy of the state,
// so its changes have no effect. Guards are not stored: a node whose program lacks one does not apply
// it, and a node that lacks the whole kind refuses its History.
func (k *Kind[S]) Allow(guard func(*View[S]) error, ops ...Operation[S]) Handler {
	listed := make([]operation, len(ops))
	for i, op := range ops {
		if op != nil {
			listed[i] = op.of(nil)
		}
	}
	return guardHandler(k.decl, guardOf(k.decl, guard), guard == nil, listed)
}

//go:noinline
func guardHandler(k *kindDecl, guard typed.Guard, isNil bool, ops []operation) Handler {
	return Handler{attach: func(h *host) error {
		err := h.bindGuard(k, guard, ops)
		if isNil {
			err = errors.Join(err, errors.New("the guard is nil"))
		}
		if err != nil {
			return fmt.Errorf("kind %s: Allow: %w", k.name, err)
		}
		return nil
	}}
}

//go:noinline
func guardOf[S any](k *kindDecl, guard func(*View[S]) error) typed.Guard {
	return func(t *typed.Turn) *durablepb.Outcome {
		return runView(k, t, func(_ *typed.Turn, v *View[S]) *durablepb.Outcome {
			if err := guard(v); err != nil {
				return failureOf(err)
			}
			return nil
		})
	}
}

// bindGuard adds a guard to a kind whose methods are bound.
func (h *host) bindGuard(d *kindDecl, guard typed.Guard, ops []operation) error {
	k, err := h.kind(d)
	if err != nil {
		return err
	}
	k.Guarded, k.Methods[typed.EventsQuery].SeesIdentity = true, true
	var events []string
	for _, op := range ops {
		switch {
		case op.decl == nil:
			err = errors.Join(err, errors.New("an operation is not declared"))
		case op.decl.kind != d:
			err = errors.Join(err, fmt.Errorf("%v belongs to another kind", op.decl))
		case op.hasGuard(k):
			err = errors.Join(err, fmt.Errorf("%v is listed twice: combine its guards in one function", op.decl))
		case op.isEvent:
			events = append(append(events, op.decl.name), op.decl.aliases...)
		default:
			if m := k.Methods[op.decl.name]; m != nil { // checkKind reports a missing handler
				m.Guard, m.SeesIdentity = guard, true
			}
		}
	}
	if len(events) > 0 {
		k.EventGuards = append(k.EventGuards, typed.EventGuard{Guard: guard, Events: events})
	}
	return err
}

func (op operation) hasGuard(k *typed.Kind) bool {
	if op.isEvent {
		return k.HasEventGuard(op.decl.name)
	}
	m := k.Methods[op.decl.name]
	return m != nil && m.Guard != nil
}
