package membership

import (
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// Standing is what the join machine needs to know of the engine.
type Standing = member.Standing

// Inspection shows what the invariants of a simulator look at. Everything in
// it is immutable.
type Inspection struct {
	Identity member.Identity
	Promised memberstate.Term      // no lower term is acknowledged
	Ballot   memberstate.Term      // under which Acked was acknowledged
	Acked    *memberstate.View     // the newest view acknowledged; nil = none
	Decided  *memberstate.View     // the newest view known decided; nil = none
	Active   *memberstate.View     // the newest view known active; nil = none
	Records  []*memberstate.Record // sorted by address, tombstones too
	Rows     []*reach.Row          // sorted by observer's address
	Removed  bool                  // this incarnation knows that it was removed

	Facts       uint64 // digest of Records and Rows
	Unreachable int    // how many members are, as this node sees it
}
