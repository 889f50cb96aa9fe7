package engine

import (
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/seedjoin/member"
)

// Snapshot is everything a node knows of its cluster at one moment.
// It is immutable.
type Snapshot struct {
	Identity  member.Identity // zero until joined
	Self      member.Node
	Leader    string   // address; "" while unknown
	Converged bool     // the newest view known here is active
	View      uint64   // number of the newest active view; 0 = none
	Open      bool     // the cluster has reached its minimum size, so placement may start
	Lease     Lease    // this node's lease for running entities when the snapshot was taken
	Shutdown  bool     // the whole cluster is shutting down: entities no longer fail over
	Finalized uint32   // the version of the protocol that is finalized; 0 until joined
	Members   []Member // sorted by address; removed members are not listed

	// BrokenLinks lists, sorted, the pairs of reachable members of which one does not hear the
	// other. If a link stays broken for Timing.Mend, one of the two is removed.
	BrokenLinks []downing.Link

	// RoleLeaders lists, sorted by role, the leader of each role that a
	// reachable Up or Leaving member has.
	RoleLeaders []RoleLeader
}

// RoleLeader is the lowest address among the reachable Up or Leaving members
// with one role, chosen as the leader is among all.
type RoleLeader struct {
	Role   string
	Leader string // address
}

// Member is one row of a [Snapshot].
type Member struct {
	member.Node
	Status    member.Status // as in the newest active view; Joining or WeaklyUp before
	Reachable bool          // in this node's view
	UpNumber  uint64        // 0 until Up; lower is older
	Info      member.Info   // the newest metadata that this node knows
}
