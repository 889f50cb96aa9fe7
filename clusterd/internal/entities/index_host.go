package entities

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/health"
)

// backfillShards is the number of a node's shards that visit entities concurrently.
const backfillShards = 4

// indexHost is what the indexers of all shards of a node share. It is safe for concurrent use.
type indexHost struct {
	rt       *Runtime
	declared map[string]declaredIndex
	indexers []atomic.Pointer[indexer] // by shard; nil while this node does not serve it
	// Passes use slots. Skipped entities have their own, because they may be slow to fail. Precautionary
	// passes share one.
	slots, retrySlots, precautionSlot slotPool

	mu      sync.Mutex
	surveys map[surveyID]*survey
}

// newIndexHost also adds the methods that concern indexes to typed.ShardKind.
func newIndexHost(rt *Runtime) *indexHost {
	h := &indexHost{
		rt: rt, declared: map[string]declaredIndex{}, indexers: make([]atomic.Pointer[indexer], rt.cfg.Shards),
		slots: make(slotPool, backfillShards), retrySlots: make(slotPool, backfillShards), precautionSlot: make(slotPool, 1),
		surveys: map[surveyID]*survey{},
	}
	for _, k := range rt.host.Kinds { // order: into a map
		for _, x := range k.Indexes {
			h.declared[x.Groups] = declaredIndex{k.Name, x.Declaration, x.Program}
		}
	}
	h.answerSurveys()
	rt.host.Kinds[typed.ShardKind].Add(&typed.Method{Name: typed.IndexProgressQuery, Role: typed.Query, Run: h.progress})
	rt.host.Kinds[typed.ShardKind].Add(&typed.Method{Name: typed.RefreshIndexMethod, Role: typed.Write, Run: h.refresh})
	health.Register(rt.sys, h.findings)
	return h
}

func (h *indexHost) declares(index string) bool { return h.declared[index].kind != "" }

func (h *indexHost) progress(t *typed.Turn) *durablepb.Outcome {
	p := t.Indexer.Progress(string(t.In.Request))
	if p == nil { // the shard is starting, or its program lacks the index
		return typed.OK(nil)
	}
	return typed.OK(shardstate.Marshal(p))
}

func (h *indexHost) refresh(t *typed.Turn) *durablepb.Outcome {
	index := string(t.In.Request)
	if h.rt.backend.Upgrading() || !h.declares(index) {
		return &durablepb.Outcome{Status: durablepb.Outcome_REJECTED, Code: typed.BadCallCode, Text: "the nodes run different programs: finish the deployment first"}
	}
	if err := t.Indexer.Refresh(t.Context, index); err != nil {
		return refusal(err)
	}
	return typed.OK(nil)
}

// findings needs no token, so it has neither IDs nor errors.
func (h *indexHost) findings() (all []health.Finding) {
	for _, index := range slices.Sorted(maps.Keys(h.declared)) {
		var skipped uint64
		for shard := range h.indexers {
			if x := h.indexers[shard].Load(); x != nil {
				skipped += typed.CountSkipped(x.Progress(index))
			}
		}
		if skipped > 0 {
			all = append(all, health.Finding{
				Condition: health.IndexIncomplete,
				Text:      fmt.Sprintf("%s has skipped %d of this node's entities, whose entries may be missing or outdated", typed.DeclaredName(index), skipped),
				Remedy:    "find the errors in the log, or after ten minutes with pandoctl stuck; fix the program or repair the entities, which are then indexed automatically",
			})
		}
	}
	return all
}
