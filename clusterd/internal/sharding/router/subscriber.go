package router

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/inbox"
)

// An entity renews its subscriptions in Started. Publications go straight into its mailbox, and would overtake
// those that its former instance has left unhandled, which are still being forwarded. So for an entity that
// subscribes after a move, direct messages wait for the route to open like those of any other local sender.

// ContinuesSubscription reports whether a subscriber is an entity that has just moved to this node, and that
// is in its Started, or an adapter to one. If so, the messages to that actor stay behind its former mailbox.
// r may be nil.
func (r *Router) ContinuesSubscription(subscriber *pa.PID) bool {
	if r == nil || r.tokens == nil {
		return false
	}
	if a, ok := inbox.ProcessOf(r.sys.Proto(), subscriber).(adapter); ok {
		target := a.AdapterTarget()
		return target.Address == r.self && r.ContinuesSubscription(target)
	}
	q, ok := r.tokens.arriving.Load(subscriber.Id)
	if ok {
		q.(*queue).holdsDirect.Store(true)
	}
	return ok
}

// adapter is the process of a ref from actor.Adapt.
type adapter interface{ AdapterTarget() *pa.PID }

// mayHaveMoved reports whether the entity's slot has come from another node a moment ago.
func (e *entity) mayHaveMoved() bool {
	return e.state != nil || e.tokens.awaitsRoute(e.queue)
}

// PostUserMessage takes a message to the actor itself. The router posts its messages to e.Box.
func (e *entity) PostUserMessage(msg any) {
	if !e.queue.holdsDirect.Load() || !isUserMessage(pa.UnwrapEnvelopeMessage(msg)) || !e.holdDirect(msg) {
		e.Box.PostUserMessage(msg)
	}
}

// holdDirect buffers a message until the route opens, or returns false if it need not wait.
func (e *entity) holdDirect(msg any) bool {
	t, q := e.tokens, e.queue
	q.lock()
	if e.isDetached() {
		q.unlock()
		return false
	}
	if len(q.inbound) == 0 && len(q.local) == 0 && t.keepsArrivalOrder(q) {
		q.holdsDirect.Store(false)
		q.unlock()
		return false
	}
	t.addBuffered(q.slot, 1)
	q.local = append(q.local, t.newBuffered(q.slot.key, target{kind: q.slot.kind, id: q.id, admitted: q.isBounded()}, msg))
	t.drain(q)
	return true
}
