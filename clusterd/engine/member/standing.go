package member

// Standing is the membership state that package engine passes to package seedjoin. The zero
// Standing means that the node is not a member.
type Standing struct {
	Identity     Identity
	View         uint64   // number of the newest decided view
	Lease        bool     // it holds a lease
	Leaving      bool     // it is leaving or the cluster is shutting down, so it admits no joiner
	Steward      bool     // monitor node: one of the three lowest reachable Up voters, which invite the seeds (rule S3)
	OtherSteward Node     // other monitor node, the lowest: it gets the joiners that this node cannot accept; zero = none
	Change       uint64   // differs from before when Members or Voters do
	Members      NodeList // every address in use, Joining to Down, as it is when asked; nil = none
	Voters       NodeList // the voters of the view, likewise
	Finalized    uint32   // the version of the protocol that is finalized; 0 = seedjoin's Config.Versions has it
	Protocol     uint32   // the newest that all members speak; 0 = Config.Versions has it

	// Replaced lists, sorted, the voters that new processes have replaced, if only they keep this
	// leader from a quorum. It is usually nil.
	Replaced []Node
}
