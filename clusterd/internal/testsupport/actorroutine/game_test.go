package actorroutine

import (
	"context"
	"fmt"
	"sync/atomic"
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
	cleanupTime     = 50 * time.Millisecond  // of canceled work
	askTimeout      = 20 * time.Second
)

// These kinds are not Movers.
const matchKind, shopKind = "match", "shop"

var (
	chat   = pubsub.NewJSONTopic[note]("chat") // from players to spectators
	events = pubsub.NewTopic[note]("events")   // from rooms to spectators
	news   = pubsub.NewTopic[note]("news")     // from players to tables
	jobs   = pubsub.NewTopic[note]("jobs")     // lists the routees of each pubsub.Router
)

// game is the application. Its actors report everything that they send and receive to the audit.
type game struct {
	// plain selects registered types, numbers as replies, refs as values, Movable and rooms that resume
	// after an error. Otherwise the game has a configured codec, refs as text and Movers of its own.
	plain bool

	audit                              *audit
	rooms, tables, matches, scoreboard actor.Kind[note]
	shops                              actor.Kind[request]
	slowStop                           atomic.Pointer[slowStop] // nil if there is none

	// nodesLeave keeps the rooms from using the refs of clients' actors, which end with their gateways.
	nodesLeave atomic.Bool
}

// slowStop is the additional time that the entities of one node need to stop.
type slowStop struct {
	node  *actor.System
	takes time.Duration
}

func newGame(plain bool) *game {
	g := &game{plain: plain, audit: newAudit()}
	g.rooms = actor.NewKind("room", func(id string) actor.Behavior[note] {
		if plain {
			return &plainRoom{named: g.named("room", id)}
		}
		return &room{movingCounter{g.newCounter("room", id)}}
	})
	g.tables = actor.NewKind("table", func(id string) actor.Behavior[note] {
		if plain {
			return &plainTable{table: table{g.named("table", id)}}
		}
		return &moverTable{table: table{g.named("table", id)}}
	})
	g.matches = actor.NewKind(matchKind, func(id string) actor.Behavior[note] {
		return &match{counter: g.newCounter(matchKind, id)}
	})
	g.scoreboard = actor.NewKind("scoreboard", func(id string) actor.Behavior[note] {
		if plain {
			return &plainCounter{named: g.named("scoreboard", id)}
		}
		return &scoreboard{movingCounter{g.newCounter("scoreboard", id)}}
	})
	g.shops = actor.NewKind(shopKind, func(id string) actor.Behavior[request] {
		return &shop{named: g.named(shopKind, id), waiting: map[request]bool{}}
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
		rooms, sharding.Host(g.tables), sharding.Host(g.matches), sharding.Singleton(g.scoreboard),
		sharding.Host(g.shops, sharding.PassivateAfter(time.Hour)), // so that a join moves them too
		pubsub.Host(), staff{},
	}
}

func (g *game) publish(n *clusterd.Node, topic pubsub.Topic[note], m note) {
	if err := topic.Publish(n, m); err != nil && !g.audit.hasCrashed(n.System()) {
		g.audit.fail("failed publications", "%s: %v", m.From, err)
	}
}

// report sends a room's notes to the scoreboard and to a topic.
func (g *game) report(sys *actor.System, room string, scoreboard actor.Ref[note]) {
	scoreboard.Tell(g.audit.tell(room, entityName(g.scoreboard.Name, sharding.SingletonID)))
	g.publish(clusterd.NodeOf(sys), events, g.audit.broadcast(room, route(events.Name())))
}

// entityID differs between kinds. Otherwise the matches, which stay in a join, would pin the other entities too.
func entityID(kind string, i int) string { return fmt.Sprint(kind[:1], i) }

// entityName is the name of an entity in the audit.
func entityName(kind, id string) string { return kind + "/" + id }

// named is the part that the behaviors of all entities share.
type named struct {
	*game
	name string
}

func (g *game) named(kind, id string) named { return named{g, entityName(kind, id)} }

func (b named) on(sys *actor.System) instance { return instance{b.name, sys} }

func (b named) stopped(sys *actor.System, cause error) {
	if cause == nil {
		b.delayStop(sys)
	}
	b.audit.stop(b.on(sys), cause)
}

func (b named) delayStop(sys *actor.System) {
	if slow := b.slowStop.Load(); slow != nil && slow.node == sys {
		time.Sleep(slow.takes)
	}
}

// work returns work for actor.Go that needs some time to return if it is canceled.
func (b named) work(sys *actor.System, takes time.Duration) func(context.Context) (any, error) {
	return b.audit.track(b.on(sys), func(ctx context.Context) {
		if !sleep(ctx, takes) {
			time.Sleep(cleanupTime)
			b.delayStop(sys)
		}
	})
}

// runLoop keeps work running for as long as the entity does.
func (b named) runLoop(c *actor.Context[note]) {
	actor.Go(c, b.work(c.System(), time.Hour), func(any, error) note {
		b.runLoop(c)
		return c.None()
	})
}

// counter is an entity whose state is the number of notes that it has received.
type counter struct {
	named
	count int64
}

func (g *game) newCounter(kind, id string) counter {
	return counter{named: g.named(kind, id)}
}

func (b *counter) Receive(c *actor.Context[note], m note) error {
	b.audit.checkRunning(b.on(c.System()))
	b.count++
	b.audit.receive(b.name, m)
	return nil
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

// scoreboard is a singleton with a background loop.
type scoreboard struct{ movingCounter }

func (b *scoreboard) Started(c *actor.Context[note]) error {
	b.audit.start(b.on(c.System()))
	b.runLoop(c)
	return nil
}

func (b *scoreboard) Stopped(c *actor.Context[note], cause error) { b.stopped(c.System(), cause) }

// room is a sender that moves. It sends to a plain actor, to another moving entity and to a topic.
type room struct{ movingCounter }

// Started and Stopped send as close to a move as possible.
func (b *room) Started(c *actor.Context[note]) error {
	b.audit.start(b.on(c.System()))
	b.announce(c.System())
	return nil
}

func (b *room) Stopped(c *actor.Context[note], cause error) {
	b.stopped(c.System(), cause)
	b.announce(c.System())
}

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
