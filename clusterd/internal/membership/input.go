package membership

import "github.com/pando-go/pando/seedjoin/member"

// Input is a *[Message] from a peer, or one of the commands
// [Bootstrap], [Expect], [Admit], [Replace], [SyncWith], [Abandon],
// [Describe], [Leave], [Drained], [Down], [Shutdown], [Finalize], [Recover], [RecoverWithout],
// [Granted], [Denied] and [SendFailed].
type Input interface{ input() }

// Bootstrap forms a cluster: this node is its only member, Up, and view 1 is decided and active.
type Bootstrap struct{ ID member.ClusterID }

// Expect names the only node whose Welcome is accepted. UID 0 matches any incarnation at the
// address. A later Expect replaces an earlier one.
type Expect struct{ From member.Node }

// Admit accepts a node as Joining and welcomes it. The same node again is
// welcomed again.
type Admit struct {
	Node member.Node
	Info member.Info // Protocol 0 = that of this build
}

// Replace requests the removal of an old incarnation, because a newer one asks for its address.
type Replace struct{ Old member.Node }

// SyncWith starts anti-entropy with a member that this node may not know, or that has newer state.
// A node that was removed during a partition learns of it this way, even if all members that it
// knew are gone.
type SyncWith struct{ Node member.Node }

// Abandon ends this incarnation because its cluster is lost: too many members are gone to decide
// another view.
type Abandon struct{}

// Describe changes this node's Info, such as its application version or the kinds that it hosts.
// Before the join it replaces [Config.Info].
type Describe struct{ Info member.Info }

// Leave starts this node's graceful leave.
type Leave struct{}

// Drained reports that this leaving node has finished its hand-off.
type Drained struct{}

// Down is an operator's request to remove the member at an address.
type Down struct{ Address string }

// Shutdown is an operator's request to stop the whole cluster. Once a view announces it, no joiner
// is admitted and no work is taken over. Each node stops its work without a hand-off, then leaves:
// see [engine.ClusterShutdown].
type Shutdown struct{}

// Finalize is an operator's request to end an upgrade. A view then finalizes the newest protocol
// version that all members speak, and older nodes can no longer join. Until then members may roll
// back to the previous release.
type Finalize struct {
	Version uint32 // if not 0, it replaces the newest version
}

// Recover is an operator's assertion that the unreachable members are gone for good, though they
// were a majority. This node and the reachable members continue under a new branch of the cluster's
// identity. Any other member that comes back belongs to a separate cluster.
type Recover struct{}

// RecoverWithout makes this node and the reachable members continue without the voters in
// [Standing.Replaced]. The new processes at their addresses must have agreed.
type RecoverWithout struct{ Replaced []member.Node }

// Granted answers a [Claim] that was carried out.
type Granted struct {
	Stamp  int64  // of the claim
	Number uint64 // grows with each change of the holder; at most 31 bits
	Note   string // what the last holder stored; of an acquisition only
}

// Denied answers a [Claim] that failed, or whose outcome is unknown.
type Denied struct {
	Stamp int64 // of the claim
	Lost  bool  // of a renewal: somebody else holds the lease now
}

// SendFailed tells that a message to a node certainly or probably did not
// arrive. It is a hint: nobody is suspected for it.
type SendFailed struct{ To member.Node }

func (*Message) input()       {}
func (Bootstrap) input()      {}
func (Expect) input()         {}
func (Admit) input()          {}
func (Replace) input()        {}
func (SyncWith) input()       {}
func (Abandon) input()        {}
func (Describe) input()       {}
func (Leave) input()          {}
func (Drained) input()        {}
func (Down) input()           {}
func (Shutdown) input()       {}
func (Finalize) input()       {}
func (Recover) input()        {}
func (RecoverWithout) input() {}
func (Granted) input()        {}
func (Denied) input()         {}
func (SendFailed) input()     {}
