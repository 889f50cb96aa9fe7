package membership

import (
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// Standing is what the join machine needs to know of the engine.
type Standing = member.Standing

// Inspection shows what the invariants of a simulator look at. Everything in
// it is immutable.
type Inspection struct {
	Identity member.Identity
	Promised member.Term      // no lower term is acknowledged
	Ballot   member.Term      // under which Acked was acknowledged
	Acked    *member.View     // the newest view acknowledged; nil = none
	Decided  *member.View     // the newest view known decided; nil = none
	Active   *member.View     // the newest view known active; nil = none
	Records  []*member.Record // sorted by address, tombstones too
	Rows     []*reach.Row     // sorted by observer's address
	Removed  bool             // this incarnation knows that it was removed

	Facts       uint64 // digest of Records and Rows
	Unreachable int    // how many members are, as this node sees it
}
