package sharding

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/slots"
)

// Change is the change of membership that [Preview] assumes.
type Change struct {
	// Join lists new members, which are assumed to host the kind and run the newest version. Their
	// Zone is ignored.
	Join []slots.Member
	// Leave lists the addresses of the members that leave.
	Leave []string
}

// Preview returns the slots of a kind that would move after the membership change c, without moving
// anything. It runs the real planner on the placement that n currently knows, but cannot tell which
// slots stay because their entities would lose their state. A movement with an empty From
// describes slots that have no owner. The result is empty if sharding is not installed
// on n.
func Preview(n *clusterd.Node, kind string, c Change) []slots.Movement {
	return preview(wrapNode(n), kind, c)
}

func preview(n node, kind string, c Change) []slots.Movement {
	s, ok := n.Attachment(serviceName).(*service)
	if !ok {
		return nil
	}
	now := make([][]slots.Node, slots.Count)
	for slot := range now {
		if at, _ := s.tokens.Home(kind, uint16(slot)); at.Address != "" {
			now[slot] = []slots.Node{slots.Node(at.Address)}
		}
	}
	return s.tokens.View().Preview(kind, now, c.Join, c.Leave)
}
