package router

import (
	"reflect"

	"github.com/pando-go/pando/actor"
)

// A behavior from Become ends with the instance. The entity's state does not: a move or restart gives it to a new
// behavior from the kind's constructor.

// Package actor finds this method by type assertion.
func _[M any]() {
	var _ interface{ ReplaceWrapped(actor.Behavior[M]) } = (*behavior[M])(nil)
}

// ReplaceWrapped is called by Context.Become, so that the wrapper stays in place.
func (b *behavior[M]) ReplaceWrapped(next actor.Behavior[M]) {
	if b.entity.queue.saver != nil {
		panic(errBecomeIsLost)
	}
	k := b.entity.queue.slot.host
	if b.first == nil {
		b.first = b.user
		k.noteBecome(b.first)
	}
	if b.user = next; k.takesOverState(next, b.owner) && k.Prepare(next) == nil {
		b.owner = next
	}
}

// takesOverState reports whether next has its own state of the type that owner has. The program has then copied the
// state, and that of owner is stale.
func (k *kind) takesOverState(next, owner any) bool {
	if state := k.StateOf(owner); state != nil {
		other := k.StateOf(next)
		return other != state && reflect.TypeOf(other) == reflect.TypeOf(state)
	}
	return reflect.TypeOf(next) == reflect.TypeOf(owner)
}

// hasFirstBehavior reports whether the behavior is the one that the kind made.
func (b *behavior[M]) hasFirstBehavior() bool {
	return b.first == nil || reflect.ValueOf(b.user).Comparable() && b.user == b.first
}

// userBehaviors is a [behavior] of any message type.
type userBehaviors interface {
	// behaviors returns the behavior that receives the messages, and the one that has the state.
	behaviors() (current, owner any)
}

func (b *behavior[M]) behaviors() (current, owner any) { return b.user, b.owner }

// runningBehaviors returns nil unless the entity has started and has not stopped. It runs on the entity's goroutine.
func (e *entity) runningBehaviors() (current, owner any) {
	if !e.started || e.stopping || e.queue.behavior == nil {
		return nil, nil
	}
	return e.queue.behavior.behaviors()
}
