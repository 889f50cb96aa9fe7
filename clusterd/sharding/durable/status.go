package durable

import (
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/store"
)

// Status describes a node's part in the store.
type Status struct {
	// Node is this store's id among the others, 0 on a proxy.
	Node uint64
	// Store is the id of the data as a whole: drawn at bootstrap, and the same on all its nodes for
	// ever. 0: this node knows of none yet.
	Store uint64
	// Founded means bootstrapped: the store exists and its shards have started.
	Founded bool
	// Waiting says what the store's bootstrap waits for.
	Waiting string
	// Fault is [ErrForeignStore], [ErrStoreInUse], the reason why the shards cannot start, or nil.
	Fault error
	// StoreFault is why the disk could not be written last time, nil if it could.
	StoreFault error
	// Space is the store's used and free space, zero if the store does not report it.
	Space store.Space
	// Full tells that the store has space only for deletions: see [ErrDiskFull].
	Full bool
	// WriteTime is the recent latency of a durable write to the store.
	WriteTime time.Duration
	// SlowWrites is the same if it is unusually long, else 0.
	SlowWrites time.Duration
	// Lag is how many log entries the slowest voter lacks, over all shards that this node leads.
	Lag uint64
	// Recovering is how many local replicas must still recover from other nodes, since the store is a
	// copy: see store.Copied.
	Recovering int
	// Undelivered is how many messages of [Context.Send] this node has given up since it started. Each
	// is a dead letter too.
	Undelivered int
	// DroppedAsks is how many asks this node has skipped because of Kind.DropExpiredAsks.
	DroppedAsks uint64
	// Refused is how many messages this node has refused because a shard's queue was full.
	Refused uint64
	// Failed are shards whose replica here was stopped, since its data cannot be read
	// or contradicts its group's. The other nodes can fill an empty store only if they hold a
	// majority of every shard's replicas; pandoctl status checks that.
	Failed []int
}

// StatusOf returns a node's status. Any goroutine.
func StatusOf(n *clusterd.Node) (Status, error) {
	s, err := serviceOf(n)
	if err != nil {
		return Status{}, err
	}
	s.shell.mu.Lock()
	defer s.shell.mu.Unlock()
	st := s.shell.status
	if g := s.shell.diskStats.Load(); g != nil {
		st.Space, st.Full, st.WriteTime, st.SlowWrites = g.space, g.fullness == full, g.writeLatency, g.slow
	}
	for _, k := range s.kinds { // order: sums
		st.DroppedAsks += k.shed.droppedAsks.Load()
		st.Refused += k.shed.refused.Load()
	}
	return st, nil
}

func (sh *shell) setStatus(change func(*Status)) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	change(&sh.status)
	sh.status.Node = sh.self
}
