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
//
// A move keeps the mailbox and stash of any entity. If its state moves, so do its timers, watches and
// subscriptions. Its other fields and its children belong to the instance, and Started rebuilds them.
//
// The state and what moves with it also survive the restart after a handler's error or panic, unless the
// kind has [WithSupervisor]. The state then includes what that handler has changed.
//
// If Snapshot fails, the node logs that. The entity keeps running where it is, unless its node is leaving. It then
// moves without its state, and if another host took over, clusterd.Node.Run and Err return the error, so that a
// script stops a deploy after one node.
//
// Only a leave moves the running entities of a kind that would lose its state; see the package's section
// Rebalancing. On each node, that is so once an entity of the kind lacks Mover, calls Become or fails its
// Snapshot. If a move discards states, the old node logs one warning with the kind and the count. A
// behavior that has nothing to lose can avoid both by returning nil from Snapshot, although the
// last member of a cluster may still count it.
//
// The last host of a kind discards the states when it leaves. It first waits half a second for
// another host to appear, and up to half of the time for the leave while one is joining.
//
// If another entity of the slot is slow to stop or fails its Snapshot, the state may first be restored on the same node.
// Snapshot is then called again when the slot moves.
//
// Snapshot must not block, because it delays the move of all entities in the slot. If Restore
// fails, the entity does not start, and the next attempt receives the same state.
//
// # Become
//
// A behavior from Become belongs to the instance. After a move or restart, the entity continues with its state and a
// new behavior from the constructor, and a move logs a warning with the kind and the count. Started can call Become
// again, if the state has the phase.
//
// The state is that of the constructor's behavior, which later ones can reach through a pointer. A later behavior takes
// that role over if it embeds its own [Movable] of the same type or, for other Movers, has the same type.
//
// # Timers
//
// Timers keep their due time and phase. An overdue one fires once, behind the moved messages. Failed handlers are
// not retried.
//
// A timer that Started sets replaces a carried one with an equal message, or else a marked one whose message differs
// only in numbers and times. A timer is marked if it is the only one of its type set by Started, or by a marked timer's
// handler and callbacks. Basic types and the kind's message type are never marked. After never replaces a handler's
// unmarked Every or Idle.
//
// A replaced timer that is due fires with its own message, instead of a new After, so check deadlines in the handler.
// Otherwise an unchanged duration keeps the due time, and a changed one counts from now. Stopping the carried timer
// first discards its time and message.
//
// An [actor.Timer] in a [Movable]'s State still works. A timer ends with the instance if only other fields hold it, or
// its message cannot travel (see remote.RegisterType). A handler that sets one panics, unless Started has used the
// message's type, or the message holds a Replier, function or channel. Custom Movers may use any field.
//
// # Watches
//
// Terminated is called once, also for an actor that stops during the move. The reason may then be
// actor.ErrNoActor. Watching the actor again in Started has no effect. Watches of the entity's own children end with
// the instance.
//
// # Unfinished work
//
// Before any entity moves, it handles its mailbox up to the last message that cannot travel, such as one of an
// unregistered type that it has sent to itself. Later messages of that sort become dead letters. It then waits up to
// a second for the callbacks of actor.Go and actor.AskThen, if an ask or its stash may depend on them. Meanwhile
// it handles tells up to the next ask. That ask and the messages behind it move, unless the reply to an AskThen
// arrives behind a tell among them. A reply never overtakes a tell, so the entity then handles the messages up to
// that one too.
type Mover interface {
	Snapshot() (proto.Message, error)
	Restore(proto.Message) error
}

var _ router.Mover = Mover(nil)
