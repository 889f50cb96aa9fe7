package actor

import (
	"fmt"
	"slices"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
)

// An ask to a ref without a UID goes to whichever incarnation is at the address. A node can restart
// before its old incarnation is removed, so the transport reports the two events separately.

// IncarnationEnded records that no further message reaches incarnation uid of the node at address. The
// pending asks to that address that name no incarnation are attributed to it; later ones go to its
// successor. It is safe for concurrent use, and runs no user code.
func (h ServiceHandle) IncarnationEnded(address string, uid uint64) {
	suffix := NodePID(address, uid).Id
	h.sys.updateTargets(func(t *askTarget) { t.pin(address, suffix) })
}

// updateTargets calls update for the target of each pending and forwarded ask.
func (s *System) updateTargets(update func(*askTarget)) {
	s.asks.completeIf(nil, func(c *pendingAsk) bool { update(&c.askTarget); return false })
	s.forwarded.removeIf(func(t *askTarget) bool { update(t); return false })
}

// IncarnationRemoved fails the pending asks to incarnation uid of the node at address, and to earlier
// ones, with ErrNodeRemoved. Asks that name no incarnation fail only if [ServiceHandle.IncarnationEnded] has
// attributed them to one of these. It is safe for concurrent use.
func (h ServiceHandle) IncarnationRemoved(address string, uid uint64) {
	h.sys.failAsks(address, uid, func(of uint64, pinned bool) bool { return pinned && of <= uid })
}

// NodeRemoved fails the pending asks to the node at address with ErrNodeRemoved. Asks to a ref that
// names another incarnation keep waiting. If a successor may already run at the address, use
// [ServiceHandle.IncarnationRemoved].
func (h ServiceHandle) NodeRemoved(address string, uid uint64) {
	h.sys.failAsks(address, uid, func(of uint64, pinned bool) bool { return !pinned || of == uid })
}

// failAsks fails the asks whose targets are all removed. isRemoved selects among those at address.
func (s *System) failAsks(address string, uid uint64, isRemoved func(of uint64, pinned bool) bool) {
	gone := refusal(withText(ErrNodeRemoved, fmt.Sprintf("%v: %s#%s", ErrNodeRemoved, address, formatUID(uid))))
	node := NodePID(address, uid)
	isLost := func(t *askTarget) bool { return t.remove(address, isRemoved) || s.isHome(node, t.entity) }
	s.asks.completeIf(gone, func(c *pendingAsk) bool { return isLost(&c.askTarget) })
	for _, asker := range s.forwarded.removeIf(isLost) {
		s.send(asker, gone)
	}
}

// askTarget is where an ask is, as far as this node knows.
type askTarget struct {
	to *pa.PID // the receiver or its node; nil if that is in this system, or has left
	// entity is the receiver, if the ask was sent to the node of an entity. The ask follows the entity's moves
	// without a notice, so it is also lost with the entity's present home.
	entity *pa.PID
}

func (t *askTarget) moveTo(to *pa.PID) {
	if !strings.HasPrefix(to.GetId(), "#") { // it is no NodePID
		t.entity = nil
	} else if t.to.GetAddress() == EntityAddress {
		t.entity = t.to
	}
	t.to = to
}

// entityLocator is the process behind the refs of entities on a member.
type entityLocator interface {
	// IsHome reports whether a [NodePID] is the entity's home, or was until its removal. It takes no lock.
	IsHome(node, entity *pa.PID) bool
}

// isHome is false if entity is nil.
func (s *System) isHome(node, entity *pa.PID) bool {
	if entity == nil {
		return false
	}
	p, _ := s.proto.ProcessRegistry.Get(entity)
	l, ok := p.(entityLocator)
	return ok && l.IsHome(node, entity)
}

// pin adds the suffix "#UID" to the ask's target at address, unless it has one.
func (t *askTarget) pin(address, suffix string) {
	switch {
	case t.to == nil:
	case t.to.Address == multiNodeAddress:
		nodes := strings.Fields(t.to.Id)
		if i := slices.Index(nodes, address); i >= 0 {
			nodes[i] += suffix
			t.to = pa.NewPID(multiNodeAddress, strings.Join(nodes, " "))
		}
	case t.to.Address == address:
		if _, _, pinned := CutUID(t.to.Id); !pinned {
			t.to = pa.NewPID(address, t.to.Id+suffix)
		}
	}
}

// remove drops the ask's removed targets at address, and reports whether none is left.
func (t *askTarget) remove(address string, isRemoved func(of uint64, pinned bool) bool) bool {
	if t.to.GetAddress() == multiNodeAddress {
		left := slices.DeleteFunc(strings.Fields(t.to.Id), func(node string) bool {
			at, of, pinned := CutUID(node)
			return at == address && isRemoved(of, pinned)
		})
		t.to = pa.NewPID(multiNodeAddress, strings.Join(left, " "))
		return len(left) == 0
	}
	if t.to == nil || t.to.Address != address {
		return false
	}
	_, of, pinned := CutUID(t.to.Id)
	return isRemoved(of, pinned)
}
