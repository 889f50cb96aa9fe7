package valuetest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

type (
	command    interface{ command() }
	registered struct{ N int }
	forgotten  struct{ N int }
)

func (registered) command() {}
func (forgotten) command()  {}

var _ = remote.RegisterType[registered]("valuetest.registered")

func TestMissingRegistrationFailsOnOneNodeToo(t *testing.T) {
	// Another process may never declare the type, so this must not make a difference.
	_ = pubsub.NewTopic[forgotten]("unused")
	polls := kindOf("poll", func(c *actor.Context[command], m command) {
		if m == (registered{1}) {
			c.Reply(forgotten{})
		} else {
			c.Reply(m)
		}
	})
	onEachRoute(t, polls, func(c cluster, route string, to actor.Ref[command]) {
		if got, err := ask[command, command](c.Kit, to, registered{2}); got != (registered{2}) || err != nil {
			c.T.Errorf("%s: got %v, %v for a registered type", route, got, err)
		}
		adapter := actor.Adapt(to, func(int) command { return forgotten{} })
		forwarder := must(actor.Spawn(to.System(), "", actor.Func(func(c *actor.Context[command], _ command) error { c.Forward(to); return nil })))
		errorOf := func(_ command, err error) error { return err }
		for how, err := range map[string]error{
			"Ask":     errorOf(ask[command, command](c.Kit, to, forgotten{})),
			"AskThen": askThen(to, forgotten{}),
			"reply":   errorOf(ask[command, command](c.Kit, to, registered{1})),
			"Adapt":   errorOf(ask[command](c.Kit, adapter, 1)),
			"Forward": errorOf(ask[command, command](c.Kit, forwarder, forgotten{})),
			"Send":    to.Send(c.T.Context(), forgotten{}),
			"Tell":    refusalOf(to.System(), func() { to.Tell(forgotten{}) }),
			"Publish": pubsub.NewTopic[command]("commands").Publish(c.Node(1), forgotten{}),
		} {
			const line = `var _ = remote.RegisterType[valuetest.forgotten]("valuetest.forgotten")`
			if !errors.Is(err, actor.ErrNotPortable) || !strings.Contains(err.Error(), line) || errors.Is(err, actor.ErrAnswerLost) != (how == "reply") {
				c.T.Errorf("%s, %s: got %v, want the line to add", route, how, err)
			}
		}
	})
}

// askThen returns the error of an ask from inside an actor.
func askThen(to actor.Ref[command], m command) error {
	result := make(chan error, 1)
	must(actor.Spawn(to.System(), "", actor.Func(func(c *actor.Context[int], _ int) error {
		actor.AskThen(c, to.With(m), time.Minute, func(_ command, err error) int { result <- err; return c.None() })
		return nil
	}))).Tell(0)
	return <-result
}

// checkAmbiguous asks an entity with a message whose type shares its name with another.
func checkAmbiguous[M any](t *testing.T, m M) {
	onEachRoute(t, kindOf("echo", func(c *actor.Context[M], _ M) { c.Reply(true) }), func(c cluster, route string, to actor.Ref[M]) {
		_, err := ask[bool](c.Kit, to, m)
		if refused := errors.Is(err, actor.ErrNotPortable) && strings.Contains(err.Error(), "two types"); refused != (route != "one node") || !refused && err != nil {
			c.T.Errorf("%s: got %v, want an error only if the message must travel", route, err)
		}
	})
}

func TestTwoTypesWithOneNameAreNotConfused(t *testing.T) {
	func() {
		type twin struct{ N int }
		_ = pubsub.NewTopic[twin]("unused")
	}()
	type twin struct{ N int }
	checkAmbiguous(t, twin{1})
}

func TestHostDeclaresTypeOfKindLiteral(t *testing.T) {
	type visit struct{ From string }
	rooms := actor.Kind[visit]{Name: "room", New: func(string) actor.Behavior[visit] { return nil }}
	if err := startError(sharding.Host(rooms)); err != nil {
		t.Fatal(err)
	}
	runCluster(t, nil, func(c cluster) {
		seen := make(chan any, 1)
		sink := must(actor.Spawn(c.Node(2).System(), "", actor.Func(func(_ *actor.Context[any], m any) error { seen <- m; return nil })))
		c.Node(1).System().Proto().Root.Send(must(actor.ParseRef[any](c.Node(1).System(), sink.String())).PID(), visit{"ada"})
		if time.Sleep(time.Second); len(seen) == 0 || <-seen != (visit{"ada"}) {
			c.T.Error("the type of the hosted kind did not travel")
		}
	})
}

type receipt struct{ N int }

// checkRouter asks a routee on another node through a router, which alone declares the type of the message.
func checkRouter[M any](c cluster, m M, routing actor.Routing[M]) {
	sys := c.Node(1).System()
	routee := must(actor.Spawn(c.Node(2).System(), "", actor.Func(func(c *actor.Context[any], _ any) error { c.Reply(receipt{1}); return nil })))
	router := must(actor.Group(sys, "", []actor.Ref[M]{must(actor.ParseRef[M](sys, routee.String()))}, routing))
	if got, err := ask[receipt](c.Kit, router, m); got.N != 1 || err != nil {
		c.T.Errorf("%T: got %v, %v", m, got, err)
	}
}

func TestRoutersNeedNoRegistration(t *testing.T) {
	type (
		toOne    struct{}
		toAll    struct{}
		gathered struct{}
	)
	runCluster(t, nil, func(c cluster) {
		checkRouter(c, toOne{}, actor.RoundRobin[toOne])
		checkRouter(c, toAll{}, actor.Broadcast[toAll])
		checkRouter(c, gathered{}, actor.ScatterGather[gathered](time.Minute))
	})
}
