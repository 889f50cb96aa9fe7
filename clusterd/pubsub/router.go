package pubsub

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// Router starts a group router whose routees are a topic's subscribers on all nodes. It tracks them as
// they come and go, and skips those on unreachable members. With [actor.ConsistentHash] the routers of
// all nodes send equal keys to the same subscriber. An empty name gives the actor a generated one. It
// runs until it or the node is stopped.
//
// An entity remains a routee while it moves, and keeps its keys unless it has subscribed an adapter. Other
// subscribers on a leaving member are routees only if the topic has no others. That member waits for the
// messages in transit.
func Router[M any](n *clusterd.Node, name string, t Topic[M], r actor.Routing[M]) (actor.Ref[M], error) {
	h, err := t.mediator(n)
	if err != nil {
		return actor.Ref[M]{}, err
	}
	// A subscriber that stops leaves the topic. Its end may become known after the start of the
	// next one with that name, so the topic alone decides who is a routee.
	group, err := actor.Group(n.System(), name, nil, r, actor.KeepRoutees())
	if err != nil {
		return group, err
	}
	f := &routeeSet{topic: t.name, process: inbox.ProcessOf(h.sys.Proto(), group.PID()), change: func(text string, joins bool) {
		switch ref, err := actor.ParseRef[M](n.System(), text); {
		case err != nil:
		case joins:
			actor.AddRoutee(group, ref)
		default:
			actor.RemoveRoutee(group, ref)
		}
	}}
	f.flush = func(ctx context.Context) { _, _ = actor.Routees(ctx, group) }
	f.refresh(h, h.staying(), h.reachable())
	h.firstRouter.Do(func() { go h.watchMembership() })
	h.watcher.Tell(addRouter{f, actor.RefOf[any](n.System(), group.PID())})
	return group, nil
}

// routeeSet keeps the routees of one router. It is owned by the watcher.
type routeeSet struct {
	topic   string
	process pa.Process      // tells the router from a later one of the same name
	refs    map[string]bool // the routees, by ref
	change  func(ref string, joins bool)
	flush   func(context.Context) // waits until the router has applied the changes; any goroutine may call it

	lastResort bool // no member that stays has a subscriber
}

// refresh selects the subscribers on the members that stay or, if they have none, on all reachable ones.
func (f *routeeSet) refresh(h *mediator, staying, reachable map[string]bool) {
	nodes := staying
	if f.lastResort = !h.hasSubscriberOn(f.topic, staying); f.lastResort {
		nodes = reachable
	}
	f.update(h.routees(f.topic, nodes, reachable))
}

// update makes the routees those that are wanted.
func (f *routeeSet) update(wanted map[string]bool) {
	for text := range wanted {
		if !f.refs[text] {
			f.change(text, true)
		}
	}
	for text := range f.refs {
		if !wanted[text] {
			f.change(text, false)
		}
	}
	f.refs = wanted
}

// updateOne is update for one subscriber that has come or gone, or both. A routee is added again,
// since another actor may have its name now.
func (f *routeeSet) updateOne(text string, wanted bool) {
	if wanted {
		f.change(text, true)
		f.refs[text] = true
	} else if f.refs[text] {
		f.change(text, false)
		delete(f.refs, text)
	}
}

// watchMembership tells the watcher when a member's status or reachability may have changed, until the node ends.
func (h *mediator) watchMembership() {
	for e := range h.node.Events(context.Background()) {
		switch e.(type) {
		case engine.Snapshot, engine.MemberChanged, engine.ReachabilityChanged:
			h.notify(refresh{})
		}
	}
}

// notify tells the watcher what to look at, unless the same message is still in its mailbox.
func (h *mediator) notify(m any) {
	if _, queued := h.queued.LoadOrStore(m, nil); !queued {
		h.watcher.Tell(m)
	}
}

// routees returns the subscribers of a topic on some nodes, and the entities on all reachable ones.
func (h *mediator) routees(name string, nodes, reachable map[string]bool) map[string]bool {
	list := map[string]bool{}
	for s, routee := range h.members(name) { // order: it fills a set
		if address := h.nodeOf(s); nodes[address] || routee != s.ref && reachable[address] {
			list[routee] = true
		}
	}
	return list
}

// nodeOf returns the address of a subscription's node.
func (h *mediator) nodeOf(s subscription) string {
	ref, _ := actor.ParseRef[any](h.sys, s.ref) // a malformed ref has no address
	return ref.PID().GetAddress()
}

// hasSubscriberOn reports whether a topic has a subscriber on one of the nodes.
func (h *mediator) hasSubscriberOn(name string, nodes map[string]bool) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	t := h.topics[name]
	if t == nil {
		return false
	}
	for _, g := range t.groups { // order: any match will do
		if g.local.Len() > 0 && nodes[h.sys.Address()] {
			return true
		}
		for address := range g.remote { // order: any match will do
			if nodes[address] {
				return true
			}
		}
	}
	return false
}

// subscribed reports whether a routee is among the subscribers of a topic.
func (h *mediator) subscribed(name, ref string) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	t := h.topics[name]
	return t != nil && t.refs[ref] > 0
}
