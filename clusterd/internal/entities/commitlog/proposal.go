package commitlog

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// Proposer is the part of a backend that a [Log] needs.
type Proposer interface {
	// Propose starts to commit a command. The commands of a run must take effect in order. If one
	// cannot be committed, the backend ends the run.
	Propose(Proposal)
}

// Proposal is a command that the runtime wants committed.
type Proposal struct {
	Shard   int
	Level   Level
	Command *durablepb.Command
	Data    []byte // the encoded command; nil without Config.Encode
	Size    int    // its length, or an estimate
}

// Progress holds the sequence number of the newest command of a run that has reached each stage.
type Progress struct {
	Accepted uint64 // it may commit from now on, even if the run ends
	Applied  uint64 // it is part of the shard's committed state
	Quorum   uint64 // it is acknowledged at Quorum, which also proves that the lease held
	All      uint64 // it is acknowledged at All
}

// Limits of the runtime that a backend must be able to accept.
const (
	MaxInflight      = 2048    // commands of one shard that are not applied yet
	MaxInflightBytes = 4 << 20 // their bytes; the last command may exceed the limit
	MaxCommand       = 3 << 20 // bytes of one command
)
