package index

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// backfillShards is the number of a node's shards that visit entities concurrently.
const backfillShards = 4

// Config configures a [Host].
type Config struct {
	System *actor.System
	Log    *slog.Logger
	// Kinds holds the program's kinds by stored name, including typed.ShardKind.
	Kinds  map[string]*typed.Kind
	Shards int
	// Types says whether the program can read the stored values.
	Types *typecheck.Checker
	// Upgrading reports whether the nodes run different versions of the program.
	Upgrading func() bool
}

// Host is what the indexers of all shards of a node share. It is safe for concurrent use.
type Host struct {
	cfg      Config
	caller   *caller.Caller
	declared map[string]declaredIndex
	indexers []atomic.Pointer[Indexer] // by shard; nil while this node does not serve it
	// Passes use slots. Skipped entities have their own, because they may be slow to fail. Precautionary
	// passes share one.
	slots, retrySlots, precautionSlot wait.Slots

	mu      sync.Mutex
	surveys map[surveyID]*survey
}

// NewHost returns the host of a node, and adds the methods that concern indexes to typed.ShardKind.
func NewHost(cfg Config) *Host {
	h := &Host{
		cfg: cfg, caller: caller.Of(cfg.System), declared: map[string]declaredIndex{}, indexers: make([]atomic.Pointer[Indexer], cfg.Shards),
		slots: make(wait.Slots, backfillShards), retrySlots: make(wait.Slots, backfillShards), precautionSlot: make(wait.Slots, 1),
		surveys: map[surveyID]*survey{},
	}
	for _, k := range cfg.Kinds { // order: into a map
		for _, x := range k.Indexes {
			h.declared[x.Groups] = declaredIndex{k.Name, x.Declaration, x.Program}
		}
	}
	h.answerSurveys()
	cfg.Kinds[typed.ShardKind].Add(&typed.Method{Name: typed.IndexProgressQuery, Role: typed.Query, Run: h.progress})
	cfg.Kinds[typed.ShardKind].Add(&typed.Method{Name: typed.RefreshIndexMethod, Role: typed.Write, Run: h.refresh})
	health.Register(cfg.System, h.findings)
	return h
}

func (h *Host) declares(index string) bool { return h.declared[index].kind != "" }

func (h *Host) progress(t *typed.Turn) *durablepb.Outcome {
	p := t.Indexer.Progress(string(t.In.Request))
	if p == nil { // the shard is starting, or its program lacks the index
		return typed.OK(nil)
	}
	return typed.OK(shardstate.Marshal(p))
}

func (h *Host) refresh(t *typed.Turn) *durablepb.Outcome {
	index := string(t.In.Request)
	if h.cfg.Upgrading() || !h.declares(index) {
		return &durablepb.Outcome{Status: durablepb.Outcome_REJECTED, Code: typed.BadCallCode, Text: "the nodes run different programs: finish the deployment first"}
	}
	if err := t.Indexer.Refresh(t.Context, index); err != nil {
		return typed.Refused("%v", err)
	}
	return typed.OK(nil)
}

// findings needs no token, so it has neither IDs nor errors.
func (h *Host) findings() (all []health.Finding) {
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
