package items

import (
	"bytes"
	"context"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Batch is the number of writes or sends whose items are best read together.
const Batch = 128

// maxPrefetches bounds the keys that a node prefetches at a time, so that the store has capacity for other reads.
const maxPrefetches = 2048

// cachedReader reads a snapshot through the entity's cache, for as long as both describe the same moment.
type cachedReader struct {
	snapshot *Snapshot
	maps     []*durablepb.MapInfo // of the snapshot
	cache    *cache
	version  uint64
}

// Items implements [Store].
func (r *cachedReader) Items(ctx context.Context, want shardstate.ItemRange) ([]*durablepb.Item, error) {
	var page []*durablepb.Item
	var complete bool
	var wide *shardstate.ItemRange
	r.cache.at(r.version, func() {
		page, complete = r.cache.known.page(want)
		if !complete {
			wide = r.noteMiss(want)
		}
	})
	if wide != nil {
		_, _ = r.load(ctx, *wide) // the narrow read may still succeed
		r.cache.at(r.version, func() { page, complete = r.cache.known.page(want) })
	}
	if complete {
		return page, nil
	}
	return r.load(ctx, want)
}

// noteMiss counts a read that the cache cannot serve. Once the entity has waited for so many that additional
// rows are cheap in comparison, it returns a wider range to read: all of a small map, or the next pages of a
// sequence. It needs the cache's lock.
func (r *cachedReader) noteMiss(want shardstate.ItemRange) *shardstate.ItemRange {
	const missesForPages, missesForMap, rowsPerMiss = 4, 32, 16
	m := r.maps[slices.IndexFunc(r.maps, func(m *durablepb.MapInfo) bool { return bytes.Equal(m.Id, want.Map) })]
	count, fit := int(m.Count), r.fit(m)
	_, _, continues := r.cache.known.intervalAtStart(want)
	r.cache.misses++
	switch {
	case want.Single() && count <= fit && r.cache.misses >= missesForMap+count/rowsPerMiss:
		r.cache.misses, r.cache.wholeMap = 0, true // a read that fails is not repeated immediately
		return &shardstate.ItemRange{Map: m.Id, Limit: count + 1, MaxBytes: maxCacheBytes}
	case !want.Single() && continues && r.cache.misses >= missesForPages && want.Limit < min(Batch, fit):
		want.Limit = min(Batch, fit)
		return &want
	}
	return nil
}

// fit estimates how many items of a map fit into half of the cache.
func (r *cachedReader) fit(m *durablepb.MapInfo) int {
	itemBytes := 2 * (itemOverhead + int(m.Bytes/m.Count)) // with its interval and the copies of its key
	return r.cache.budget.share() / 2 / itemBytes
}

func (r *cachedReader) load(ctx context.Context, want shardstate.ItemRange) ([]*durablepb.Item, error) {
	page, err := r.snapshot.Items(ctx, want)
	if err == nil {
		r.cache.at(r.version, func() { r.cache.known.addPage(want, page) })
	}
	return page, err
}

// prefetch reads items into the cache. The reads are concurrent, so a distant store combines them.
func (r *cachedReader) prefetch(ctx context.Context, m *durablepb.MapInfo, keys [][]byte) {
	var wanted []shardstate.ItemRange
	budget := r.cache.budget
	r.cache.at(r.version, func() {
		wanted = r.missing(m, keys)
		if len(wanted) > 1 && r.cache.charged > budget.share()/2 { // or it might overflow before the items are used
			r.cache.empty()
			wanted = r.missing(m, keys)
		}
	})
	n := int64(len(wanted))
	running := budget.prefetches.Add(n)
	defer budget.prefetches.Add(-n)
	if n < 2 || running > maxPrefetches {
		return
	}
	var reads sync.WaitGroup
	for _, want := range wanted {
		reads.Go(func() { _, _ = r.load(ctx, want) }) // the turn that needs the item reads it again
	}
	reads.Wait()
}

// missing returns the reads for as many unknown keys as fit into the cache, whose lock it needs.
func (r *cachedReader) missing(m *durablepb.MapInfo, keys [][]byte) (wanted []shardstate.ItemRange) {
	seen, fit := map[string]bool{}, r.fit(m)
	for _, key := range keys {
		want := single(m.Id, key)
		if _, known := r.cache.known.page(want); !known && !seen[string(key)] && len(wanted) < fit {
			wanted, seen[string(key)] = append(wanted, want), true
		}
	}
	return wanted
}

// Prefetch reads some items of a map together, so that this turn and the next ones need not wait for each. It
// is only a hint, and does nothing unless the draft's store comes from [Journal.Cached].
func (d *Draft) Prefetch(ctx context.Context, name string, keys [][]byte) {
	r, cached := d.store.(*cachedReader)
	m := d.before.Map(name)
	if !cached || m == nil || !bytes.Equal(m.Id, d.Info(name).Id) {
		return
	}
	r.prefetch(ctx, m, slices.DeleteFunc(slices.Clone(keys), func(key []byte) bool {
		return len(key) > MaxKeyBytes || bytes.Compare(key, m.HighestKey) > 0 || d.recent.items[address(m.Id, key)] != nil
	}))
}

// Peek returns an item as it was before the turn if it is cached, and otherwise nil.
func (d *Draft) Peek(name string, key []byte) (item *durablepb.Item) {
	if r, cached := d.store.(*cachedReader); cached && d.before.Map(name) != nil {
		r.cache.at(r.version, func() { item, _ = r.cache.known.items.Get(address(d.before.Map(name).Id, key)) })
	}
	return item
}
