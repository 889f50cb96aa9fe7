package router

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// route is where a slot of a kind is, as far as this node knows. It is shared
// by the slots that came to be there together, and but for used it never
// changes, so a pointer to it tells whether anything is new.
type route struct {
	to    member.Node // zero: nobody knows
	epoch uint64
	since time.Time
	prev  *route       // the way that messages took last before this one, without its own prev; nil = none
	used  *atomic.Bool // something was sent this way
	node  *pa.PID      // to, for [actor.System.Passed]
}

// newRoute is called for each change of a home.
func newRoute(to member.Node, epoch uint64, since time.Time, used *atomic.Bool) *route {
	return &route{to: to, epoch: epoch, since: since, used: used, node: actor.NodePID(to.Address, to.UID)}
}

// table has the routes of all kinds. Any goroutine may read it; an owner's goroutine
// writes.
type table struct {
	kinds atomic.Pointer[map[string]*kindTable] // replaced, never changed
}

type kindTable [slots.Count]atomic.Pointer[route]

// at returns the route of a slot; nil if nothing was ever known of it.
func (t *table) at(k key) *route {
	if of := (*t.kinds.Load())[k.kind]; of != nil {
		return of[k.slot].Load()
	}
	return nil
}

// home returns where a slot is; false if nobody knows.
func (t *table) home(k key) (*route, bool) {
	way := t.at(k)
	return way, way != nil && way.to.Address != ""
}

// set notes a new way to slots. Those that had the same way share the new one.
func (t *table) set(kind string, s *slots.Set, to member.Node, epoch uint64, now time.Time) {
	of := t.of(kind)
	fresh := map[*route]*route{}
	for slot := range s.Slots() {
		old := of[slot].Load()
		way := fresh[old]
		if way == nil {
			way = newRoute(to, epoch, now, new(atomic.Bool))
			if last := lastUsed(old, now); last != nil {
				way.prev = &route{to: last.to, epoch: last.epoch, since: last.since, used: last.used}
			}
			fresh[old] = way
		}
		of[slot].Store(way)
	}
}

// lastUsed returns the way before a new one that messages may still be under way
// by: where a slot moves on at once, that is not always the last.
func lastUsed(old *route, now time.Time) *route {
	if old != nil && old.prev != nil && !old.used.Load() && now.Sub(old.since) < flushWithin {
		return old.prev
	}
	return old
}

// of returns the routes of a kind, made if needed.
func (t *table) of(kind string) *kindTable {
	kinds := *t.kinds.Load()
	if of := kinds[kind]; of != nil {
		return of
	}
	kinds = maps.Clone(kinds)
	of := new(kindTable)
	kinds[kind] = of
	t.kinds.Store(&kinds)
	return of
}

// keep forgets where tokens are, but for those of some kinds, which are sorted.
func (t *table) keep(kinds []string) {
	left := maps.Clone(*t.kinds.Load())
	maps.DeleteFunc(left, func(kind string, _ *kindTable) bool {
		_, found := slices.BinarySearch(kinds, kind)
		return !found && kind != groupPrefix
	})
	t.kinds.Store(&left)
}
