package shardstate

import (
	"slices"
	"strings"
)

// Entry is an entity in a listing.
type Entry struct {
	ID      string
	State   []byte // the encoded state, or the snapshot of an event-sourced entity
	Sourced bool   // the entity is event-sourced
}

// List returns the current entities of a kind, sorted by id.
func (st *State) List(kind string) (all []Entry) {
	st.mu.RLock()
	if t := st.kinds[kind]; t != nil {
		for _, m := range t.slots {
			for id, rec := range m { // order: sorted below
				all = append(all, Entry{id, rec.State, !IsTyped(kind) && rec.Sourced()})
			}
		}
	}
	st.mu.RUnlock() // a commit that waits for the lock delays all shards of the node
	slices.SortFunc(all, func(a, b Entry) int { return strings.Compare(a.ID, b.ID) })
	return all
}
