package sharding

import "google.golang.org/protobuf/proto"

// Mover is an optional interface of an entity's behavior: its state moves with
// it in a planned hand-off. Entities without it start afresh at the new home.
//
// Snapshot is called on the entity's goroutine when it will handle no further
// message; nil means that there is nothing to move. Restore is called at the new
// home before Started and the first message. A behavior that Become put in place
// of the one that New returned is not asked, nor is one that has failed and waits
// for its restart. State of more than 16 MiB is lost.
//
// If another entity of the slot is slow to stop, the state may be restored on the same node
// first, and is taken again when the slot moves.
//
// Snapshot must not wait: it delays the move of all entities of its slot. If
// Restore fails, the entity does not start, and the next try is given the same state.
type Mover interface {
	Snapshot() (proto.Message, error)
	Restore(proto.Message) error
}
