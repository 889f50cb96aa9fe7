package member

import "errors"

// Record holds the gossiped state of the incarnation with the highest UID at an address. A record
// with Removed set is a tombstone. It carries only the node, the number of the view that removed it
// and the cause.
type Record struct {
	Node
	// Accepted is one more than the number of the decided view when the joiner was accepted. If two
	// members accepted it, the higher number wins.
	Accepted uint64

	// Own is the part that the member itself writes.
	Own Own

	// Weakly tells that a joiner was ready to become Up while no view could be decided: its status
	// is WeaklyUp. It is never taken back.
	Weakly bool

	// Wanted is why the member is marked for removal; 0 = it is not. In a tombstone it is the cause
	// of the removal.
	Wanted Cause
	// Removed is the number of the decided view that removed the member;
	// 0 = it lives.
	Removed uint64

	hashed *Record // the record that hash and size were computed for, so that a copy recomputes them; nil = none
	hash   uint64
	size   int
}

// Own is the part of a record that its member alone writes. The higher
// Version replaces the lower.
type Own struct {
	Version uint64 // grows with each change; 0 = written by whoever accepted the member
	Present bool   // the member has been welcomed and knows the cluster
	Leaving bool   // it wants to leave
	Drained bool   // it has finished its hand-off
	Halt    bool   // it asks the whole cluster to shut down
	Info    Info   // its metadata
}

// Validate reports the first fault of a record from outside.
func (r *Record) Validate() error {
	if r == nil {
		return errors.New("member: no record")
	}
	if err := r.Node.Validate(); err != nil {
		return err
	}
	return r.Own.Info.Validate()
}
