package engine

import (
	"fmt"

	"github.com/pando-go/pando/seedjoin/member"
)

// Event is one change, in local order. It is a [MemberChanged], [InfoChanged],
// [ReachabilityChanged], [LeaderChanged], [RoleLeaderChanged], [ClusterShutdown], [LeaseLost],
// [LeaseBack], [ViewActive], [IslandDetected] or [SelfRemoved]. A subscriber first gets a
// [Snapshot].
type Event interface {
	String() string
	event()
}

// MemberChanged reports a member's new status, from Joining to Removed.
type MemberChanged struct {
	Member   Member
	Previous member.Status // 0 if the member was not known before
	Cause    string        // cause of a removal, as in SelfRemoved; "" if not removed or unknown
}

// ReachabilityChanged reports that a member became unreachable or reachable.
type ReachabilityChanged struct{ Member Member }

// InfoChanged reports that a member's Info has changed.
type InfoChanged struct{ Member Member }

// LeaderChanged reports which member this node now considers the leader.
type LeaderChanged struct{ Leader string } // the leader's address; "" if there is none

// RoleLeaderChanged reports which member this node now considers the leader of a role.
type RoleLeaderChanged struct {
	Role   string
	Leader string // the leader's address; "" if no reachable member has the role
}

// ClusterShutdown reports that the whole cluster is shutting down. The node stops its work
// without a hand-off and leaves. No node takes over the work of members that stop earlier.
type ClusterShutdown struct{}

// LeaseLost reports that this node has lost contact with a quorum. Until [LeaseBack], its entities
// pause and it must not start work that has to be unique in the cluster.
type LeaseLost struct{}

// LeaseBack reports that this node has acquired or regained its lease. Renewals cause no further
// events.
type LeaseBack struct{ Lease Lease }

// ViewActive reports that a new view is active, so placement follows it. Views are reported once
// and in order, but a node may skip some. None is reported until clusterd.Config.MinMembers is met.
type ViewActive struct {
	Number    uint64
	Leader    string   // address of the view's leader
	Shutdown  bool     // the whole cluster is shutting down, so entities no longer move
	Members   []Member // the view's members, sorted by address: Up, Leaving, Exiting
	Protocol  uint32   // newest protocol version that all members support; decreases when an older node joins
	Finalized uint32   // finalized protocol version; see clusterd.Node.Finalized
}

// SelfRemoved reports that this incarnation is no longer a member. It is a node's last event.
type SelfRemoved struct{ Cause string } // such as left, overdue, unreachable, down, replaced, cluster lost

// IslandDetected reports a separate cluster of the same name, or another branch of this one. It
// repeats every few seconds while that cluster is seen.
type IslandDetected struct {
	By    string          // address of a member of the other cluster
	Other member.Identity // the other cluster
	Size  int             // number of members in the other cluster
	Own   int             // number of members in this cluster
	Plan  string          // what happens next, for the operator
}

// String returns the event as one line.
func (s Snapshot) String() string {
	return fmt.Sprintf("snapshot view=%d members=%d leader=%s converged=%t", s.View, len(s.Members), s.Leader, s.Converged)
}

// String returns the event as one line.
func (e MemberChanged) String() string {
	text := "member " + e.Member.Node.String() + " is " + e.Member.Status.String()
	if e.Previous == 0 {
		return text
	}
	return text + ", was " + e.Previous.String()
}

// String returns the event as one line.
func (e ReachabilityChanged) String() string {
	if e.Member.Reachable {
		return fmt.Sprintf("member %s is reachable", e.Member.Node)
	}
	return fmt.Sprintf("member %s is unreachable", e.Member.Node)
}

// String returns the event as one line.
func (e LeaderChanged) String() string {
	if e.Leader == "" {
		return "no leader"
	}
	return "leader is " + e.Leader
}

// String returns the event as one line.
func (e InfoChanged) String() string {
	return fmt.Sprintf("member %s has version %q, zone %q, roles %q", e.Member.Node, e.Member.Info.Version, e.Member.Info.Zone, e.Member.Info.Roles)
}

// String returns the event as one line.
func (e RoleLeaderChanged) String() string {
	if e.Leader == "" {
		return fmt.Sprintf("no leader of role %s", e.Role)
	}
	return fmt.Sprintf("leader of role %s is %s", e.Role, e.Leader)
}

// String returns the event as one line.
func (e ClusterShutdown) String() string { return "the cluster is shutting down" }

// String returns the event as one line.
func (e LeaseLost) String() string { return "lease lost" }

// String returns the event as one line.
func (e LeaseBack) String() string { return fmt.Sprintf("lease in view %d", e.Lease.View) }

// String returns the event as one line.
func (e ViewActive) String() string {
	return fmt.Sprintf("view %d of %s is active with %d members", e.Number, e.Leader, len(e.Members))
}

// String returns the event as one line.
func (e IslandDetected) String() string {
	return fmt.Sprintf("separate cluster %s branch %d with %d members, seen at %s (this cluster has %d): %s",
		e.Other.Cluster, e.Other.Branch, e.Size, e.By, e.Own, e.Plan)
}

// String returns the event as one line.
func (e SelfRemoved) String() string { return "removed: " + e.Cause }

func (Snapshot) event()            {}
func (MemberChanged) event()       {}
func (ReachabilityChanged) event() {}
func (InfoChanged) event()         {}
func (LeaderChanged) event()       {}
func (RoleLeaderChanged) event()   {}
func (ClusterShutdown) event()     {}
func (LeaseLost) event()           {}
func (LeaseBack) event()           {}
func (ViewActive) event()          {}
func (SelfRemoved) event()         {}
func (IslandDetected) event()      {}
