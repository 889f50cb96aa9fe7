package replicated

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// Stats is the size of a node's data for this package and pubsub, tombstones included.
type Stats struct {
	Keys, Bytes int
	// StoreFault is the error that prevents writes to the store of [StoredIn], or "" if there is
	// none. While it is set, changes are kept only in memory.
	StoreFault string
}

// StatsOf returns the statistics of n, or [ErrNotInstalled].
func StatsOf(n *clusterd.Node) (Stats, error) {
	t := tables.Of(n)
	if t == nil {
		return Stats{}, ErrNotInstalled
	}
	var total gossipstore.Size
	t.Read(func(m *gossipstore.Machine) { total = m.TotalSize() })
	return Stats{total.Keys, total.Bytes, t.StoreFault()}, nil
}
