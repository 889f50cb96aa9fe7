package tables

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
)

// TableStats is the size of one map, set or counter. It is an element of the admin service's response to GET /tables.
type TableStats struct {
	Type  string `json:"type"` // map, merged, set or counter
	Name  string `json:"name"`
	Keys  int    `json:"keys"`
	Bytes int    `json:"bytes"`
}

// Stats lists the tables of package replicated, largest first. It scans every key. t may be nil.
func (t *Tables) Stats() (all []TableStats) {
	if t == nil {
		return nil
	}
	var sizes map[string]gossipstore.Size
	t.Read(func(m *gossipstore.Machine) { sizes = m.Sizes() })
	for table, size := range sizes { // order: sorted below
		if sort, name, ours := strings.Cut(table, "/"); ours {
			all = append(all, TableStats{sort, name, size.Keys, size.Bytes})
		}
	}
	slices.SortFunc(all, func(a, b TableStats) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name))
	})
	return all
}
