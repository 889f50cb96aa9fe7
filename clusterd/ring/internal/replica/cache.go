package replica

import (
	"strings"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// cache holds recently used entries in two generations.
type cache struct {
	limit      int // bytes
	young, old map[string]*ringpb.Entry
	size       int // of the young ones
}

func (c *cache) get(pos string) *ringpb.Entry {
	if e := c.young[pos]; e != nil {
		return e
	}
	e := c.old[pos]
	if e != nil {
		c.put(pos, e)
	}
	return e
}

// The approximate memory overhead of the parts of an entry.
const (
	rowBytes     = 300
	versionBytes = 160
	stampBytes   = 80
)

// maxCachedEntry keeps a pass over a few large entries from filling the cache. The store caches them too,
// and reading one from there costs little compared with sending it.
const maxCachedEntry = 256 << 10

func (c *cache) put(pos string, e *ringpb.Entry) {
	size := 2*len(pos) + len(e.Value) + rowBytes + stampBytes*len(e.History)
	for _, t := range e.Tombstones {
		size += len(t.From) + len(t.To) + versionBytes
	}
	for _, v := range e.Siblings.GetVersions() {
		size += len(v.Value) + 8*len(v.Includes) + versionBytes
		for _, w := range v.Recent {
			size += len(w.Value) + versionBytes
		}
	}
	if size > min(c.limit/8, maxCachedEntry) {
		c.drop(pos)
		return
	}
	c.size += size
	if c.young == nil {
		c.young = map[string]*ringpb.Entry{}
	}
	c.young[strings.Clone(pos)] = e
}

// evict discards the old generation if the young one is full.
func (c *cache) evict() {
	if c.size > c.limit/2 {
		c.young, c.old, c.size = nil, c.young, 0
	}
}

func (c *cache) drop(pos string) {
	delete(c.young, pos)
	delete(c.old, pos)
}
