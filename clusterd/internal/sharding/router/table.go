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

// route is the location of a slot, as far as this node knows. Slots that moved together share one. It is
// immutable except for used, so comparing pointers detects a change.
type route struct {
	to    member.Node // zero if unknown
	epoch uint64
	since time.Time
	prev  *route       // the last used earlier route, or nil; its own prev is nil
	used  *atomic.Bool // something was sent this way
	node  *pa.PID      // the PID form of to, for [actor.System.SetAskTarget]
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

// lookup returns the route of a slot; nil if nothing was ever known of it.
func (t *table) lookup(k key) *route {
	if routes := (*t.kinds.Load())[k.kind]; routes != nil {
		return routes[k.slot].Load()
	}
	return nil
}

// home returns the route of a slot, and whether its node is known.
func (t *table) home(k key) (*route, bool) {
	rt := t.lookup(k)
	return rt, rt != nil && rt.to.Address != ""
}

// set notes a new route to slots. Those that had the same route share the new one.
func (t *table) set(kind string, s *slots.Set, to member.Node, epoch uint64, now time.Time) {
	routes := t.forKind(kind)
	fresh := map[*route]*route{}
	var old, rt *route
	for slot := range s.Slots() {
		if current := routes[slot].Load(); current != old { // neighbors mostly share a route
			old, rt = current, fresh[current]
		}
		if rt == nil {
			rt = newRoute(to, epoch, now, new(atomic.Bool))
			if last := lastUsedRoute(old, now); last != nil {
				rt.prev = &route{to: last.to, epoch: last.epoch, since: last.since, used: last.used}
			}
			fresh[old] = rt
		}
		routes[slot].Store(rt)
	}
}

// lastUsedRoute returns the earlier route on which messages may still be in flight. If a slot moves
// twice in quick succession, that may be the one before old.
func lastUsedRoute(old *route, now time.Time) *route {
	if old != nil && old.prev != nil && !old.used.Load() && now.Sub(old.since) < flushWindow {
		return old.prev
	}
	return old
}

// forKind returns the routes of a kind, made if needed.
func (t *table) forKind(kind string) *kindTable {
	kinds := *t.kinds.Load()
	if routes := kinds[kind]; routes != nil {
		return routes
	}
	kinds = maps.Clone(kinds)
	routes := new(kindTable)
	kinds[kind] = routes
	t.kinds.Store(&kinds)
	return routes
}

// retainKinds deletes the routes of all kinds with tokens except the given ones, which are sorted.
func (t *table) retainKinds(kinds []string) {
	left := maps.Clone(*t.kinds.Load())
	maps.DeleteFunc(left, func(kind string, _ *kindTable) bool {
		_, found := slices.BinarySearch(kinds, kind)
		return !found && kind != groupPrefix
	})
	t.kinds.Store(&left)
}
