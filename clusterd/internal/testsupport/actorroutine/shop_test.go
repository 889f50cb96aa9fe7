package actorroutine

import (
	"context"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
)

// callbackTime is how long a move waits for the callbacks that asks depend on.
const callbackTime = time.Second

var errRequested = &actor.Failure{Code: "requested", Text: "the entity fails on request"}

// shop answers most requests after its handler has returned.
type shop struct {
	named
	waiting map[request]bool // the requests whose callbacks have not run
}

func (b *shop) Started(c *actor.Context[request]) error {
	b.audit.start(b.on(c.System()))
	return nil
}

func (b *shop) Receive(c *actor.Context[request], m request) error {
	b.audit.handle(b.on(c.System()), m)
	switch m.Method {
	case inHandler:
		c.Reply(m.reply())
	case withGo:
		actor.Go(c, b.work(c.System(), m.Takes), b.callback(c, m))
	case withTwoGos:
		reply := b.callback(c, m)
		actor.Go(c, b.work(c.System(), m.Takes/2), func(any, error) request {
			actor.Go(c, b.work(c.System(), m.Takes/2), reply)
			return c.None()
		})
	case fromGo:
		caller := c.Replier()
		work := b.audit.track(b.on(c.System()), func(context.Context) {
			time.Sleep(m.Takes)
			caller.Reply(m.reply())
		})
		actor.Go(c, work, func(any, error) request { return c.None() })
	case withAskThen:
		actor.AskThen(c, refAt[request](c.System(), c.System().Address(), "clerks").With(m), askTimeout, b.callback(c, m))
	case byDelegate:
		refAt[delegation](c.System(), c.System().Address(), "delegate").Tell(delegation{m, c.Replier()})
		b.audit.delegate(m, c.System().Address())
	case byFailing:
		for waiting := range b.waiting {
			b.audit.dropCallback(waiting)
		}
		return errRequested
	}
	return nil
}

// callback returns a function that replies to the current request.
func (b *shop) callback(c *actor.Context[request], m request) func(any, error) request {
	caller := c.Replier()
	b.waiting[m] = true
	return func(any, error) request {
		b.audit.checkRunning(b.on(c.System()))
		delete(b.waiting, m)
		caller.Reply(m.reply())
		return c.None()
	}
}

func (b *shop) Stopped(c *actor.Context[request], cause error) {
	b.stopped(c.System(), cause)
	for m := range b.waiting {
		if m.Takes > callbackTime {
			b.audit.dropCallback(m)
		}
	}
}

// delegation hands a caller to a plain actor, which outlives the shop.
type delegation struct {
	request request
	caller  actor.Replier
}

func (d delegation) replyLater() {
	time.AfterFunc(d.request.Takes, func() { d.caller.Reply(d.request.reply()) })
}

// staff is a service that starts a node's plain actors before any shop can need them.
type staff struct{}

func (staff) Install(n *clusterd.Node) error {
	clerk := handler(func(c *actor.Context[request], m request) { delegation{m, c.Replier()}.replyLater() })
	must(actor.Pool(n.System(), "clerks", 2, clerk, actor.RoundRobin[request]))
	must(actor.Spawn(n.System(), "delegate", handler(func(_ *actor.Context[delegation], m delegation) { m.replyLater() })))
	return nil
}
