// Package cache decides which typed entities and idempotency keys a shard keeps in memory during one run. It
// only keeps the accounts: its caller loads and drops the records. A [Budget] is safe for concurrent use, and
// the other types are not.
//
// # Invariants
//
//   - A pinned entity is never evicted. The caller pins those that have work or uncommitted changes, so the
//     store has the latest record of every other one.
//   - A key stays while a call uses it or its receipt is not applied, so the store has the latest receipt of
//     every other one.
//   - A budget counts exactly the bytes of its open caches.
package cache

import (
	"container/list"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Budget is what the caches of a node share.
type Budget struct {
	// Limit is the size above which entities are evicted. It must not change once a cache exists.
	Limit int64

	bytes, outbox atomic.Int64
	caches        atomic.Int64
}

// Bytes returns the size of all cached entities.
func (b *Budget) Bytes() int64 { return b.bytes.Load() }

// Full reports whether that size exceeds the limit.
func (b *Budget) Full() bool { return b.Bytes() > b.Limit }

// Cache lists the entities of one shard that are in memory, including those that are known to have no record.
type Cache struct {
	budget        *Budget
	entries       map[shardstate.Key]*Entry
	lru           list.List // of *Entry, the least recently used first
	bytes, outbox int64     // its parts of the budget's counts
}

// Entry is a cached entity.
type Entry struct {
	// History includes the uncommitted events. It is nil if it is empty, or the shard is not in rows.
	History *durablepb.History

	key    shardstate.Key
	bytes  int64
	pinned bool
	place  *list.Element
}

// Bytes returns the entity's size when it was last added or unpinned.
func (e *Entry) Bytes() int64 { return e.bytes }

// New returns an empty cache, which the caller must close.
func New(b *Budget) *Cache {
	b.caches.Add(1)
	return &Cache{budget: b, entries: map[shardstate.Key]*Entry{}}
}

// Close returns the cache's bytes to its budget. The cache must not be used afterwards.
func (c *Cache) Close() {
	c.budget.caches.Add(-1)
	c.budget.bytes.Add(-c.bytes)
	c.SetOutbox(0)
	c.entries = nil
	c.lru.Init()
}

// Pin protects an entity from eviction. It returns nil if the entity has to be loaded and added first.
func (c *Cache) Pin(key shardstate.Key) *Entry {
	e := c.entries[key]
	if e != nil {
		e.pinned = true
	}
	return e
}

// Add adds and pins an entity whose record takes recordBytes.
func (c *Cache) Add(key shardstate.Key, history *durablepb.History, recordBytes int) *Entry {
	e := &Entry{History: history, key: key, pinned: true}
	e.place, c.entries[key] = c.lru.PushBack(e), e
	c.resize(e, e.size(recordBytes))
	return e
}

// Unpin makes an entity the most recently used one, and allows its eviction.
func (c *Cache) Unpin(e *Entry, recordBytes int) {
	e.pinned = false
	c.lru.MoveToBack(e.place)
	c.resize(e, e.size(recordBytes))
}

func (e *Entry) size(recordBytes int) int64 {
	const (
		overhead     = 224 // an Entry, its list element and its map entry
		messageBytes = 96
	)
	size := overhead + len(e.key.Kind) + len(e.key.ID) + recordBytes
	if e.History != nil {
		size += messageBytes * (1 + len(e.History.Events))
	}
	return int64(size)
}

func (c *Cache) resize(e *Entry, bytes int64) {
	if growth := bytes - e.bytes; growth != 0 { // reads do not write to the counter that all shards share
		e.bytes, c.bytes = bytes, c.bytes+growth
		c.budget.bytes.Add(growth)
	}
}

// Evict evicts entities while the budget is full and this cache exceeds its equal share. drop removes an
// entity's record from memory, or returns false to keep it.
func (c *Cache) Evict(drop func(shardstate.Key) bool) {
	const maxSkipped = 32 // bounds the work when most entities are in use
	for skipped := 0; skipped < maxSkipped && c.budget.Full() && c.bytes > c.budget.Limit/c.budget.caches.Load(); {
		e := c.lru.Front().Value.(*Entry)
		dropped := !e.pinned && drop(e.key)
		if !dropped {
			c.lru.MoveToBack(e.place)
			skipped++
			continue
		}
		c.resize(e, 0)
		c.lru.Remove(e.place)
		delete(c.entries, e.key)
	}
}

// SetOutbox records the size of the shard's sends. They cannot be evicted, so they are counted separately.
func (c *Cache) SetOutbox(bytes int64) {
	if bytes != c.outbox {
		c.budget.outbox.Add(bytes - c.outbox)
		c.outbox = bytes
	}
}

// OutboxExceeds reports whether the node's sends exceed a limit, and those of this shard their equal share.
func (c *Cache) OutboxExceeds(limit int64) bool {
	return c.budget.outbox.Load() > limit && c.outbox > limit/c.budget.caches.Load()
}
