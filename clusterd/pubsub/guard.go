package pubsub

import (
	"errors"
	"maps"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/inbox"
)

// guard ends the subscriptions of actors that have stopped, and keeps the routers in step
// with the subscribers.
type guard struct {
	mediator  *mediator
	routers   map[string]*follower          // by the router's ref
	topics    map[string]map[*follower]bool // the same by topic
	reachable map[string]bool               // as the routers know it
}

func newGuard(h *mediator) *guard {
	return &guard{mediator: h, routers: map[string]*follower{}, topics: map[string]map[*follower]bool{}}
}

// What a guard is told, beside each subscription that changes in a topic with a router.
type (
	watch struct {
		who     *pa.PID
		process pa.Process
	}
	follow struct {
		follower *follower
		router   actor.Ref[any]
	}
	refresh struct{}
)

// Receive watches whom it hears of.
func (g *guard) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case watch:
		ref := actor.RefOf[any](c.System(), m.who)
		if c.Watch(ref); inbox.Of(c.System().Proto(), m.who) != m.process { // the watch may have met the next of that name
			return g.ended(c, ref.String(), m.who)
		}
	case follow:
		c.Watch(m.router)
		g.enter(m.router.String(), m.follower)
	case refresh:
		g.mediator.queued.Delete(m)
		g.refresh()
	case subscription:
		g.mediator.queued.Delete(m)
		wanted := g.mediator.reaches(m.ref, g.reachable) && g.mediator.subscribed(m.topic, m.ref)
		for f := range g.topics[m.topic] { // order: each by itself
			f.renew(m.ref, wanted)
		}
	}
	return nil
}

// enter notes a router, which may have the name of one whose end is not known yet.
func (g *guard) enter(router string, f *follower) {
	g.forget(router)
	g.refresh()
	if g.topics[f.topic] == nil {
		g.topics[f.topic] = map[*follower]bool{}
		g.mediator.routed.Store(f.topic, nil)
	}
	g.routers[router], g.topics[f.topic][f] = f, true
	f.update(g.mediator.wanted(f.topic, g.reachable))
}

func (g *guard) forget(router string) {
	f := g.routers[router]
	if f == nil {
		return
	}
	delete(g.routers, router)
	if delete(g.topics[f.topic], f); len(g.topics[f.topic]) == 0 {
		delete(g.topics, f.topic)
		g.mediator.routed.Delete(f.topic)
	}
}

// refresh has the routers follow a change of reachability.
func (g *guard) refresh() {
	if now := g.mediator.reachable(); !maps.Equal(now, g.reachable) {
		g.reachable = now
		for _, f := range g.routers { // order: each by itself
			f.update(g.mediator.wanted(f.topic, now))
		}
	}
}

// Terminated hears of an actor that has stopped.
func (g *guard) Terminated(c *actor.Context[any], who actor.Gone) error {
	return g.ended(c, who.Ref, who.PID)
}

// ended forgets a subscriber or a router, unless it is the successor of the actor that has stopped.
func (g *guard) ended(c *actor.Context[any], ref string, who *pa.PID) error {
	stays, err := g.mediator.ended(ref, who)
	if f := g.routers[ref]; f != nil && f.process != nil && f.process == inbox.Of(c.System().Proto(), who) {
		stays = f.process
	} else {
		g.forget(ref)
	}
	if stays != nil { // the watch may have ended with the one before it
		c.After(inbox.WatchAgain, watch{who, stays})
	}
	if errors.Is(err, clusterd.ErrStopped) {
		return nil
	}
	return err
}
