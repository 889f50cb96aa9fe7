package entities

import (
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Backend stores the shards of a [Runtime] and decides which node serves each. It reports back through
// [Shard]. All methods may be called from any goroutine, and must not block.
type Backend interface {
	commitlog.Proposer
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
	// Generation is when the data was created or restored, in Unix milliseconds, or 0 if that is unknown. A restore
	// always raises a known one. It is the first part of each sharding.Term, because run numbers start over with new data.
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
	// BeginRun starts a run. Its number exceeds that of all earlier runs on any node, and state and store
	// together contain everything that they have committed.
	BeginRun(run uint64, state *shardstate.State, store Store)
	// Accepted reports that the backend has accepted another command. Unlike Advance, it wakes the
	// shard only if something waits for that.
	Accepted(Progress)
	// Advance reports how far the run's commands have come, which releases their replies.
	Advance(Progress)
	// EndRun ends the run. Commands that were never accepted are handled again by the next run.
	EndRun(last Progress)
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

// check returns an error if a change of a record cannot be stored. An exempt change is refused only if
// nothing can be written.
func (c Capacity) check(rec *shardstate.Record, ch *durablepb.Change, exempt bool) error {
	switch {
	case c.Unwritable:
		return ErrDiskFull
	case exempt:
		return nil
	case c.Critical && rec != nil && len(ch.GetState()) > (len(rec.State)+rec.EventBytes)/2:
		return ErrDiskFull // the log stores the whole new state, which would use up the space for deletions
	case rec.Grows(ch):
		return c.growthError()
	}
	return nil
}

// These types of the commit log are part of the contract with a backend.
type (
	Proposal = commitlog.Proposal
	Progress = commitlog.Progress
	Level    = commitlog.Level
)

// The levels.
const (
	Quorum = commitlog.Quorum
	Async  = commitlog.Async
	All    = commitlog.All
)
