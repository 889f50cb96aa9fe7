package entities

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/slots"
)

// Store is implemented by a [Backend] that keeps entities in a database, and begins each run with a
// partial state. It serves only typed kinds. Every read sees all commands that were applied before it
// began. Any goroutine may call the methods; only those with a context may block.
type Store interface {
	// CacheBytes returns the limit for the loaded entities of all shards together.
	CacheBytes() int64
	// CheckWrite returns an error if a change of an entity is unlikely to be committed now.
	CheckWrite(shard int, entity shardstate.Key) error
	// LoadEntity calls done with an entity's state and timers, or with nil if it has neither.
	LoadEntity(entity shardstate.Key, done func(*durablepb.Entity, error))
	// LoadKey calls done with the receipt of an idempotency key, or with nil. It may have expired.
	LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error))
	// NextTimers returns the first positions of a shard's timers and tasks that follow after.
	NextTimers(ctx context.Context, shard int, after TimerPosition, limit int) ([]TimerPosition, error)
	// List returns the next states of a kind in a shard, sorted by id.
	List(ctx context.Context, shard int, kind, after string) (*durablepb.Page, error)
	// Names returns the names that the states, timers, tasks and events of all shards use.
	Names(ctx context.Context) ([]shardstate.Name, error)
	// Status describes the store for operators.
	Status() StoreStatus
}

// PostgresMeta is in the metadata of the members whose [Store] is PostgreSQL.
var PostgresMeta = member.Pair{Key: "entities.external", Value: "PostgreSQL"}

// StoreStatus is one node's view of a [Store].
type StoreStatus struct {
	Name             string // of the database system
	Available        bool
	Shards           []ShardOwner
	Commits, Loads   router.Durations // of transactions
	Failures, Fenced uint64           // failed operations, and runs that another claim has ended
	CachedBytes      int64            // set by the runtime
}

// ShardOwner holds the addresses of the node that serves a shard and of the one that should, or "".
type ShardOwner struct {
	Primary, Planned string
	Run              uint64
}

// TimerPosition orders the timers of a shard by due time, and then by entity.
type TimerPosition struct {
	Due    int64
	Entity shardstate.Key
}

// storeKeyTTL replaces defaultKeyTTL, because keys in a Store take no memory.
const storeKeyTTL = 24 * time.Hour

// storeHost is what the shards of a node share when the backend is a Store.
type storeHost struct {
	Store
	bytes  atomic.Int64  // of all caches
	outbox atomic.Int64  // the bytes of all outboxes
	shards atomic.Int64  // that have a run
	pages  chan struct{} // holds a token for each page of due timers that is being loaded
}

// initStore prepares the runtime for loading on demand, if the backend needs that.
func (rt *Runtime) initStore() {
	store, ok := rt.backend.(Store)
	if !ok {
		return
	}
	rt.store = &storeHost{Store: store, pages: make(chan struct{}, maxTimerPages)}
	for _, k := range rt.typedKinds { // order: independent
		k.KeyTTL = cmp.Or(k.KeyTTL, storeKeyTTL)
	}
	k := rt.host.Kinds[typed.ShardKind]
	k.Add(rt.storeQuery(typed.ListQuery, func(t *typed.Turn, shard int, r *durablepb.List) (*durablepb.Page, error) {
		return store.List(t.Context, shard, r.Kind, r.After)
	}))
	k.Add(rt.storeQuery(typed.NamesQuery, rt.store.listNames))
}

// storeQuery is like pagedQuery, for pages that come from the store.
func (rt *Runtime) storeQuery(name string, read func(t *typed.Turn, shard int, r *durablepb.List) (*durablepb.Page, error)) *typed.Method {
	return &typed.Method{Name: name, Role: typed.Query, Run: func(t *typed.Turn) *durablepb.Outcome {
		var request durablepb.List
		if err := proto.Unmarshal(t.In.Request, &request); err != nil {
			return typed.Failed(err)
		}
		page, err := read(t, rt.ShardOf(slots.Of(t.ID)), &request)
		if err != nil {
			return refusal(err)
		}
		return typed.OK(shardstate.Marshal(page))
	}}
}

// listNames lists the names in a shard's memory. The first shard adds those of the whole store.
func (h *storeHost) listNames(t *typed.Turn, shard int, r *durablepb.List) (_ *durablepb.Page, err error) {
	var stored []shardstate.Name
	if shard == 0 {
		if stored, err = h.Names(t.Context); err != nil {
			return nil, err
		}
	}
	l := listing{all: nameEntries(append(stored, t.Shard.Names()...))}
	return l.page(r.After), nil
}

// CachedEntities returns how many entities of a kind are in this node's memory.
func (rt *Runtime) CachedEntities(kind string) (total int) {
	for shard := range rt.cfg.Shards {
		if state := rt.backend.State(shard); state != nil {
			total += state.Total(kind)
		}
	}
	return total
}

// StoreStatus returns false unless the backend is a [Store]. rt may be nil.
func (rt *Runtime) StoreStatus() (s StoreStatus, ok bool) {
	if rt == nil || rt.store == nil {
		return s, false
	}
	s = rt.store.Status()
	s.CachedBytes = rt.store.bytes.Load()
	return s, true
}

// Refuser returns a home for shards that no node can serve. It refuses calls immediately, so that their
// callers know that they had no effect.
func (rt *Runtime) Refuser() router.Home { return refuser{rt} }

type refuser struct{ rt *Runtime }

func (refuser) MayAct() bool                  { return true }
func (refuser) HasRoom(string, any, int) bool { return true }

func (r refuser) Take(kind, id string, msg any, _ time.Time) {
	r.rt.undeliverable(kind, id, msg, ErrNoPrimary)
}
