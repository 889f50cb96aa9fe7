package meter

import (
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// ranking finds the busiest, the costliest and the slowest entities in fixed memory. Entities are hashed into buckets,
// each of which runs the Space-Saving algorithm (Metwally, Agrawal and El Abbadi, 2005). An entity with
// more than 1/ways of its bucket's calls, or of their time, is always in the bucket.
type ranking [64]struct {
	mu sync.Mutex
	window[bucket]
}

// ways is the maximum length of a table.
const ways = 8

type bucket struct{ busy, costly, slow table }

type table []entry

type entry struct {
	method *Method
	id     string
	score  uint64        // the entry with the lowest is evicted
	calls  uint64        // since the entity entered the table
	took   time.Duration // the maximum in a slow table, and otherwise the sum
}

func (e *entry) ref() inspect.Ref {
	return inspect.Ref{Kind: e.method.kind.Name, ID: e.id, Node: e.method.kind.meter.node}
}

// find returns the entry of a call's entity, or else the entry that it would replace.
func (t *table) find(call entry) (e *entry, found bool) {
	for i := range *t {
		candidate := &(*t)[i]
		if candidate.id == call.id && candidate.method.kind == call.method.kind {
			return candidate, true
		}
		if e == nil || candidate.score < e.score {
			e = candidate
		}
	}
	if len(*t) < ways {
		*t = append(*t, entry{method: call.method, id: call.id})
		return &(*t)[len(*t)-1], true
	}
	return e, false
}

// count adds a call, and raises the score of its entity.
func (t *table) count(call entry, score uint64) {
	e, found := t.find(call)
	if !found {
		*e = entry{method: call.method, id: call.id, score: e.score}
		call.calls = 1 // one sample among many entities is evidence of only one call
	}
	e.score += score
	e.calls += call.calls
	e.took += call.took * time.Duration(call.calls)
}

// addTo adds the table's entries to sums.
func (t table) addTo(sums map[inspect.Ref]entry) {
	for _, e := range t {
		sum := sums[e.ref()]
		sums[e.ref()] = entry{calls: sum.calls + e.calls, took: sum.took + e.took}
	}
}

func (r *ranking) add(now time.Duration, call entry) {
	w := &r[xxhash.Sum64String(call.id)%uint64(len(r))]
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.advance(now)
	b.busy.count(call, call.calls)
	b.costly.count(call, call.calls*uint64(call.took))
	if e, _ := b.slow.find(call); call.took > e.took {
		*e, e.score = call, uint64(call.took)
	}
}

// read returns all entities in the tables, in no order.
func (r *ranking) read(now time.Duration) (all inspect.Activity) {
	busy, costly, slow := map[inspect.Ref]entry{}, map[inspect.Ref]entry{}, map[inspect.Ref]entry{}
	for i := range r {
		w := &r[i]
		w.mu.Lock()
		w.advance(now)
		for _, b := range []bucket{w.current, w.previous} {
			b.busy.addTo(busy)
			b.costly.addTo(costly)
			for _, e := range b.slow {
				if e.took > slow[e.ref()].took {
					slow[e.ref()] = e
				}
			}
		}
		w.mu.Unlock()
	}
	for ref, e := range costly { // order: up to the caller
		if e.took > 0 {
			all.Costliest = append(all.Costliest, inspect.Costly{Ref: ref, Share: perSecond(uint64(e.took), now) / float64(time.Second)})
		}
	}
	for ref, e := range busy { // order: up to the caller
		all.Busiest = append(all.Busiest, inspect.Busy{Ref: ref, Rate: perSecond(e.calls, now), Mean: e.took.Seconds() / float64(e.calls)})
	}
	for ref, e := range slow { // order: up to the caller
		all.Slowest = append(all.Slowest, inspect.Slow{Ref: ref, Method: e.method.Name, Seconds: e.took.Seconds()})
	}
	return all
}
