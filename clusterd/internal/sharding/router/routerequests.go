package router

import (
	"context"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/internal/sharding/wire"
	"github.com/pando-go/pando/seedjoin/member"
)

// The requests with which nodes confirm the end of a route. Each carries a [placement.Correction] with the
// caller's routes to the slots in question, and the reply is empty. The receiver replies once:
const (
	requestPrefix = "$routes/"
	forwardedID   = requestPrefix + "forwarded" // the next homes have what it had for the slots, or for any if none is named
	arrivedID     = requestPrefix + "arrived"   // it has the slots, and what their former homes held for them
	openID        = requestPrefix + "open"      // it has opened those routes, and what it had for them has arrived
	leavingID     = requestPrefix + "leaving"   // its messages by way of the caller have reached their homes
)

// requestProcess receives the requests. Only their sender waits for them, so a lost one is no dead letter.
type requestProcess struct{ ProcessFunc }

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (requestProcess) SuppressDeadLetter() {}

// describe returns this node's routes to slots.
func (t *Tokens) describe(kind string, set *slotset.Set) placement.Correction {
	routes := placement.Correction{Kind: kind}
	for _, s := range t.table.spans(kind, set).withHome() {
		routes.Current = placement.AppendSpan(routes.Current, placement.Span{First: s.first, Last: s.last, Node: s.to, Epoch: placement.Epoch(s.epoch)})
	}
	return routes
}

// ask sends a request to another member that routes messages. It returns when that has replied or makes no
// progress, or when ctx ends.
func (t *Tokens) ask(ctx context.Context, to member.Node, id string, routes placement.Correction) {
	view := t.View()
	if to.Address == t.self || !view.Routers[to] {
		return
	}
	request, err := wire.Append(nil, placement.Message{View: view.Number, Body: routes})
	if err == nil {
		err = barrier.Ask(ctx, t.sys, pa.NewPID(to.Address, id), request)
	}
	if err != nil {
		t.log.Debug("route not confirmed", "to", to, "request", id, "error", err)
	}
}

// receiveRequest answers a request in the background.
func (t *Tokens) receiveRequest(id string, msg any) {
	_, body, caller := pa.UnwrapEnvelope(msg)
	request, _ := body.([]byte)
	m, err := wire.Decode(request)
	routes, ok := m.Body.(placement.Correction)
	if !ok || caller == nil {
		t.log.Debug("route request refused", "request", id, "error", err)
		return
	}
	ctx := t.waits.Load().ctx
	go func() {
		switch id {
		case forwardedID:
			t.handleForwarded(ctx, routes)
		case arrivedID:
			t.handleArrived(ctx, routes)
		case openID:
			t.handleOpen(ctx, m, routes)
		case leavingID:
			t.awaitLinks(ctx, func(l *link) bool { return l.to.Address == caller.Address })
		}
		t.sys.Proto().Root.Send(caller, new(shardpb.Flushed))
	}()
}

func (t *Tokens) handleForwarded(ctx context.Context, routes placement.Correction) {
	if routes.Kind == "" {
		t.awaitForwarded(ctx)
		return
	}
	set := slotsOf(routes)
	pollEach(ctx, slices.Collect(set.Slots()), func(slot uint16) bool { return t.stateOf(key{routes.Kind, slot}) != inTransit })
	t.awaitQueues(ctx, pendingQueuesOf(t.pendingSlots(routes.Kind, set)), (*queue).forwardsSince)
	homes := slotsByNode{}
	for _, s := range t.table.spans(routes.Kind, set).withHome() {
		homes.add(s.to, s)
	}
	homes.each(func(home member.Node, _ *slotset.Set) { _ = barrier.Flush(ctx, t.sys, home.Address) })
}

func (t *Tokens) handleArrived(ctx context.Context, routes placement.Correction) {
	if t.awaitRoutes(ctx, routes) {
		t.awaitFormerHomes(ctx, routes.Kind, slotsOf(routes))
	}
}

func (t *Tokens) handleOpen(ctx context.Context, m placement.Message, routes placement.Correction) {
	t.cfg.Step(placement.Packet{Peer: member.Node{Address: t.self, UID: t.sys.UID()}, Message: m})
	brief, cancel := context.WithTimeout(ctx, barrier.Timeout) // this node may lack the view
	defer cancel()
	if set := slotsOf(routes); t.awaitRoutes(brief, routes) && t.awaitSendersBriefly(brief, routes.Kind, set) {
		t.open(ctx, routes.Kind, t.closedRoutes(routes.Kind, set), func() {}) // the home has awaited the arrival
		t.handleForwarded(ctx, routes)
	}
}

// awaitRoutes waits until this node has these routes or later ones, and the tokens of those that lead here. It
// reports whether that was so before ctx ended.
func (t *Tokens) awaitRoutes(ctx context.Context, routes placement.Correction) bool {
	return pollEach(ctx, slices.Clone(routes.Current), func(span placement.Span) bool {
		for slot := span.First; slot <= span.Last; slot++ {
			if rt := t.table.lookup(key{routes.Kind, slot}); rt == nil || rt.to.Address != "" && rt.epoch < uint64(span.Epoch) || t.awaitsToken(rt) {
				return false
			}
		}
		return true
	})
}

func slotsOf(routes placement.Correction) *slotset.Set {
	set := new(slotset.Set)
	for _, span := range routes.Current {
		set.AddRange(span.First, span.Last)
	}
	return set
}

// Package shardpb cannot import package actor, so its messages are checked here.
var (
	_ actor.DeadLetterSuppression = (*shardpb.Flushed)(nil)
	_ actor.DeadLetterSuppression = (*shardpb.LateState)(nil)
)
