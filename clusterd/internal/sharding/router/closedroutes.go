package router

import (
	"context"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// After a move, messages on the new route could overtake those that the old home still has to forward. So a new
// route is closed at first: the node buffers its own messages for it. Each node opens its routes by itself, so
// its backlog delays no other. See "Order" in placement/protocol.md.

// setRoute records a new route. It is closed unless nothing can be under way by another node.
func (t *Tokens) setRoute(a placement.Route) {
	kind := t.table.forKind(a.Kind)
	rt := kind.newRoute(a.To, uint64(a.Epoch), t.links.to(a.To))
	var first []*route // their moves may have settled before this node joined, so no home would have them opened
	kind.replace(a.Slots, func(old *route) *route {
		switch {
		case a.To.Address == "" || a.Epoch.IsIssued():
			return rt.afterLossOf(old)
		case old.isClosed():
			return rt.close(old.closed.previous, member.Node{})
		case old == nil || old.to.Address == "":
			first = append(first, rt.close(nil, member.Node{}))
			return first[len(first)-1]
		case old.to.Address == t.self || old.to == a.To:
			return rt
		}
		return rt.close(old, member.Node{})
	})
	for _, rt := range first {
		t.startOpening(a.Kind, rt)
	}
}

// recordFormerHome lets the closed routes to this node open, since their tokens are here.
func (t *Tokens) recordFormerHome(a placement.Run) {
	t.table.forKind(a.Kind).replace(a.Slots, func(rt *route) *route {
		switch {
		case rt == nil || !rt.isClosed() && a.From.Address == "":
			return rt
		case !rt.isClosed():
			return rt.close(nil, a.From)
		case a.From.Address == "":
			return rt.closed.opened
		}
		return rt.closed.opened.close(rt.closed.previous, a.From)
	})
}

// awaitsToken reports whether rt leads to this node, whose hand-off has not arrived yet.
func (r *Router) awaitsToken(rt *route) bool {
	return rt.isClosed() && rt.to.Address == r.self && rt.closed.from.Address == ""
}

// awaitsRoute reports whether the local messages of a queue wait for their route to open.
func (r *Router) awaitsRoute(q *queue) bool { return r.table.lookup(q.slot.key).isClosed() }

// startOpening opens a closed route in the background, unless that has begun or is not possible yet.
func (t *Tokens) startOpening(kind string, rt *route) {
	if t.awaitsToken(rt) || rt.closed.opening.Swap(true) {
		return
	}
	ctx := t.waits.Load().ctx
	go func() {
		defer rt.closed.opening.Store(false) // further slots may be getting this route during the scan
		var closed routeSpans
		for slot := range uint16(slots.Count) {
			if rt.table.routes[slot].Load() == rt {
				closed = closed.with(slot, rt)
			}
		}
		t.open(ctx, kind, closed, func() { t.awaitArrival(ctx, kind, closed.slots(), rt) })
	}()
}

// closedRoutes returns the routes of those slots that can be opened.
func (t *Tokens) closedRoutes(kind string, set *slotset.Set) routeSpans {
	return slices.DeleteFunc(t.table.spans(kind, set), func(s routeSpan) bool { return !s.isClosed() || t.awaitsToken(s.route) })
}

// open opens the closed routes of slots, and releases their messages. It first waits until this node's messages
// on the previous routes have reached the new home, and until arrival returns.
func (t *Tokens) open(ctx context.Context, kind string, closed routeSpans, arrival func()) {
	set := closed.slots()
	var waits sync.WaitGroup
	waits.Go(arrival)
	t.awaitSenders(ctx, kind, set)
	oldHomes := slotsByNode{}
	for _, s := range closed {
		if previous := s.closed.previous; previous != nil && previous.used.Load() {
			oldHomes.add(previous.to, s)
		}
	}
	oldHomes.each(func(home member.Node, moved *slotset.Set) {
		if t.View().Find(home) != nil && barrier.Flush(ctx, t.sys, home.Address) == nil {
			t.ask(ctx, home, forwardedID, t.describe(kind, moved))
		}
	})
	if waits.Wait(); ctx.Err() != nil {
		return
	}
	for _, s := range closed {
		for slot := s.first; slot <= s.last; slot++ {
			s.table.routes[slot].CompareAndSwap(s.route, s.closed.opened)
		}
	}
	for _, s := range t.pendingSlots(kind, set) {
		s.shard.Lock()
		t.drainSlot(s)
	}
}

// awaitSenders waits until no local sender is on its way to the send queue with a message for the slots, and
// reports whether that was so before ctx ended.
func (t *Tokens) awaitSenders(ctx context.Context, kind string, set *slotset.Set) bool {
	table := t.table.find(kind)
	return table == nil || pollEach(ctx, slices.Collect(set.Slots()), func(slot uint16) bool {
		return table.senders[slot].Load() == 0 || !table.routes[slot].Load().isClosed()
	})
}

// awaitArrival waits until the home that rt names has what the former home held for the slots. A sender that has
// moved here may have left messages there.
func (t *Tokens) awaitArrival(ctx context.Context, kind string, set *slotset.Set, rt *route) {
	if rt.to.Address == t.self {
		t.awaitFormerHomes(ctx, kind, set)
	} else {
		t.ask(ctx, rt.to, arrivedID, t.describe(kind, set))
	}
}

// awaitFormerHomes waits until this node has what the senders of hand-offs held for the slots.
func (t *Tokens) awaitFormerHomes(ctx context.Context, kind string, set *slotset.Set) {
	homes := slotsByNode{}
	for _, s := range t.closedRoutes(kind, set) {
		homes.add(s.closed.from, s)
	}
	homes.each(func(home member.Node, moved *slotset.Set) { t.ask(ctx, home, forwardedID, t.describe(kind, moved)) })
}

// handleSettle has all members open their routes to slots that have come here. The slots may then move again,
// so a message is never under way by more than one former home.
func (t *Tokens) handleSettle(a placement.Settle) {
	w, routes := t.waits.Load(), t.describe(a.Kind, a.Slots)
	opened := make(chan struct{})
	go func() {
		defer close(opened)
		t.open(w.ctx, a.Kind, t.closedRoutes(a.Kind, a.Slots), func() { t.awaitFormerHomes(w.ctx, a.Kind, a.Slots) })
	}()
	go func() {
		ctx, cancel := t.withinLeave(w)
		defer cancel()
		if t.awaitSendersBriefly(ctx, a.Kind, a.Slots) {
			select {
			case <-opened:
			case <-ctx.Done():
			}
		}
		var asks sync.WaitGroup
		for _, m := range t.View().Members {
			asks.Go(func() { t.ask(ctx, m.Node, openID, routes) })
		}
		asks.Wait()
		t.noteTimeout(w, ctx.Err())
		if w.ctx.Err() == nil {
			t.markSettled(a.Kind, a.Slots)
			t.cfg.Step(placement.Settled(a))
		}
	}()
}

// awaitSendersBriefly is awaitSenders for a move, which must not wait for a codec that hangs.
func (t *Tokens) awaitSendersBriefly(ctx context.Context, kind string, set *slotset.Set) bool {
	ctx, cancel := context.WithTimeout(ctx, barrier.Timeout)
	defer cancel()
	return t.awaitSenders(ctx, kind, set)
}

// slotsByNode groups slots, so that each node gets one request.
type slotsByNode map[member.Node]*slotset.Set

func (m slotsByNode) add(n member.Node, s routeSpan) {
	if m[n] == nil {
		m[n] = new(slotset.Set)
	}
	m[n].AddRange(s.first, s.last)
}

// each calls f for all nodes concurrently, and waits for the calls.
func (m slotsByNode) each(f func(member.Node, *slotset.Set)) {
	var calls sync.WaitGroup
	for n, set := range m { // order: concurrent
		calls.Go(func() { f(n, set) })
	}
	calls.Wait()
}
