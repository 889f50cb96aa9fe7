package memberstate

import (
	"cmp"

	"github.com/pando-go/pando/seedjoin/member"
)

// Term orders leaders. No two leaders ever have the same term.
type Term struct {
	Counter uint64      // 0 if there has been no leader yet
	Leader  member.Node // the node that started the term
}

// Compare orders terms by counter, then by leader.
func (t Term) Compare(o Term) int {
	return cmp.Or(cmp.Compare(t.Counter, o.Counter), cmp.Compare(t.Leader.UID, o.Leader.UID), cmp.Compare(t.Leader.Address, o.Leader.Address))
}

// View is a decided or proposed list of members. The views of a cluster are numbered consecutively,
// and only one view is ever decided for each number.
type View struct {
	Number  uint64         // starts at 1 when the cluster forms; 0 means no view
	Term    Term           // term of the leader that created it; a later leader may propose it again unchanged
	Members []member.Entry // sorted by address: Up, Leaving, Exiting and Down

	// Removed lists, sorted by address, the tombstones of views above Floor, except at addresses
	// that a member uses now. So even a node that skipped views knows every UID that must not
	// return.
	Removed []Tombstone

	// NextUp is the upNumber that the next member to become Up will get.
	NextUp uint64
	// Floor is the low watermark: the tombstones of this view number and earlier ones are pruned.
	// An unknown record that was accepted at or before it is refused.
	Floor uint64
	// Open means that the cluster has reached its configured minimum size, so placement may start.
	// It never becomes false again.
	Open bool
	// Shutdown means that the whole cluster is shutting down.
	Shutdown bool
}

// Tombstone records the removal of a member.
type Tombstone struct {
	member.Node
	View  uint64       // number of the view that removed it
	Cause member.Cause // why it was removed
}
