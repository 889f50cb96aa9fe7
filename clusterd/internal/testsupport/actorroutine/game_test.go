package actorroutine

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

const (
	entitiesPerKind = 12
	workTime        = 400 * time.Millisecond // of a shop's background work
	askTimeout      = 20 * time.Second
)

// These kinds are not Movers.
const matchKind, shopKind = "match", "shop"

var (
	chat   = pubsub.NewJSONTopic[note]("chat") // from players to spectators
	events = pubsub.NewTopic[note]("events")   // from rooms to spectators
	jobs   = pubsub.NewTopic[note]("jobs")     // lists the routees of each pubsub.Router
)

// game is the application. Its actors report everything that they send and receive to the audit.
type game struct {
	// plain selects registered types, numbers as replies, refs as values, Movable and rooms that resume
	// after an error. Otherwise the game has a configured codec, refs as text and Movers of its own.
	plain bool

	audit                      *audit
	rooms, matches, scoreboard actor.Kind[note]
	shops                      actor.Kind[request]
}

func newGame(plain bool) *game {
	g := &game{plain: plain, audit: newAudit()}
	g.rooms = actor.NewKind("room", func(id string) actor.Behavior[note] {
		if plain {
			return &plainRoom{game: g, name: entityName("room", id)}
		}
		return &room{movingCounter{g.newCounter("room", id)}}
	})
	g.matches = actor.NewKind(matchKind, func(id string) actor.Behavior[note] {
		return &match{g.newCounter(matchKind, id)}
	})
	g.scoreboard = actor.NewKind("scoreboard", func(id string) actor.Behavior[note] {
		if plain {
			return &plainCounter{game: g, name: entityName("scoreboard", id)}
		}
		return &movingCounter{g.newCounter("scoreboard", id)}
	})
	g.shops = actor.NewKind(shopKind, func(string) actor.Behavior[request] {
		return &shop{audit: g.audit, waiting: map[request]bool{}}
	})
	return g
}

func (g *game) services() []clusterd.Service {
	rooms := sharding.Host(g.rooms)
	if g.plain {
		resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
		rooms = sharding.Host(g.rooms, sharding.WithSupervisor(resume))
	}
	return []clusterd.Service{
		rooms, sharding.Host(g.matches), sharding.Host(g.shops), sharding.Singleton(g.scoreboard),
		pubsub.Host(), staff{},
	}
}

func (g *game) publish(n *clusterd.Node, topic pubsub.Topic[note], m note) {
	if err := topic.Publish(n, m); err != nil {
		g.audit.fail("failed publications", "%s: %v", m.From, err)
	}
}

// report sends a room's notes to the scoreboard and to a topic.
func (g *game) report(sys *actor.System, room string, scoreboard actor.Ref[note]) {
	scoreboard.Tell(g.audit.tell(room, entityName(g.scoreboard.Name, sharding.SingletonID)))
	g.publish(clusterd.NodeOf(sys), events, g.audit.broadcast(room, route(events.Name())))
}

// entityName is the name of an entity in the audit.
func entityName(kind, id string) string { return kind + "/" + id }

// counter is an entity whose state is the number of notes that it has received.
type counter struct {
	*game
	name  string
	count int64
}

func (g *game) newCounter(kind, id string) counter {
	return counter{game: g, name: entityName(kind, id)}
}

func (b *counter) Receive(_ *actor.Context[note], m note) error {
	b.count++
	b.audit.receive(b.name, m)
	return nil
}

// match loses its state when it moves.
type match struct{ counter }

func (b *match) Stopped(c *actor.Context[note], _ error) {
	b.audit.discard(b.name, c.System().Address())
}

// movingCounter keeps its state when it moves.
type movingCounter struct{ counter }

func (b *movingCounter) Receive(c *actor.Context[note], m note) error {
	b.audit.checkState(b.name, b.count)
	return b.counter.Receive(c, m)
}

func (b *movingCounter) Snapshot() (proto.Message, error) { return wrapperspb.Int64(b.count), nil }

func (b *movingCounter) Restore(m proto.Message) error {
	b.count = m.(*wrapperspb.Int64Value).Value
	return nil
}

// room is a sender that moves. It sends to a plain actor, to another moving entity and to a topic.
type room struct{ movingCounter }

// Started and Stopped send as close to a move as possible.
func (b *room) Started(c *actor.Context[note]) error {
	b.announce(c.System())
	return nil
}

func (b *room) Stopped(c *actor.Context[note], _ error) { b.announce(c.System()) }

func (b *room) Receive(c *actor.Context[note], m note) error {
	if m.ReplyTo != "" {
		must(actor.ParseRef[note](c.System(), m.ReplyTo)).Tell(b.audit.tell(b.name, m.From))
	}
	b.announce(c.System())
	return b.movingCounter.Receive(c, m)
}

func (b *room) announce(sys *actor.System) {
	b.report(sys, b.name, b.scoreboard.Ref(sys, sharding.SingletonID))
}

var errRequested = &actor.Failure{Code: "requested", Text: "the entity fails on request"}

// shop answers most requests after its handler has returned.
type shop struct {
	audit   *audit
	waiting map[request]bool // the requests whose callbacks have not run
}

func (b *shop) Receive(c *actor.Context[request], m request) error {
	switch m.Method {
	case inHandler:
		c.Reply(m.reply())
	case withGo:
		actor.Go(c, work, b.callback(c, m))
	case withAskThen:
		actor.AskThen(c, refAt[request](c.System(), c.System().Address(), "clerks").With(m), askTimeout, b.callback(c, m))
	case byDelegate:
		refAt[delegation](c.System(), c.System().Address(), "delegate").Tell(delegation{m, c.Replier()})
		b.audit.delegate(m, c.System().Address())
	case byFailing:
		return errRequested
	}
	return nil
}

// callback returns a function that replies to the current request.
func (b *shop) callback(c *actor.Context[request], m request) func(any, error) request {
	caller := c.Replier()
	b.waiting[m] = true
	return func(any, error) request {
		delete(b.waiting, m)
		caller.Reply(m.reply())
		return c.None()
	}
}

func (b *shop) Stopped(*actor.Context[request], error) {
	for m := range b.waiting {
		b.audit.dropCallback(m)
	}
}

func work(ctx context.Context) (any, error) {
	sleep(ctx, workTime)
	return nil, ctx.Err()
}

// delegation hands a caller to a plain actor, which outlives the shop.
type delegation struct {
	request request
	caller  actor.Replier
}

func (d delegation) replyLater() {
	time.AfterFunc(workTime, func() { d.caller.Reply(d.request.reply()) })
}

// staff is a service that starts a node's plain actors before any shop can need them.
type staff struct{}

func (staff) Install(n *clusterd.Node) error {
	clerk := handler(func(c *actor.Context[request], m request) { delegation{m, c.Replier()}.replyLater() })
	must(actor.Pool(n.System(), "clerks", 2, clerk, actor.RoundRobin[request]))
	must(actor.Spawn(n.System(), "delegate", handler(func(_ *actor.Context[delegation], m delegation) { m.replyLater() })))
	return nil
}

// handler returns a stateless behavior that never fails.
func handler[M any](f func(*actor.Context[M], M)) func() actor.Behavior[M] {
	return actor.Func(func(c *actor.Context[M], m M) error {
		f(c, m)
		return nil
	})
}

// refAt returns the ref with which sys reaches a named actor of any node.
func refAt[M any](sys *actor.System, address, name string) actor.Ref[M] {
	return must(actor.ParseRef[M](sys, "pando://"+clusterName+"@"+address+"/"+name))
}

// sleep reports whether d has passed before ctx is done.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// must is for calls that fail only if the test is wrong.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
