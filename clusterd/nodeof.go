package clusterd

import (
	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// NodeOf returns the node of an actor system, or nil. A behavior uses it to reach topics,
// replicated data and tables. Without a node, as in actortest and durabletest, these report that
// they are not installed, and have no data.
//
//	func (r *reader) Started(c *actor.Context[*newspb.Item]) error {
//		return News.Subscribe(clusterd.NodeOf(c.System()), c.Self())
//	}
func NodeOf(s *actor.System) *Node {
	of, _ := s.Proto().Extensions.Get(extensionID).(extension)
	return of.node
}

// extension is how a system knows its node.
type extension struct{ node *Node }

var extensionID = extensions.NextExtensionID()

func (extension) ExtensionID() extensions.ExtensionID { return extensionID }
