package entities

import (
	"container/list"
	"errors"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// cache decides which entities a partial state holds during one run. An entity with work or uncommitted
// changes is active and is never evicted, so the store has the latest record of every other one.
//
// An executor without a [Store] has a nil cache. The shard actor owns it.
type cache struct {
	turns   *turnExecutor
	run     *run
	store   *storeHost
	entries map[shardstate.Key]*list.Element // includes entities that are known to have no record
	lru     list.List                        // of *cacheEntry, the least recently used first
	bytes   int64
	outbox  int64 // its part of storeHost.outbox
	timers  timerPager
	keys    keyTable
}

type cacheEntry struct {
	key   shardstate.Key
	bytes int64
}

// cacheEntryOverhead is the heap of a cacheEntry, its list element and its map entry.
const cacheEntryOverhead = 208

func newCache(x *turnExecutor) *cache {
	if x.rt.store == nil {
		return nil
	}
	x.rt.store.shards.Add(1)
	return &cache{turns: x, run: x.run, store: x.rt.store, entries: map[shardstate.Key]*list.Element{}, keys: keyTable{entries: map[keyID]*keyEntry{}}}
}

// close frees the cache at the end of its run. c may be nil.
func (c *cache) close() {
	if c != nil {
		c.store.shards.Add(-1)
		c.store.bytes.Add(-c.bytes)
		c.countOutbox(0)
	}
}

// activated starts to load an entity unless it is cached. c may be nil.
func (c *cache) activated(a *activation) {
	if c != nil && c.entries[a.key] == nil && mayBeStored(a.key) {
		a.loading = true
		c.load(a)
	}
}

func (c *cache) load(a *activation) {
	c.store.LoadEntity(a.key, func(e *durablepb.Entity, err error) {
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
	if e != nil {
		c.run.state.Load(a.key, e)
	}
	a.rec, a.loading = c.run.state.Get(a.key).Clone(), false
	c.entries[a.key] = c.lru.PushBack(&cacheEntry{key: a.key})
	c.touch(a)
	c.timers.settle(a.key)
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
	if c.timers.awaited[a.key] || len(a.internal) > 0 || c.run.timers.HasFailures(a.key) {
		c.turns.posted.after(retryDelay, func() { c.load(a) })
	} else {
		delete(c.turns.active, a.key)
	}
}

// touch records an entity's use and its current size. c may be nil.
func (c *cache) touch(a *activation) {
	if c == nil {
		return
	}
	if at := c.entries[a.key]; at != nil {
		c.lru.MoveToBack(at)
		c.resize(at.Value.(*cacheEntry), int64(cacheEntryOverhead+len(a.key.Kind)+len(a.key.ID)+a.rec.HeapBytes(a.key)))
	}
}

func (c *cache) resize(e *cacheEntry, bytes int64) {
	c.bytes += bytes - e.bytes
	c.store.bytes.Add(bytes - e.bytes)
	e.bytes = bytes
}

// maintain is called whenever the shard actor has done some work, and returns when to call it again.
// c may be nil.
func (c *cache) maintain() (next time.Time) {
	if c != nil {
		c.keys.releaseApplied(c.run.log.Applied())
		c.countOutbox(int64(c.run.state.OutboxBytes()))
		c.evictExcess()
		next = c.pageTimers()
	}
	return next
}

func (c *cache) countOutbox(bytes int64) {
	if bytes != c.outbox {
		c.store.outbox.Add(bytes - c.outbox)
		c.outbox = bytes
	}
}

// checkWrite returns an error if the store cannot take a change now. Sends cannot be evicted, so they have a
// limit of their own. Turns that handle sends are exempt, or outboxes could block each other. c may be nil.
func (c *cache) checkWrite(a *activation, t *typed.Turn, ch *durablepb.Change) error {
	if c == nil {
		return nil
	}
	const minOutboxLimit = 64 << 20
	limit, limited := max(c.store.CacheBytes(), minOutboxLimit), len(ch.Sends) > 0 && ch.Taken == nil && !t.UsesReserve
	if limited && c.store.outbox.Load() > limit && c.outbox > limit/c.store.shards.Load() {
		return errors.New("the undelivered or parked sends of the entity's node take too much memory")
	}
	return c.store.CheckWrite(c.run.shard.index, a.key)
}

// full reports whether the caches of the node exceed their limit. h may be nil.
func (h *storeHost) full() bool { return h != nil && h.bytes.Load() > h.CacheBytes() }

// evictExcess evicts entities while the node's caches are full and this one exceeds its equal share.
func (c *cache) evictExcess() {
	const maxSkipped = 32 // bounds the work when most entities are in use
	for skipped := 0; skipped < maxSkipped && c.store.full() && c.bytes > c.store.CacheBytes()/c.store.shards.Load(); {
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
