package sharding

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Mover is an optional interface for behaviors whose state should survive a planned hand-off. Other
// entities start with empty state on the new node. Embed [Movable] to implement it for a plain struct.
//
// Snapshot is called on the entity's goroutine after its last message and before Stopped, and returns nil
// if there is no state to move. Restore is called on the new node before Started and the first message.
// Snapshot is not called on a behavior that was installed with Become.
//
// The state also survives the restart after a handler's error or panic, unless the kind has
// [WithSupervisor]. It then includes what that handler has changed.
//
// If Snapshot fails, the entity moves without its state, and the node logs that. If the node was leaving and
// another host took over, clusterd.Node.Run and Err also return the error, so that a script stops a deploy
// after one node.
//
// By default, load moves only the entities of kinds that keep their state. On each node, a kind
// stops counting as one when any of its entities lacks Mover, calls Become or fails its Snapshot. If
// a join or leave discards states, the old node logs one warning with the kind and the count. A
// behavior that has nothing to lose can avoid both by returning nil from Snapshot, although the
// last member of a cluster may still count it.
//
// The last host of a kind discards the states when it leaves. It first waits half a second for
// another host to appear, and up to half of the time for the leave while one is joining.
//
// If another entity of the slot is slow to stop, the state may first be restored on the same node.
// Snapshot is then called again when the slot moves.
//
// Snapshot must not block, because it delays the move of all entities in the slot. If Restore
// fails, the entity does not start, and the next attempt receives the same state.
type Mover interface {
	Snapshot() (proto.Message, error)
	Restore(proto.Message) error
}

var _ router.Mover = Mover(nil)
