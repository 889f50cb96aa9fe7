package pubsub

import (
	"errors"
	"maps"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// watcher ends the subscriptions of actors that have stopped, and keeps the routers in step
// with the subscribers.
type watcher struct {
	mediator  *mediator
	routers   map[string]*routeeSet          // by the router's ref
	topics    map[string]map[*routeeSet]bool // the same by topic
	reachable map[string]bool                // as the routers know it
	staying   map[string]bool                // likewise
}

func newWatcher(h *mediator) *watcher {
	return &watcher{mediator: h, routers: map[string]*routeeSet{}, topics: map[string]map[*routeeSet]bool{}}
}

// What a watcher is told, beside each subscription that changes in a topic with a router.
type (
	watch struct {
		who     *pa.PID
		process pa.Process
	}
	addRouter struct {
		routees *routeeSet
		router  actor.Ref[any]
	}
	refresh        struct{}
	refreshRouters struct{ refresh } // an ask, whose reply lists the routers
)

var (
	_ actor.DeadLetterSuppression = watch{}
	_ actor.DeadLetterSuppression = addRouter{}
	_ actor.DeadLetterSuppression = refresh{}
	_ actor.DeadLetterSuppression = subscription{}
	_ actor.Watcher[any]          = (*watcher)(nil)
)

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (watch) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (addRouter) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (refresh) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (subscription) SuppressDeadLetter() {}

// Receive watches subscribers and routers, and updates the routees.
func (g *watcher) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case watch:
		ref := actor.RefOf[any](c.System(), m.who)
		c.Watch(ref)
		if inbox.ProcessOf(c.System().Proto(), m.who) != m.process { // the watch may be on a successor with the same name
			return g.handleStopped(c, ref.String(), m.who)
		}
	case addRouter:
		c.Watch(m.router)
		g.addRouter(m.router.String(), m.routees)
	case refresh:
		g.mediator.queued.Delete(m)
		g.refresh()
	case refreshRouters:
		g.refresh()
		c.Reply(slices.Collect(maps.Values(g.routers)))
	case subscription:
		g.mediator.queued.Delete(m)
		g.handleChange(m)
	}
	return nil
}

// handleChange updates a topic's routers after a subscription has begun or ended.
func (g *watcher) handleChange(s subscription) {
	h, nodes := g.mediator, g.staying
	lastResort := !h.hasSubscriberOn(s.topic, g.staying)
	if lastResort {
		nodes = g.reachable
	}
	ref, err := actor.ParseRef[any](h.sys, s.ref)
	if err != nil {
		return
	}
	routee, address := h.routee(s.ref, ref.PID()), ref.PID().Address
	subscribed := h.subscribed(s.topic, routee)
	for f := range g.topics[s.topic] { // order: each by itself
		if f.lastResort != lastResort {
			f.refresh(h, g.staying, g.reachable)
		}
		if routee == s.ref {
			f.updateOne(routee, subscribed && nodes[address])
		} else { // an entity may have another subscription on its next node
			f.updateOne(routee, subscribed && (g.reachable[address] || f.refs[routee]))
		}
	}
}

// addRouter registers a router. It replaces a stopped one of the same name whose Terminated is
// pending.
func (g *watcher) addRouter(router string, f *routeeSet) {
	g.removeRouter(router)
	g.refresh()
	if g.topics[f.topic] == nil {
		g.topics[f.topic] = map[*routeeSet]bool{}
		g.mediator.routed.Store(f.topic, nil)
	}
	g.routers[router], g.topics[f.topic][f] = f, true
	f.refresh(g.mediator, g.staying, g.reachable)
}

func (g *watcher) removeRouter(router string) {
	f := g.routers[router]
	if f == nil {
		return
	}
	delete(g.routers, router)
	delete(g.topics[f.topic], f)
	if len(g.topics[f.topic]) == 0 {
		delete(g.topics, f.topic)
		g.mediator.routed.Delete(f.topic)
	}
}

// refresh has the routers follow a change of the members.
func (g *watcher) refresh() {
	staying, reachable := g.mediator.staying(), g.mediator.reachable()
	if !maps.Equal(staying, g.staying) || !maps.Equal(reachable, g.reachable) {
		g.staying, g.reachable = staying, reachable
		for _, f := range g.routers { // order: each by itself
			f.refresh(g.mediator, staying, reachable)
		}
	}
}

// Terminated cleans up after a stopped subscriber or router.
func (g *watcher) Terminated(c *actor.Context[any], who actor.Gone) error {
	return g.handleStopped(c, who.Ref, who.PID)
}

// handleStopped forgets a subscriber or a router, unless it is the successor of the actor that has stopped.
func (g *watcher) handleStopped(c *actor.Context[any], ref string, who *pa.PID) error {
	successor, err := g.mediator.removeStopped(ref, who)
	if f := g.routers[ref]; f != nil && f.process != nil && f.process == inbox.ProcessOf(c.System().Proto(), who) {
		successor = f.process
	} else {
		g.removeRouter(ref)
	}
	if successor != nil { // the watch may have ended with the one before it
		c.After(inbox.RewatchDelay, watch{who, successor})
	}
	if errors.Is(err, clusterd.ErrStopped) {
		return nil
	}
	return err
}
