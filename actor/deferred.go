package actor

import (
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"
)

// The callers of an entity keep waiting when its node leaves, because their asks move with the entity. An ask
// does not move if the entity has deferred it, by taking a Replier or by forwarding it within the node. Only
// this node knows those asks, so it fails them before it is removed.

// deferredHere is the target of a deferred ask in [System.forwarded].
var deferredHere = NodePID("", 0)

// trackDeferred records that the actor leaves the ask of another system open, if the actor belongs to an entity.
func (c *core) trackDeferred(from *replyTarget) {
	if asker := from.asker; isForeignAsker(asker) && c.enclosingEntity() != nil {
		c.sys.forwarded.hasDeferred.Store(true)
		c.sys.forwarded.setTarget(asker, deferredHere)
	}
}

// forgetDeferred is called when an ask is answered, or passes to another node or entity.
func (s *System) forgetDeferred(asker *pa.PID) {
	if s.forwarded.hasDeferred.Load() && isForeignAsker(asker) {
		s.forwarded.setTarget(asker, nil)
	}
}

func isForeignAsker(pid *pa.PID) bool { return isAsker(pid) && pid.Address != askAddress }

// FailDeferredAsks fails the asks that entities have left open on this node with ErrNodeRemoved. A leaving node
// calls it when it sends its last replies.
func (h ServiceHandle) FailDeferredAsks() {
	s := h.sys
	gone := refusal(withText(ErrNodeRemoved, fmt.Sprintf("%v: %s has left before it replied", ErrNodeRemoved, s.Address())))
	for _, asker := range s.forwarded.removeIf(func(t *askTarget) bool { return t.to == deferredHere }) {
		s.send(asker, gone)
	}
}
