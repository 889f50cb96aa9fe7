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
	h.sys.asks.completeIf(nil, func(c *pendingAsk) bool {
		c.pinTarget(address, suffix)
		return false
	})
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
	s.asks.completeIf(gone, func(c *pendingAsk) bool { return c.removeTarget(address, isRemoved) })
	for _, asker := range s.forwarded.removeNode(address, uid) {
		s.send(asker, gone)
	}
}

// pinTarget adds the suffix "#UID" to the ask's target at address, unless it has one.
func (c *pendingAsk) pinTarget(address, suffix string) {
	switch {
	case c.to == nil:
	case c.to.Address == multiNodeAddress:
		nodes := strings.Fields(c.to.Id)
		if i := slices.Index(nodes, address); i >= 0 {
			nodes[i] += suffix
			c.to = pa.NewPID(multiNodeAddress, strings.Join(nodes, " "))
		}
	case c.to.Address == address:
		if _, _, pinned := CutUID(c.to.Id); !pinned {
			c.to = pa.NewPID(address, c.to.Id+suffix)
		}
	}
}

// removeTarget drops the ask's removed targets at address, and reports whether none is left.
func (c *pendingAsk) removeTarget(address string, isRemoved func(of uint64, pinned bool) bool) bool {
	if c.to.GetAddress() == multiNodeAddress {
		left := slices.DeleteFunc(strings.Fields(c.to.Id), func(node string) bool {
			at, of, pinned := CutUID(node)
			return at == address && isRemoved(of, pinned)
		})
		c.to = pa.NewPID(multiNodeAddress, strings.Join(left, " "))
		return len(left) == 0
	}
	if c.to == nil || c.to.Address != address {
		return false
	}
	_, of, pinned := CutUID(c.to.Id)
	return isRemoved(of, pinned)
}
