package items

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// maxCacheBytes bounds the cache of one entity.
const maxCacheBytes = 4 << 20

// Budget is what the caches of a node share. It is safe for concurrent use.
type Budget struct {
	// Limit bounds the bytes of all caches. It must not change once a cache exists.
	Limit int64

	bytes      atomic.Int64
	caches     atomic.Int64 // that are not empty
	prefetches atomic.Int64 // keys that are being read
}

// Bytes returns the size of all caches.
func (b *Budget) Bytes() int64 { return b.bytes.Load() }

// share returns how large one cache may be now. Once half of the limit is used, the caches get equal parts of
// the other half, so that large ones cannot exclude the rest.
func (b *Budget) share() int {
	share := b.Limit / 2
	if b.bytes.Load() > share {
		share /= max(b.caches.Load(), 1)
	}
	return int(min(share, maxCacheBytes))
}

// cache holds a part of an entity's items, as its latest proposed change has left them. It may forget them at
// any time. It is safe for concurrent use.
type cache struct {
	budget *Budget

	mu       sync.Mutex
	version  uint64 // rises with each change
	known    excerpt
	charged  int  // to the budget
	misses   int  // reads that a turn has waited for since the cache was last emptied
	wholeMap bool // one of them has read all of a map
}

func (c *cache) currentVersion() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.version
}

// at calls f with the lock held, unless the cache has changed its version.
func (c *cache) at(version uint64, f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.version == version {
		f()
		c.enforceBudget()
	}
}

// apply adds the changes of a turn that began with the record before.
func (c *cache) apply(before *shardstate.Record, changes []*durablepb.MapChange) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
	if slices.ContainsFunc(changes, func(ch *durablepb.MapChange) bool { return ch.Dropped != nil }) {
		c.empty()
	}
	for _, ch := range changes {
		c.known.addChange(before.Map(ch.Map.Name), ch)
	}
	c.enforceBudget()
}

func (c *cache) hasWholeMap() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.wholeMap
}

// release empties the cache, and keeps its readers from filling it again.
func (c *cache) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version++
	c.empty()
}

// The following methods need the lock.

func (c *cache) enforceBudget() {
	c.charge()
	if c.charged > c.budget.share() || c.budget.bytes.Load() > c.budget.Limit {
		c.empty()
	}
}

func (c *cache) empty() {
	c.known, c.misses, c.wholeMap = excerpt{}, 0, false
	c.charge()
}

func (c *cache) charge() {
	switch {
	case c.known.bytes == c.charged:
		return
	case c.charged == 0:
		c.budget.caches.Add(1)
	case c.known.bytes == 0:
		c.budget.caches.Add(-1)
	}
	c.budget.bytes.Add(int64(c.known.bytes - c.charged))
	c.charged = c.known.bytes
}
