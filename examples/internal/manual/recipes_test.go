package manual

// These tests run patterns that the guides to in-memory entities and topics describe.

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

type (
	Follow       struct{ Viewer actor.Ref[int] }
	Goal         struct{}
	GetGoals     struct{}
	GetViewers   struct{}
	SumGoals     struct{ Matches []string }
	PriceChanged struct{ Cents int }
	ShowPrice    struct{ Cents int }
)

var (
	_ = remote.RegisterType[Follow]("manual.Follow")
	_ = remote.RegisterType[Goal]("manual.Goal")
	_ = remote.RegisterType[GetGoals]("manual.GetGoals")
	_ = remote.RegisterType[GetViewers]("manual.GetViewers")
	_ = remote.RegisterType[ShowPrice]("manual.ShowPrice")
	_ = remote.RegisterType[countShown]("manual.countShown")
	_ = remote.RegisterType[breakDown]("manual.breakDown")
)

type matchState struct {
	Goals   int
	Viewers map[string]actor.Ref[int] // by Ref.String; the constructor makes the map
}

type match struct{ sharding.Movable[matchState] }

func (b *match) follow(c *actor.Context[any], viewer actor.Ref[int]) {
	b.State.Viewers[viewer.String()] = viewer
	c.Watch(viewer)
}

func (b *match) Terminated(_ *actor.Context[any], who actor.Gone) error {
	delete(b.State.Viewers, who.Ref)
	return nil
}

func (b *match) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case Follow:
		b.follow(c, m.Viewer)
	case Goal:
		b.State.Goals++
		for _, viewer := range b.State.Viewers {
			viewer.Tell(b.State.Goals)
		}
	case GetGoals:
		c.Reply(b.State.Goals)
	case GetViewers:
		c.Reply(len(b.State.Viewers))
	}
	return nil
}

var Match = actor.NewKind("match", func(string) actor.Behavior[any] {
	b := &match{}
	b.State.Viewers = map[string]actor.Ref[int]{}
	return b
})

func sumGoals(c *actor.Context[SumGoals], m SumGoals) error {
	caller, sum, missing := c.Replier(), 0, len(m.Matches)
	if missing == 0 {
		caller.Reply(0)
	}
	for _, id := range m.Matches {
		request := Match.Ref(c.System(), id).With(GetGoals{})
		actor.AskThen(c, request, 3*time.Second, func(goals int, err error) SumGoals {
			if err != nil {
				caller.Fail(err) // only the first call has an effect
			} else if sum, missing = sum+goals, missing-1; missing == 0 {
				caller.Reply(sum)
			}
			return c.None()
		})
	}
	return nil
}

func mustAsk[R any](k *clustertest.Kit, request actor.Envelope) R {
	k.T.Helper()
	reply, err := actor.Ask[R](k.T.Context(), request.Within(time.Minute))
	if err != nil {
		k.T.Fatal(err)
	}
	return reply
}

func TestViewersAndSumsAcrossAMove(t *testing.T) {
	config := func(i int) clusterd.Config {
		if i == 1 {
			return clusterd.Config{Services: []clusterd.Service{sharding.Proxy()}}
		}
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(Match)}}
	}
	clustertest.Run(t, 2, config, func(k *clustertest.Kit) {
		sys, seen := k.Node(1).System(), make(chan int, 1)
		viewer, _ := actor.Spawn(sys, "", actor.Func(func(_ *actor.Context[int], goals int) error {
			seen <- goals
			return nil
		}))
		final := Match.Ref(sys, "final")
		mustAsk[any](k, final.With(Follow{viewer}).Ack())

		k.Add()
		if err := k.Node(2).Close(); err != nil {
			k.T.Fatal(err)
		}
		final.Tell(Goal{})
		if goals := <-seen; goals != 1 {
			k.T.Errorf("the viewer saw %d goals, want 1", goals)
		}
		if err := actor.Stop(k.T.Context(), viewer); err != nil {
			k.T.Fatal(err)
		}
		k.Eventually("the match forgets its viewer", func() bool { return mustAsk[int](k, final.With(GetViewers{})) == 0 })

		Match.Ref(sys, "opening").Tell(Goal{})
		league, _ := actor.Spawn(sys, "", actor.Func(sumGoals))
		for want, matches := range [][]string{nil, {"final"}, {"final", "friendly", "opening"}} {
			if got := mustAsk[int](k, league.With(SumGoals{matches})); got != want {
				k.T.Errorf("%q: got %d goals, want %d", matches, got, want)
			}
		}
		_, err := actor.Ask[int](k.T.Context(), league.With(SumGoals{[]string{"final", ""}}).Within(time.Minute))
		if _, ok := errors.AsType[*actor.Failure](err); !ok {
			k.T.Errorf("with an invalid ID: got error %v, want a Failure", err)
		}
	})
}

var Prices = pubsub.NewTopic[PriceChanged]("prices")

type BoardMessage interface{ boardMessage() }

type (
	countShown struct{}
	breakDown  struct{}
)

func (ShowPrice) boardMessage()  {}
func (countShown) boardMessage() {}
func (breakDown) boardMessage()  {}

type board struct {
	prices actor.Ref[PriceChanged]
	shown  int
}

func (b *board) Started(c *actor.Context[BoardMessage]) error {
	b.prices = actor.Adapt(c.Self(), func(m PriceChanged) BoardMessage { return ShowPrice(m) })
	return Prices.Subscribe(clusterd.NodeOf(c.System()), b.prices)
}

// Stopped releases the adapter, since Started creates another.
func (b *board) Stopped(*actor.Context[BoardMessage], error) {
	_ = actor.Stop(context.Background(), b.prices)
}

func (b *board) Receive(c *actor.Context[BoardMessage], m BoardMessage) error {
	switch m.(type) {
	case ShowPrice:
		b.shown++
	case countShown:
		c.Reply(b.shown)
	case breakDown:
		return errors.New("broken")
	}
	return nil
}

func TestAdaptedSubscriptionSurvivesARestartOnce(t *testing.T) {
	boards := actor.NewKind("board", func(string) actor.Behavior[BoardMessage] { return &board{} })
	config := func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{pubsub.Host(), sharding.Host(boards)}}
	}
	clustertest.Run(t, 1, config, func(k *clustertest.Kit) {
		hall := sharding.Ref(k.Node(1), boards, "hall")
		hall.Tell(breakDown{})
		mustAsk[int](k, hall.With(countShown{}))
		if err := Prices.Publish(k.Node(1), PriceChanged{450}); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
		if shown := mustAsk[int](k, hall.With(countShown{})); shown != 1 {
			k.T.Errorf("the board shows %d prices, want 1", shown)
		}
	})
}
