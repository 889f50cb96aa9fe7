package router

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/slots"
)

// listBatch is how many entities a listing visits before it releases their lock. IDs with the same hash tag
// share a slot, so one slot can hold all entities of a kind.
const listBatch = 512

// List returns a page of the in-memory entities of a kind that run on this node and whose IDs have a prefix.
// The page begins after the ID after, which need not exist, or at the start if that is "". List starts no
// entity, and its memory does not grow with their number.
func (r *Router) List(kind, prefix, after string, limit int) (page inspect.Running) {
	var ids []string
	for slot := slots.Of(after); slot < slots.Count && len(ids) <= limit; slot++ { // the slot of "" is 0
		ids = append(ids, r.smallestIDs(key{kind, slot}, prefix, after, limit+1-len(ids))...)
		after = ""
	}
	if len(ids) > limit {
		ids, page.Next = ids[:limit], ids[limit-1]
	}
	for _, id := range ids {
		page.Entities = append(page.Entities, inspect.RunningEntity{ID: id, Node: r.self})
	}
	return page
}

// smallestIDs returns the n smallest IDs that run in a slot, have a prefix and are greater than after, in order.
func (r *Router) smallestIDs(k key, prefix, after string, n int) (ids []string) {
	r.scanSlot(k, func(batch []string) {
		for _, id := range batch {
			if id <= after || !strings.HasPrefix(id, prefix) || len(ids) == n && id > ids[n-1] {
				continue
			}
			if i, seen := slices.BinarySearch(ids, id); !seen {
				ids = slices.Insert(ids[:min(len(ids), n-1)], i, id)
			}
		}
	})
	return ids
}

// scanSlot passes the IDs that run in a slot to visit, in batches and without the lock. An entity that starts
// or stops meanwhile may be omitted or passed twice, as the rules for ranging over a changing map allow.
func (r *Router) scanSlot(k key, visit func(batch []string)) {
	var batch []string
	sh, visited := r.shard(k), 0
	sh.RLock()
	if s := sh.slots[k]; s != nil {
		for id, q := range s.queues { // order: up to the caller
			if q.entity != nil {
				batch = append(batch, id)
			}
			if visited++; visited%listBatch == 0 {
				sh.RUnlock()
				visit(batch)
				batch = batch[:0]
				sh.RLock()
			}
		}
	}
	sh.RUnlock()
	visit(batch)
}
