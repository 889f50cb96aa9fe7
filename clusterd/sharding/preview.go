package sharding

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/slots"
)

// Change is the change of membership that [Preview] assumes.
type Change struct {
	Join  []slots.Member // that host the kind, taken to be of the newest version; Zone is ignored
	Leave []string       // addresses
}

// Preview is a dry run: which slots of a kind would move if the members of the
// cluster changed. Where they go is decided by the same planner that decides
// when it happens, from where they are now as far as this node knows. A movement
// whose From is empty is of slots that nobody has. It is empty on a node
// without a service of this package. Any goroutine.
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
