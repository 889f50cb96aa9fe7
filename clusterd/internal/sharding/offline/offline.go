// Package offline lets tools read the shards of a stopped embedded store, whose layout is private to
// package durable.
package offline

import (
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/store"
)

// Shards is the data of one cluster.
type Shards struct {
	Count int
	// Uncertain is the number of shards that are in so few stores that writes may be missing.
	Uncertain int
	// Read returns the state that a restore would give a shard. The caller may modify it.
	Read func(shard int) (*durablepb.Shard, error)
}

// Open verifies the stores of a cluster's nodes. Importing package durable sets it, which keeps these
// types out of that package's API.
var Open func(stores []store.Store) (Shards, error)
