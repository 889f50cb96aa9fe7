package member

// Standing is where a process stands in its cluster: what package engine knows and
// package seedjoin needs. The zero Standing: not a member.
type Standing struct {
	Identity     Identity
	View         uint64 // number of the newest decided view
	Lease        bool   // may act
	Leaving      bool   // on its way out: lets nobody in
	Steward      bool   // a monitor node: one of the three lowest reachable Up addresses, which invite the seeds (rule S3)
	OtherSteward Node   // the lowest monitor node but this one: a joiner that this node cannot accept is sent there; zero = none
	Change       uint64 // differs from before when Members or Voters do
	Members      Roll   // every address in use, Joining to Down, as it is when asked; nil = none
	Voters       Roll   // those of the view, likewise
	Finalized    uint32 // the version of the protocol that is finalized; 0 = seedjoin's Config.Versions has it
	Protocol     uint32 // the newest that all members speak; 0 = Config.Versions has it

	// Replaced are voters whose places new processes have taken, sorted. They alone keep
	// this node, and those that it leads, from a quorum. Mostly nil.
	Replaced []Node
}
