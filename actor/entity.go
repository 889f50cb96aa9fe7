package actor

import "errors"

// entityScope is the mailbox of an in-memory entity, which also serves the entity's descendants.
type entityScope interface {
	// CountWork counts the running calls of [Go].
	CountWork(delta int32)
	// MayBeReplaced reports whether another node may be running the entity.
	MayBeReplaced() bool
}

// enclosingEntity returns the mailbox of the entity that this actor is or descends from, or nil.
func (c *core) enclosingEntity() entityScope {
	for ; c != nil; c = c.sys.coreOf(c.parent) {
		if !c.hasDefaultMailbox() {
			if entity, ok := c.custom.Mailbox.(entityScope); ok {
				return entity
			}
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
