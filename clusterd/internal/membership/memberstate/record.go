package memberstate

import (
	"errors"

	"github.com/pando-go/pando/seedjoin/member"
)

// Record holds the gossiped state of the incarnation with the highest UID at an address. A record
// with Removed set is a tombstone. It carries only the node, the number of the view that removed it
// and the cause.
type Record struct {
	member.Node
	// Accepted is one more than the number of the decided view when the joiner was accepted. If two
	// members accepted it, the higher number wins.
	Accepted uint64

	// Own is the part that the member itself writes.
	Own Own

	// Weakly means that a joining node was ready to become Up while no view could be decided, so
	// its status is WeaklyUp. It is never reset.
	Weakly bool

	// Wanted is the reason why the member is marked for removal, or 0 if it is not. In a tombstone
	// it is the cause of the removal.
	Wanted member.Cause
	// Removed is the number of the decided view that removed the member, or 0 if it has not been
	// removed.
	Removed uint64

	hashed *Record // the record that hash and size were computed for, so that a copy recomputes them; nil = none
	hash   uint64
	size   int
}

// Own is the part of a record that its member alone writes. The higher
// Version replaces the lower.
type Own struct {
	Version uint64      // increases with each change; 0 if written by the node that accepted the member
	Present bool        // the member has been welcomed and knows the cluster
	Leaving bool        // it wants to leave
	Drained bool        // it has finished its hand-off
	Halt    bool        // it asks the whole cluster to shut down
	Info    member.Info // its metadata
}

// Validate returns the first error that it finds in a received record.
func (r *Record) Validate() error {
	if r == nil {
		return errors.New("member: no record")
	}
	if err := r.Node.Validate(); err != nil {
		return err
	}
	return r.Own.Info.Validate()
}
