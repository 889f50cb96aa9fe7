package tables

import (
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/store"
)

// Union combines the stores of one cluster's members offline. The zero value is empty.
type Union struct {
	checkpoint *spreadpb.Checkpoint // of the store that has purged the most
	entries    map[gossipstore.Name]*gossipstore.Entry
	unmerged   map[gossipstore.Name]bool
}

// Add includes a store, as if its member had exchanged all entries with the others.
func (u *Union) Add(s store.Store) error {
	checkpoint, loaded, err := load(s)
	if err != nil || checkpoint == nil {
		return err
	}
	older := make(map[gossipstore.Name]*gossipstore.Entry, len(loaded))
	for _, e := range loaded {
		older[gossipstore.Name{Table: e.Table, Key: e.Key}] = e
	}
	if u.checkpoint == nil {
		u.unmerged = map[gossipstore.Name]bool{}
	}
	if u.checkpoint == nil || checkpoint.Purged >= u.checkpoint.Purged {
		u.checkpoint, u.entries, older = checkpoint, older, u.entries
	}
	for name, e := range older { // order: keys are independent
		held := u.entries[name]
		if held != nil && (held.Merged || e.Merged) && held.Value != e.Value {
			u.unmerged[name] = true
		}
		if held == nil && !e.PurgedBy(u.checkpoint.Purged) || held != nil && e.Stamp.Compare(held.Stamp) > 0 {
			u.entries[name] = e
		}
	}
	return nil
}

// Unmerged returns the number of keys whose values differ, and only the program's merge function could
// combine. The union has the newest value of each.
func (u *Union) Unmerged() int { return len(u.unmerged) }

// Store writes the union to an empty store.
func (u *Union) Store(into store.Store) error {
	b := &backlog{rows: map[string]store.Op{string(formatKey): store.Put(formatKey, []byte(format))}, checkpoint: u.checkpoint}
	for name, e := range u.entries { // order: into a map
		b.put(rowKey(name), e)
	}
	return b.writeTo(into)
}
