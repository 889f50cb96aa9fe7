package actor

import (
	"errors"
	"reflect"

	pa "github.com/asynkron/protoactor-go/actor"
)

// entityMailbox is the mailbox of an in-memory entity. It also serves the entity's descendants.
type entityMailbox interface {
	// EntityName and LogAttrs name the entity, whose actor has only a generated name.
	EntityName() (kind, id string)
	LogAttrs() []any

	// PostBehindTells queues a message behind the tells that a node has sent, which can be delayed on their way
	// to the mailbox. node is "" for this one.
	PostBehindTells(msg any, node string)
	// Postpone reports whether the mailbox is paused. If so, it has queued msg ahead of all its messages.
	Postpone(msg any) bool
	// AddAdapter records an adapter, whose subscriptions can pass to its successor.
	AddAdapter(pid *pa.PID, accepts reflect.Type)
	// CountWork counts the running calls of [Go].
	CountWork(delta int32)
	// MayBeReplaced reports whether another node may be running the entity.
	MayBeReplaced() bool

	// StopIsPlanned reports whether the entity is moving or being passivated, and still has its lease. The mailbox
	// then keeps the entity's own messages for its successor, so the entity stops at once, and only its children drain.
	StopIsPlanned() bool
	// StopIsOverdue reports whether a leave needs its remaining time to move the entity's state.
	StopIsOverdue() bool
	// ReportUnfinishedChildren is called if a planned stop has cost a descendant some of its queued work.
	ReportUnfinishedChildren()
}

// entity returns nil unless the actor is an entity. c may be nil.
func (c *core) entity() entityMailbox {
	if c == nil || c.hasDefaultMailbox() {
		return nil
	}
	e, _ := c.custom.Mailbox.(entityMailbox)
	return e
}

// enclosingEntity returns the mailbox of the entity that this actor is or descends from, or nil.
func (c *core) enclosingEntity() entityMailbox {
	for ; c != nil; c = c.sys.coreOf(c.parent) {
		if e := c.entity(); e != nil {
			return e
		}
		if c.parent == c.sys.guardian.self {
			break
		}
	}
	return nil
}

// stopCause returns the cause for [Stopper]. failure is nil for a requested stop.
func (c *core) stopCause(failure error) error {
	switch entity := c.enclosingEntity(); {
	case entity == nil || !entity.MayBeReplaced():
		return failure
	case failure == nil:
		return ErrLeaseLost
	}
	return errors.Join(failure, ErrLeaseLost)
}
