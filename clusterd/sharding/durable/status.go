package durable

import (
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/store"
)

// Status is what a node tells of its part in the store.
type Status struct {
	// Node is this store's id among the others, 0 on a proxy.
	Node uint64
	// Store is the id of the data as a whole: drawn when it was founded, and the
	// same on all its nodes for ever. 0: this node knows of none yet.
	Store uint64
	// Founded tells that the shards are at work.
	Founded bool
	// Waiting says what a store that is not founded waits for.
	Waiting string
	// Fault is ErrForeignStore, or nil.
	Fault error
	// StoreFault is why the disk could not be written last time, nil if it could.
	StoreFault error
	// Space is the store's room, zero if it cannot tell.
	Space store.Space
	// Full tells that the store has no room but for what deletes: see [ErrDiskFull].
	Full bool
	// WriteTime is what a write to the store takes of late, until it is on the disk.
	WriteTime time.Duration
	// SlowWrites is the same if it is unusually long, else 0.
	SlowWrites time.Duration
	// Lag is how many changes the copy furthest behind lacks, of the shards whose primary
	// this node is: the most of any shard.
	Lag uint64
	// Recovering is how many replicas here have to hear from the other nodes what they
	// may lack, or to get it, since the store is a copy: see store.Copied.
	Recovering int
	// Undelivered is how many messages of [Context.Send] had an end here that nobody
	// handled, since the node started: each is a dead letter too.
	Undelivered int
	// Failed are shards whose replica here was stopped, since its data cannot be read
	// or contradicts its group's. Empty the node's store while it is down to have
	// them filled again.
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
	return st, nil
}

func (sh *shell) setStatus(change func(*Status)) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	change(&sh.status)
	sh.status.Node = sh.self
}
