package member

// Standing is the membership state that package membership passes to package seedjoin. The zero
// Standing means that the node is not a member.
type Standing struct {
	Identity Identity
	// View is the number of the newest decided view.
	View uint64
	// Lease reports whether the node holds a lease.
	Lease bool
	// Leaving reports whether the node is leaving or the cluster is shutting down. The node then
	// admits no new members.
	Leaving bool
	// Steward reports whether the node is a monitor node: one of the three lowest reachable Up
	// voters, which invite the seeds (rule S3).
	Steward bool
	// OtherSteward is the lowest other monitor node, or zero if there is none. It receives the join
	// requests that this node cannot accept.
	OtherSteward Node
	// Change takes a new value whenever Members or Voters changes.
	Change uint64
	// Members is a live list of all nodes with a status from Joining to Down. Nil means none.
	Members NodeList
	// Voters is a live list of the view's voters. Nil means none.
	Voters NodeList
	// Finalized is the finalized protocol version. If it is 0, seedjoin uses its Config.Versions.
	Finalized uint32
	// Protocol is the newest version that all members support. If it is 0, seedjoin uses its
	// Config.Versions.
	Protocol uint32

	// Replaced is the sorted list of voters that new processes have replaced. It is set only if
	// their absence alone keeps this leader from a quorum, and is usually nil.
	Replaced []Node
	// PartialQuorum reports whether the cluster is changing its strategy, and the voters other than
	// Replaced are a quorum under one of the two.
	PartialQuorum bool
}
