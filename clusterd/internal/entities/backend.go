package entities

import (
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Backend stores the shards of a [Runtime] and decides which node serves each. It reports back through
// [Shard]. All methods may be called from any goroutine, and must not block.
type Backend interface {
	// Propose starts to commit a command. The commands of a run must take effect in order. If one
	// cannot be committed, the backend ends the run.
	Propose(Proposal)
	// MayServe reports whether this node holds the shard's lease at this moment.
	MayServe(shard int) bool
	// State returns the shard's committed state, or nil if this node does not have it.
	State(shard int) *shardstate.State
	// Capacity reports which writes a shard that this node serves can still store.
	Capacity(shard int) Capacity
	// FreeSpace returns the free bytes of the local disk, if they are known.
	FreeSpace() (bytes int64, known bool)
	// Reachable reports whether some member is known to serve the shard.
	Reachable(shard int) bool
	// Protocol returns the newest protocol version whose records may be stored.
	Protocol() uint32
	// Generation is higher for data that was created or restored later. It is the first part of
	// each sharding.Term, because run numbers start over with new data.
	Generation() uint64
	// Upgrading reports whether the nodes run different versions of the program.
	Upgrading() bool
	// Waiting explains why the backend has not started yet, or returns "".
	Waiting() string
}

// Shard is the backend's handle for one shard of the runtime. A run is one unbroken period in which
// this node serves the shard. The backend calls these methods from one goroutine at a time. They do
// not block.
type Shard interface {
	router.Home
	// BeginRun starts a run. Its number exceeds that of all earlier runs on any node, and state
	// contains everything that they have committed.
	BeginRun(run uint64, state *shardstate.State)
	// Accepted reports that the backend has accepted another command. Unlike Advance, it wakes the
	// shard only if something waits for that.
	Accepted(Progress)
	// Advance reports how far the run's commands have come, which releases their replies.
	Advance(Progress)
	// EndRun ends the run. Commands that were never accepted are handled again by the next run.
	EndRun(last Progress)
}

// Proposal is a command that the runtime wants committed.
type Proposal struct {
	Shard   int
	Level   Level
	Command *durablepb.Command
	Data    []byte // the encoded command; nil for a [Store]
	Size    int    // its length, estimated for a Store
}

// Progress holds the sequence number of the newest command of a run that has reached each stage.
type Progress struct {
	Accepted uint64 // it may commit from now on, even if the run ends
	Applied  uint64 // it is part of the shard's committed state
	Quorum   uint64 // it is acknowledged at Quorum, which also proves that the lease held
	All      uint64 // it is acknowledged at All
}

// Capacity describes the storage that a majority of a shard's replicas has left.
type Capacity struct {
	Full       bool // the state must not grow
	Critical   bool // half of the reserve for deletions is used as well
	Unwritable bool // even deletions fail

	// MemoryFull means that the state must not grow, because at least one replica is at its memory limit.
	MemoryFull bool
}

// growthError returns the reason why the state must not grow, or nil.
func (c Capacity) growthError() error {
	switch {
	case c.Full:
		return ErrDiskFull
	case c.MemoryFull:
		return ErrMemoryFull
	}
	return nil
}

// Limits of the runtime that a backend must be able to accept.
const (
	MaxInflight      = 2048    // commands of one shard that are not applied yet
	MaxInflightBytes = 4 << 20 // their bytes; the last command may exceed the limit
	MaxCommand       = 3 << 20 // bytes of one command
)
