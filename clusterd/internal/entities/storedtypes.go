package entities

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/verdict"
)

// This file reports stored kinds and types that the program lacks, before an entity needs them. Package typecheck
// does that for typed entities. For durable ones, a replica notes unknown types as it applies snapshots and
// commands, and the runtime logs those that are still stored once the node has started.

func (rt *Runtime) newTypeChecker() *typecheck.Checker {
	rules := verdict.Config{
		Declares: rt.host.declares, IgnoreFindings: !rt.host.hosted || rt.host.IgnoreMissingTypes, RunIfRefused: rt.host.RunIfRefused,
		IgnoreMissing: rt.host.Development,
		MissingRemedy: "declare them, retire them as in docs/entities/data.md, or set entity.Config.IgnoreMissingTypes",
	}
	if _, isDatabase := rt.backend.(Database); isDatabase {
		rules.MissingRemedy += "; if they belong to another program, give each program its own schema with Backend.Schema (Database.Schema in package app)"
	}
	return typecheck.NewChecker(rt.ctx, typecheck.Config{
		System: rt.sys, Log: rt.log, Backend: rt.backend, Shards: rt.cfg.Shards, Kinds: rt.host.Kinds, Rules: rules, Report: rt.cfg.TypesChecked,
	})
}

// CheckStoredNames starts the check that [Runtime.Waiting] reports, unless it has started already.
func (rt *Runtime) CheckStoredNames() {
	if rt.host.hosted {
		rt.host.types.Start()
	}
}

// Waiting explains why this node is not ready for its typed kinds, or returns "".
func (rt *Runtime) Waiting() string { return rt.host.types.Verdict().NotReady }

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
		rt.log.Warn("stored message type is unknown to this program", "kind", kind, "types", strings.Join(names, ", "),
			"remedy", "stop the rolling upgrade, and restore the types or map them to their new names")
	}
}

func (rt *Runtime) reportUnknownKinds(st *shardstate.State) {
	for _, name := range st.UnhostedKinds(func(kind string) bool { return rt.kinds[kind] != nil || rt.typedKinds[kind] != nil }) {
		if t := (shardstate.StoredType{Kind: name}); !rt.reportedUnknown[t] {
			rt.reportedUnknown[t] = true
			rt.log.Warn("stored kind is not hosted by this program", "kind", name,
				"remedy", "its data is kept; add the kind or restore its former name, because a renamed kind starts empty")
		}
	}
}
