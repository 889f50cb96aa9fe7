package replicated

import (
	"cmp"
	"slices"
	"strings"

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

// TableStats is the size of one map, set or counter.
type TableStats struct {
	Type  string `json:"type"` // map, merged, set or counter
	Name  string `json:"name"`
	Keys  int    `json:"keys"`
	Bytes int    `json:"bytes"`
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

// TablesOf lists all tables, largest first. It scans every key. The only possible error is
// [ErrNotInstalled].
func TablesOf(n *clusterd.Node) ([]TableStats, error) {
	t := tables.Of(n)
	if t == nil {
		return nil, ErrNotInstalled
	}
	var sizes map[string]gossipstore.Size
	t.Read(func(m *gossipstore.Machine) { sizes = m.Sizes() })
	var all []TableStats
	for table, size := range sizes { // order: sorted below
		if sort, name, ours := strings.Cut(table, "/"); ours {
			all = append(all, TableStats{sort, name, size.Keys, size.Bytes})
		}
	}
	slices.SortFunc(all, func(a, b TableStats) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name))
	})
	return all, nil
}
