package router

import (
	"maps"
	"slices"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// route is the location of a slot, as far as this node knows. Slots that moved together share one. Its location
// is immutable, so comparing pointers detects a change.
type route struct {
	to     member.Node // zero if unknown
	epoch  uint64
	node   *pa.PID     // the PID form of to, for [actor.ServiceHandle.SetAskTarget]
	lost   *pa.PID     // the slot's last home, if that did not hand it off; see [Router.IsHome]
	table  *kindTable  // the table that has the route
	link   *link       // records the messages that need a confirmation
	closed *closure    // nil if this node's own messages may take the route
	used   atomic.Bool // something was sent this way

	lastHere bool // the route is open, and this node is the last known primary of its durable shard
}

// closure is what a closed route waits for; see [Tokens.open].
type closure struct {
	opened   *route      // the same route, open
	previous *route      // the last open route, or nil
	from     member.Node // on the new home, the sender of the hand-off once that has arrived
	opening  atomic.Bool
}

// newRoute returns an open route.
func (k *kindTable) newRoute(to member.Node, epoch uint64, l *link) *route {
	return &route{to: to, epoch: epoch, node: actor.NodePID(to.Address, to.UID), table: k, link: l}
}

// close returns a closed copy of an open route.
func (rt *route) close(previous *route, from member.Node) *route {
	c := &closure{opened: rt, previous: previous, from: from}
	return &route{to: rt.to, epoch: rt.epoch, node: rt.node, table: rt.table, link: rt.link, closed: c}
}

// afterLossOf returns a copy of an open route that remembers the home of old, which may be nil.
func (rt *route) afterLossOf(old *route) *route {
	if old == nil {
		return rt
	}
	next := rt.table.newRoute(rt.to, rt.epoch, rt.link)
	if next.lost = old.lost; old.to.Address != "" {
		next.lost = old.node
	}
	return next
}

// isClosed reports whether this node's own messages must wait. rt may be nil.
func (rt *route) isClosed() bool { return rt != nil && rt.closed != nil }

// beginSend counts a local sender that is about to use rt, so that the next route stays closed until its
// message is in the send queue. It returns false if the route has changed. Otherwise endSend must follow.
func (rt *route) beginSend(k key) bool {
	if rt.table.senders[k.slot].Add(1); rt.table.routes[k.slot].Load() != rt {
		rt.endSend(k)
		return false
	}
	return true
}

func (rt *route) endSend(k key) { rt.table.senders[k.slot].Add(-1) }

// table has the routes of all kinds. Any goroutine may read it and open a route; an owner's goroutine makes
// all other changes.
type table struct {
	kinds atomic.Pointer[map[string]*kindTable] // replaced, never changed
}

type kindTable struct {
	routes  [slots.Count]atomic.Pointer[route]
	senders [slots.Count]atomic.Int32 // see [route.beginSend]
}

// find returns the routes of a kind, or nil.
func (t *table) find(kind string) *kindTable { return (*t.kinds.Load())[kind] }

// lookup returns the route of a slot; nil if nothing was ever known of it.
func (t *table) lookup(k key) *route {
	if kind := t.find(k.kind); kind != nil {
		return kind.routes[k.slot].Load()
	}
	return nil
}

// home returns the route of a slot, and whether its node is known.
func (t *table) home(k key) (*route, bool) {
	rt := t.lookup(k)
	return rt, rt != nil && rt.to.Address != ""
}

// replace gives slots the route that next returns for their current one, which may be nil. Slots that had the
// same route share the new one.
func (k *kindTable) replace(s *slotset.Set, next func(*route) *route) {
	fresh := map[*route]*route{}
	var old, rt *route
	for slot := range s.Slots() {
		if current := k.routes[slot].Load(); current != old { // neighbors mostly share a route
			old, rt = current, fresh[current]
		}
		if rt == nil {
			rt = next(old)
			fresh[old] = rt
		}
		k.routes[slot].Store(rt)
	}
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

// spans returns the routes of those slots that have one.
func (t *table) spans(kind string, set *slotset.Set) (list routeSpans) {
	k := t.find(kind)
	if k == nil {
		return nil
	}
	for slot := range set.Slots() {
		if rt := k.routes[slot].Load(); rt != nil {
			list = list.with(slot, rt)
		}
	}
	return list
}

// routeSpan is a range of slots that have the same route, as neighbors mostly do.
type routeSpan struct {
	*route
	first, last uint16
}

// routeSpans is in the order of the slots.
type routeSpans []routeSpan

// with appends a slot.
func (l routeSpans) with(slot uint16, rt *route) routeSpans {
	if n := len(l) - 1; n >= 0 && l[n].route == rt && l[n].last+1 == slot {
		l[n].last = slot
		return l
	}
	return append(l, routeSpan{rt, slot, slot})
}

// withHome removes the routes whose node is unknown.
func (l routeSpans) withHome() routeSpans {
	return slices.DeleteFunc(l, func(s routeSpan) bool { return s.to.Address == "" })
}

func (l routeSpans) slots() *slotset.Set {
	set := new(slotset.Set)
	for _, s := range l {
		set.AddRange(s.first, s.last)
	}
	return set
}
