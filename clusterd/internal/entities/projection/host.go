package projection

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// Config configures a [Host].
type Config struct {
	System *actor.System
	Log    *slog.Logger
	// App has the projections, and its kinds include typed.ShardKind.
	App     *typed.Application
	Backend Backend
	Shards  int
	ShardOf func(slot uint16) int
	// Types says whether the program can read the stored values.
	Types *typecheck.Checker
	// Containment runs the handlers. One that has exceeded its timeout by AbandonAfter is abandoned.
	Containment  *contain.Node
	AbandonAfter time.Duration
}

// Backend is the part of entities.Backend that projections use.
type Backend interface {
	MayServe(shard int) bool
	Generation() uint64
	Upgrading() bool
}

// Host is what the feeds of all shards of a node share. It is safe for concurrent use.
type Host struct {
	cfg         Config
	clock       *typed.Clock
	feeds       []atomic.Pointer[Feed] // by shard; nil while this node does not serve it
	projections map[string]resources
	declared    []uint32 // see declaredInputs
}

// NewHost returns the host of a node, and adds the methods that concern projections to typed.ShardKind.
func NewHost(cfg Config) *Host {
	h := &Host{cfg: cfg, clock: &caller.Of(cfg.System).Clock, feeds: make([]atomic.Pointer[Feed], cfg.Shards), declared: declaredInputs(cfg.App)}
	h.projections = h.divideResources()
	h.addMethods()
	health.Register(cfg.System, h.findings)
	return h
}

// resources holds what the workers of one projection share.
type resources struct {
	slots  wait.Slots  // bounds the shards that have a batch in memory
	writer *sinkWriter // nil without a sink
}

// The number of slots of a projection without a sink, and with one.
const projectionConcurrency, sinkConcurrency = 32, 64

// divideResources divides the connections of sinks. Blocked projections leave half of a pool to the
// backend and the application, and one does not starve the others.
func (h *Host) divideResources() map[string]resources {
	all, byPool := map[string]resources{}, map[any]wait.Slots{}
	for name, p := range h.cfg.App.Projections { // order: into maps
		if p.Sink == nil {
			all[name] = resources{slots: make(wait.Slots, projectionConcurrency)}
			continue
		}
		pool, connections := p.Sink.Pool()
		if byPool[pool] == nil {
			byPool[pool] = make(wait.Slots, max(connections/2, 1))
		}
		own := max(connections/4, 1)
		all[name] = resources{make(wait.Slots, max(sinkConcurrency, own)), newSinkWriter(h, name, p.Sink, own, byPool[pool])}
	}
	return all
}
