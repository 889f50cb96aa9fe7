package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/cache"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/index"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
	"github.com/pando-go/pando/clusterd/internal/entities/projection"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config configures a [Runtime]. durable.Config describes the limits.
type Config struct {
	System *actor.System
	Log    *slog.Logger
	Kinds  map[string]*Kind // by name
	// Typed holds the typed kinds. It may be nil.
	Typed *typed.Application
	// Poke asks the node to call Sweep on the runtime's router soon.
	Poke func()
	// Peers is that of the router. It is nil unless shards with behaviors move between nodes.
	Peers func() []member.Node
	// TypesChecked, if not nil, is called with the result of each check for missing stored types.
	TypesChecked func(missing bool)

	Shards, MaxLive int
	MaxLivePerNode  int // 0 means no limit
	Idle, MaxWait   time.Duration

	// CacheBytes bounds the loaded typed entities of all shards together, unless Typed has a bound.
	// Zero: 64 MiB.
	CacheBytes int64
	// MaxOutboxBytes bounds the undelivered and parked sends of all shards together. Zero: no limit, for a
	// backend that counts them in its [Capacity].
	MaxOutboxBytes int64
	// KeyTTL is the lifetime of idempotency keys for the typed kinds that set none. Zero: an hour.
	KeyTTL time.Duration
	// MinKeyTTL is the shortest KeyTTL with which the stored keys may have been written. Zero: KeyTTL.
	MinKeyTTL time.Duration

	// SteadyClock promises that nobody sets the clock, so a distant timer needs only one alarm.
	SteadyClock bool

	// requirePortable refuses replies that could not be sent to another node, so that tests without a
	// cluster find them.
	requirePortable bool
	without         rules
}

// Runtime runs the durable entities of one node.
type Runtime struct {
	cfg         Config
	sys         *actor.System
	log         *slog.Logger
	kinds       map[string]*Kind
	backend     Backend
	caps        caps.Caps
	caches      cache.Budget
	itemCaches  items.Budget
	loads       atomic.Uint64 // of entities into the caches
	timerPages  chan struct{} // holds a token for each page of due timers that is being loaded
	groups      *router.Groups
	caller      *caller.Caller
	host        typedHost
	projections *projection.Host
	indexes     *index.Host
	typedKinds  map[string]*Kind // the options of typed kinds that shared code reads
	ctx         context.Context  // cancelled by Stop
	cancel      context.CancelFunc

	shards           []atomic.Pointer[shard] // nil until this node first serves the shard
	budget           *commitlog.Budget
	live             liveLimits
	windows          *outbox.Windows
	undeliveredSends atomic.Int64
	measurements     measurements
	process          *contain.Process
	attempts         attemptGroup
	containment      *contain.Node

	// The backend's goroutine owns the following fields.
	nextOverloadReport time.Time
	reportedUnknown    map[shardstate.StoredType]bool // the stored types and kinds that were logged as unknown
}

// New registers a runtime with its actor system. It must be called before the system has traffic.
func New(cfg Config, backend Backend) (*Runtime, error) {
	rt := &Runtime{
		cfg: cfg, sys: cfg.System, log: cfg.Log, kinds: cfg.Kinds, backend: backend,
		caller: caller.Of(cfg.System), typedKinds: map[string]*Kind{},
		shards: make([]atomic.Pointer[shard], cfg.Shards), reportedUnknown: map[shardstate.StoredType]bool{},
		budget: commitlog.NewBudget(cfg.Shards), windows: outbox.NewWindows(cfg.Shards, time.Now()),
		timerPages: make(chan struct{}, maxTimerPages),
		live:       liveLimits{perShard: int64(cfg.MaxLive), perNode: int64(cfg.MaxLivePerNode)},
	}
	rt.ctx, rt.cancel = context.WithCancel(context.Background())
	health.Register(rt.sys, rt.overdueFindings)
	rt.host.init(cfg.Typed, newShardKind(rt))
	rt.initContainment()
	rt.caps = caps.New(rt.host.ShardCap)
	rt.caches.Limit = cmp.Or(rt.host.CacheBytes, cfg.CacheBytes, defaultCacheBytes)
	rt.itemCaches.Limit = max(rt.caches.Limit/8, minItemCacheBytes)
	rt.host.types = rt.newTypeChecker()
	rt.initProjections()
	rt.indexes = index.NewHost(index.Config{
		System: rt.sys, Log: rt.log, Kinds: rt.host.Kinds, Shards: cfg.Shards, Types: rt.host.types, Upgrading: backend.Upgrading,
	})
	for name, k := range rt.host.Kinds { // order: into a map
		rt.typedKinds[name] = &Kind{Name: name, KeyTTL: cmp.Or(k.KeyTTL, cfg.KeyTTL)}
	}
	var err error
	rt.groups, err = router.NewGroups(router.GroupsConfig{
		System: rt.sys, Shards: cfg.Shards, Wait: cfg.MaxWait,
		HasKind: rt.hasKind, IsTyped: shardstate.IsTyped, Peers: cfg.Peers, Poke: cfg.Poke, Refuse: rt.undeliverable,
	})
	if err != nil {
		return nil, err
	}
	rt.measurements.init(rt)
	rt.caller.Hosted.Store(cfg.Typed)
	rt.caller.SetUpgrading(backend.Upgrading)
	rt.sys.Proto().ProcessRegistry.Add(registered{func(string, any) {}, rt}, runtimeID)
	return rt, newLister(rt)
}

// Router returns the router, which the backend tells where each shard is served.
func (rt *Runtime) Router() *router.Groups { return rt.groups }

// Spawn starts the actor of a shard. The backend calls it once, before the shard's first run.
func (rt *Runtime) Spawn(index int) (Shard, error) {
	s := newShard(rt, index)
	if err := spawnShardActor(s); err != nil {
		return nil, err
	}
	rt.shards[index].Store(s)
	return s, nil
}

// spawnedShards yields the shards that this node has served so far.
func (rt *Runtime) spawnedShards(yield func(*shard) bool) {
	for i := range rt.shards {
		if s := rt.shards[i].Load(); s != nil && !yield(s) {
			return
		}
	}
}

// Monitor looks for blocked and overloaded shards. The backend calls it periodically.
func (rt *Runtime) Monitor(now time.Time) {
	for s := range rt.spawnedShards {
		if e := s.watchdog.check(now); e != nil {
			rt.log.Warn("entity is blocking its shard", "kind", e.key.Kind, "id", e.key.ID, "shard", s.index,
				"remedy", "move its blocking calls to another actor; pandoctl move serves the shard elsewhere")
			if !s.peek().serving {
				s.watchdog.loan.evacuate()
			}
		}
		if s.live.exceeded() || rt.caches.Full() { // an idle shard would not notice that others need its share
			s.wake()
		}
	}
	rt.reportOverload(now)
}

// HasUnfinished reports whether a shard may still hold messages of a run that has ended.
func (rt *Runtime) HasUnfinished() bool {
	for s := range rt.spawnedShards {
		if s.hasUnfinished() {
			return true
		}
	}
	return false
}

// Stop refuses all further messages.
func (rt *Runtime) Stop() {
	rt.groups.Stop()
	rt.cancel()
}

// Shards returns the number of shards.
func (rt *Runtime) Shards() int { return rt.cfg.Shards }

// ShardOf returns the shard that contains a slot.
func (rt *Runtime) ShardOf(slot uint16) int { return int(slot) / (slots.Count / rt.cfg.Shards) }

// hasKind reports whether the runtime routes a kind. It routes all typed kinds, so that only a shard's
// primary decides that one is unknown.
func (rt *Runtime) hasKind(name string) bool {
	return rt.kinds[name] != nil || shardstate.IsTyped(name)
}

func (rt *Runtime) typedKind(name string) *Kind {
	if k := rt.typedKinds[name]; k != nil {
		return k
	}
	return &Kind{Name: name}
}

// answer sends an answer to a caller.
func (rt *Runtime) answer(to *pa.PID, answer any) {
	if rt.cfg.requirePortable && !isPortable(answer) {
		rt.refuse(to, fmt.Errorf("%w: this answer, a %T, could not be sent to another node", ErrUnknownOutcome, answer))
		return
	}
	rt.sys.Proto().Root.Send(to, answer)
}

// refuse tells a caller, if there is one, why there is no answer.
func (rt *Runtime) refuse(to *pa.PID, err error) {
	if to == nil {
		return
	}
	if _, ok := errors.AsType[*actor.Failure](err); !ok {
		err = failure(err)
	}
	rt.sys.ServiceHandle().Fail(to, err)
}

// undeliverable fails a message that found no primary. Its caller gets the error; without one it is a dead
// letter.
func (rt *Runtime) undeliverable(kind, id string, msg any, reason error) {
	for _, c := range codes {
		if errors.Is(c.err, reason) {
			reason = c.err
			break
		}
	}
	if k := rt.kinds[kind]; k != nil && reason == ErrFull {
		k.shed.refused.Add(1)
	}
	if why := rt.backend.Waiting(); why != "" && errors.Is(reason, ErrNoPrimary) {
		reason = fmt.Errorf("%w: %s", reason, why)
	}
	_, m, from := pa.UnwrapEnvelope(msg)
	if shardstate.IsTyped(kind) {
		rt.refuseAttempt(m, from, refusal(reason).Text)
		return
	}
	if from != nil {
		rt.refuse(from, reason)
		return
	}
	rt.sys.ServiceHandle().DeadLetter(entityPID(kind, id), nil, m, reason)
}

// isPortable reports whether nodes can send each other an answer.
func isPortable(answer any) bool {
	switch m := answer.(type) {
	case proto.Message:
		_, err := proto.Marshal(m)
		return err == nil
	case []byte, string:
		return true
	}
	return false
}
