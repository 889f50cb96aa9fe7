package entities

import (
	"container/list"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const defaultCacheBytes = 64 << 20

// cacheBudget is what the caches of a node share. It is safe for concurrent use.
type cacheBudget struct {
	limit  int64
	bytes  atomic.Int64  // of all caches
	outbox atomic.Int64  // the bytes of all outboxes
	shards atomic.Int64  // that have a run
	loads  atomic.Uint64 // of entities, since the start
	pages  chan struct{} // holds a token for each page of due timers that is being loaded
}

func (b *cacheBudget) full() bool { return b.bytes.Load() > b.limit }

// cache decides which typed entities the shard's state holds during one run. An entity with work or
// uncommitted changes is active and is never evicted, so the store has the latest record of every other one.
// The shard actor owns it.
type cache struct {
	turns   *turnExecutor
	run     *run
	budget  *cacheBudget
	entries map[shardstate.Key]*cacheEntry // includes entities that are known to have no record; nil once closed
	lru     list.List                      // of *cacheEntry, the least recently used first
	bytes   int64
	outbox  int64 // its part of cacheBudget.outbox
	timers  timerPager
	keys    keyTable
}

type cacheEntry struct {
	key   shardstate.Key
	bytes int64
	place *list.Element
	// history includes the uncommitted events. It is nil if it is empty, or the shard is not in rows.
	history *durablepb.History
}

// cacheEntryOverhead is the heap of a cacheEntry, its list element and its map entry.
const cacheEntryOverhead = 224

func historyHeap(h *durablepb.History) int {
	const messageBytes = 96
	if h == nil {
		return 0
	}
	return messageBytes * (1 + len(h.Events))
}

func newCache(x *turnExecutor) *cache {
	x.rt.caches.shards.Add(1)
	return &cache{turns: x, run: x.run, budget: &x.rt.caches, entries: map[shardstate.Key]*cacheEntry{}, keys: keyTable{entries: map[keyID]*keyEntry{}}}
}

// close frees the cache at the end of its run. It is idempotent.
func (c *cache) close() {
	if c.entries != nil {
		c.budget.shards.Add(-1)
		c.budget.bytes.Add(-c.bytes)
		c.countOutbox(0)
		c.run.state.EndCache()
		c.entries = nil
		c.lru.Init()
	}
}

// activated starts to load an entity unless it is cached.
func (c *cache) activated(a *activation) {
	a.cached = c.entries[a.key]
	if a.cached == nil && mayBeStored(a.key) {
		a.loading = true
		c.load(a)
	}
}

func (c *cache) load(a *activation) {
	c.budget.loads.Add(1)
	c.run.store.LoadEntity(a.key, func(e *durablepb.Entity, err error) {
		c.turns.posted.post(func() {
			if err != nil {
				c.loadFailed(a, err)
			} else {
				c.loaded(a, e)
			}
		})
	})
}

func (c *cache) loaded(a *activation, e *durablepb.Entity) {
	c.run.state.Load(a.key, e)
	c.run.delays.Forget(delays.Key{Entity: a.key, Class: delays.Load})
	a.rec, a.loading = c.run.state.Get(a.key).Clone(), false
	a.cached = &cacheEntry{key: a.key, history: e.GetHistory()}
	a.cached.place, c.entries[a.key] = c.lru.PushBack(a.cached), a.cached
	c.touch(a)
	c.timers.loaded(a.key, a.cached.bytes)
	a.queries = slices.DeleteFunc(a.queries, func(q *openCall) bool {
		if q.latest.FromTurn { // it waits for no timer
			c.turns.startQuery(a, q)
		}
		return q.latest.FromTurn
	})
	c.turns.next(a)
}

// loadFailed turns away the work that its senders repeat. For any other work it tries again.
func (c *cache) loadFailed(a *activation, err error) {
	for _, call := range slices.Concat(a.calls.waiting, a.queries) {
		c.turns.reply(a, call, typed.Refused("cannot load the entity: %v", err))
	}
	for _, p := range a.packets {
		c.turns.queue.release(p.call)
	}
	a.calls, a.queries, a.packets = callLine{}, nil, nil
	key := delays.Key{Entity: a.key, Class: delays.Load}
	if c.timers.loadFailed(a.key) || len(a.internal) > 0 || c.run.timers.HasFailures(a.key) {
		c.run.delays.Fail(key, delays.Failure{Error: err.Error(), Pause: retryDelay}, time.Now())
		c.turns.posted.after(retryDelay, func() { c.load(a) })
	} else {
		c.run.delays.Forget(key)
		delete(c.turns.active, a.key)
	}
}

// touch records an entity's use and its current size.
func (c *cache) touch(a *activation) {
	if e := a.cached; e != nil {
		c.lru.MoveToBack(e.place)
		c.resize(e, int64(cacheEntryOverhead+len(a.key.Kind)+len(a.key.ID)+a.rec.HeapBytes(a.key)+historyHeap(e.history)))
	}
}

func (c *cache) resize(e *cacheEntry, bytes int64) {
	if growth := bytes - e.bytes; growth != 0 { // reads do not write to the counter that all shards share
		e.bytes, c.bytes = bytes, c.bytes+growth
		c.budget.bytes.Add(growth)
	}
}

// maintain is called whenever the shard actor has done some work, and returns when to call it again.
func (c *cache) maintain() time.Time {
	if c.entries == nil { // a standIn has seen the end of the run
		return time.Time{}
	}
	c.keys.releaseApplied(c.run.log.Applied())
	c.countOutbox(int64(c.run.state.OutboxBytes()))
	c.evictExcess()
	return c.pageTimers()
}

func (c *cache) countOutbox(bytes int64) {
	if bytes != c.outbox {
		c.budget.outbox.Add(bytes - c.outbox)
		c.outbox = bytes
	}
}

// checkWrite returns an error if the store cannot take a change now. Sends cannot be evicted, so they have a
// limit of their own. Turns that handle sends are exempt, or outboxes could block each other.
func (c *cache) checkWrite(a *activation, t *typed.Turn, ch *durablepb.Change) error {
	limit := c.run.rt.cfg.MaxOutboxBytes
	limited := limit > 0 && len(ch.Sends) > 0 && ch.Taken == nil && !t.UsesReserve
	if limited && c.budget.outbox.Load() > limit && c.outbox > limit/c.budget.shards.Load() {
		return errors.New("the undelivered or parked sends of the entity's node take too much memory")
	}
	return c.run.store.CheckWrite(a.key)
}

// evictExcess evicts entities while the node's caches are full and this one exceeds its equal share.
func (c *cache) evictExcess() {
	const maxSkipped = 32 // bounds the work when most entities are in use
	for skipped := 0; skipped < maxSkipped && c.budget.full() && c.bytes > c.budget.limit/c.budget.shards.Load(); {
		at := c.lru.Front()
		e := at.Value.(*cacheEntry)
		if c.turns.active[e.key] != nil || !c.timers.takeOver(c.run.state, e.key, c.run.rt.caller.Now()) {
			c.lru.MoveToBack(at)
			skipped++
			continue
		}
		c.run.state.Evict(e.key)
		c.resize(e, 0)
		c.lru.Remove(at)
		delete(c.entries, e.key)
	}
}
