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
	hub       *hub
	routers   map[string]*follower          // by the router's ref
	topics    map[string]map[*follower]bool // the same by topic
	reachable map[string]bool               // as the routers know it; nil = they differ
}

func newGuard(h *hub) *guard {
	return &guard{hub: h, routers: map[string]*follower{}, topics: map[string]map[*follower]bool{}}
}

// What a guard is told.
type (
	subscribed struct {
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
	case subscribed:
		ref := actor.RefOf[any](c.System(), m.who)
		if c.Watch(ref); inbox.Of(c.System().Proto(), m.who) != m.process { // the watch may have met the next of that name
			return g.ended(c, ref.String(), m.who)
		}
	case follow:
		c.Watch(m.router)
		g.enter(m.router.String(), m.follower)
	case refresh:
		g.refresh()
	}
	return nil
}

// enter notes a router, which may have the name of one whose end is not known yet.
func (g *guard) enter(router string, f *follower) {
	former := g.routers[router]
	g.routers[router] = f
	if g.topics[f.topic] == nil {
		g.topics[f.topic] = map[*follower]bool{}
		g.hub.followers.follow(f.topic, true)
	}
	g.topics[f.topic][f] = true
	g.forget(former)
	now := g.hub.reachable()
	f.update(g.hub.wanted(f.topic, now))
	if !maps.Equal(now, g.reachable) { // the others know less
		g.reachable = nil
	}
}

func (g *guard) forget(f *follower) {
	if f == nil {
		return
	}
	if delete(g.topics[f.topic], f); len(g.topics[f.topic]) == 0 {
		delete(g.topics, f.topic)
		g.hub.followers.follow(f.topic, false)
	}
}

// refresh has the routers follow what has changed.
func (g *guard) refresh() {
	news, before := g.hub.followers.take(), g.reachable
	g.reachable = g.hub.reachable()
	if !maps.Equal(before, g.reachable) {
		for _, f := range g.routers { // order: each by itself
			f.update(g.hub.wanted(f.topic, g.reachable))
		}
	}
	for topic, refs := range news { // order: each by itself
		for f := range g.topics[topic] {
			for ref := range refs {
				f.renew(ref, g.hub.reaches(ref, g.reachable) && g.hub.subscribed(topic, ref))
			}
		}
	}
}

// Terminated hears of an actor that has stopped.
func (g *guard) Terminated(c *actor.Context[any], who actor.Gone) error {
	g.forget(g.routers[who.Ref])
	delete(g.routers, who.Ref)
	return g.ended(c, who.Ref, who.PID)
}

func (g *guard) ended(c *actor.Context[any], ref string, who *pa.PID) error {
	stays, err := g.hub.ended(ref, who)
	if stays != nil { // the watch may have ended with the one before it
		c.After(inbox.WatchAgain, subscribed{who, stays})
	}
	if errors.Is(err, clusterd.ErrStopped) {
		return nil
	}
	return err
}
