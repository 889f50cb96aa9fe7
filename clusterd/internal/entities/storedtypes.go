package entities

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file reports stored kinds and message types that the program lacks, before an entity needs
// them. A replica notes unknown types as it applies snapshots and commands, and the runtime logs those
// that are still stored once the node has started.

// ReportUnknownStored logs each stored kind and type that the program lacks, once. The backend
// calls it periodically.
func (rt *Runtime) ReportUnknownStored() {
	rt.CheckStoredNames()
	byKind := map[string][]string{} // a line for each type would exceed the log's limit after a package is renamed
	for shard := range rt.cfg.Shards {
		st := rt.backend.State(shard)
		if st == nil {
			continue
		}
		rt.reportUnknownKinds(st)
		for t := range st.TakeUnknownTypes() { // order: sorted below
			if !rt.reportedUnknown[t] && st.Stores(t) {
				rt.reportedUnknown[t] = true
				byKind[t.Kind] = append(byKind[t.Kind], t.Name)
			}
		}
	}
	for kind, names := range byKind { // order: each is logged separately
		slices.Sort(names)
		rt.log.Warn("stored message type is unknown to this program", "kind", kind, "types", strings.Join(names, ", "))
	}
}

func (rt *Runtime) reportUnknownKinds(st *shardstate.State) {
	for _, name := range st.UnhostedKinds(func(kind string) bool { return rt.kinds[kind] != nil || rt.typedKinds[kind] != nil }) {
		if t := (shardstate.StoredType{Kind: name}); !rt.reportedUnknown[t] {
			rt.reportedUnknown[t] = true
			rt.log.Warn("stored kind is not hosted by this program", "kind", name)
		}
	}
}
