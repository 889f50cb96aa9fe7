package client_test

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// The reply could return only through the gateway, which has a limited time to leave.
func TestAskThatOutlastsItsGatewayFailsPromptly(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		poll := actor.AskFuture[string](n.T.Context(), n.entity.With("never").Within(time.Hour))
		time.Sleep(100 * time.Millisecond)
		must(n.Kit, n.Node(3).Close())
		left := time.Now()
		if _, err := poll.Result(); !errors.Is(err, actor.ErrNodeRemoved) || time.Since(left) > time.Second {
			n.T.Errorf("got %v, %v after the leave; want ErrNodeRemoved within a second", err, time.Since(left))
		}
		_, err := actor.Ask[string](n.T.Context(), n.entity.With("1ms"))
		must(n.Kit, err)
	})
}

// registration has the ref of a client's actor.
type registration struct{ Member actor.Ref[string] }

// lobby is an entity that greets and watches the last actor that has registered.
type lobby struct {
	sharding.Movable[registration]
	gone chan<- actor.Gone
}

func (l *lobby) Receive(c *actor.Context[registration], m registration) error {
	l.State = m
	c.Watch(m.Member)
	m.Member.Tell("welcome")
	return nil
}

func (l *lobby) Terminated(_ *actor.Context[registration], who actor.Gone) error {
	l.gone <- who
	return nil
}

func TestWatcherOfAClientsActorLearnsThatItsGatewayHasLeft(t *testing.T) {
	const entities = 12 // some start on the gateway, and move
	gone, greetings := make(chan actor.Gone, 4*entities), make(chan string, 4*entities)
	lobbies := actor.NewKind("lobby", func(string) actor.Behavior[registration] { return &lobby{gone: gone} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(lobbies), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 3)
		defer c.Close()
		member, err := actor.Spawn(c.System(), "", actor.Func(func(_ *actor.Context[string], m string) error {
			greetings <- m
			return nil
		}))
		must(k, err)
		register := func(wantGreetings int) {
			for i := range entities {
				lobbies.Ref(c.System(), string(rune('a'+i))).Tell(registration{member})
			}
			if time.Sleep(3 * time.Second); len(greetings) != wantGreetings {
				k.T.Errorf("got %d greetings, want %d", len(greetings), wantGreetings)
			}
		}
		register(entities)
		must(k, k.Node(3).Close())
		if time.Sleep(time.Second); len(gone) != entities {
			k.T.Errorf("got %d calls of Terminated, want %d", len(gone), entities)
		}
		for range len(gone) {
			if who := <-gone; !errors.Is(who.Why, actor.ErrNodeRemoved) {
				k.T.Errorf("got %+v, want ErrNodeRemoved", who)
			}
		}
		register(2 * entities) // the same ref now leads through the next gateway
	})
}
