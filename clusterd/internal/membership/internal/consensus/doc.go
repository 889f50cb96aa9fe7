// Package consensus decides the views of a cluster, one after the other, as Paxos decides
// the entries of a log. Each node has all three roles:
//
//	proposer.go    the leader reads what the voters have acknowledged, then proposes the next view
//	voter.go       a voter (Paxos: acceptor) promises a term and acknowledges proposals
//	learner.go     everybody learns that a view is decided
//
// A quorum of the voters of one view decides the next. Two things are added to Paxos. A decided
// view is active, and placement follows it, only when all its members know it (activation.go) and
// no lease of a member that it removes can hold any more (fencingdelay.go). And messages to all
// travel down a tree, their answers up (broadcast.go).
//
//	again := c.Drive()               // whenever something has changed, and at c.Due()
//	again, err := c.Receive(from, m) // a message came; again = call Drive
//
// Who leads, and what the next view says, is asked of the [Node]. Rules V1 to V5 are those
// of clusterd/internal/membership/protocol.md. The tests here check the proposer and the voter in isolation;
// those of package membership and the simulator run whole clusters.
//
// A Consensus is owned by one goroutine. It has no clock and no network of its own.
package consensus
