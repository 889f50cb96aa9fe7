package main

import (
	"context"
	"net/netip"
	"strconv"
	"time"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/discovery/static"
	"github.com/tochemey/goakt/v4/remote"

	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// goaktCluster has grains and topics, with static discovery.
type goaktCluster struct {
	nodes []actor.ActorSystem
	names int // given to subscribers and publications
}

// goaktNode is an extension through which a grain finds its observer. goakt creates grains by reflection.
type goaktNode struct {
	seen  *observer
	index int
}

func (*goaktNode) ID() string { return "peerbench" }

type goaktGrain struct{ node *goaktNode }

func (g *goaktGrain) OnActivate(_ context.Context, props *actor.GrainProps) error {
	g.node = props.ActorSystem().Extension(g.node.ID()).(*goaktNode)
	g.node.seen.activations[g.node.index].Add(1)
	return nil
}

func (*goaktGrain) OnDeactivate(context.Context, *actor.GrainProps) error { return nil }

func (g *goaktGrain) OnReceive(c *actor.GrainContext) {
	switch m, ok := c.Message().(*benchpb.Load); {
	case !ok:
		c.Unhandled()
	case g.node.seen.receive(m):
		c.Response(m)
	default:
		c.NoErr()
	}
}

func formGoakt(ctx context.Context, seen *observer) (cluster, error) {
	addresses, err := launcher.FreeAddresses(3 * clusterNodes) // for discovery, the registry and messages
	if err != nil {
		return nil, err
	}
	port := func(i int) int { return int(netip.MustParseAddrPort(addresses[i]).Port()) }
	c := new(goaktCluster)
	for i := range clusterNodes {
		cfg := actor.NewClusterConfig().WithGrains(new(goaktGrain)).
			WithDiscovery(static.NewDiscovery(&static.Config{Hosts: addresses[:clusterNodes]})).
			WithDiscoveryPort(port(i)).WithPeersPort(port(clusterNodes + i))
		sys, err := actor.NewActorSystem("peerbench", actor.WithLoggingDisabled(), actor.WithActorInitMaxRetries(1),
			actor.WithRemote(remote.NewConfig("127.0.0.1", port(2*clusterNodes+i))),
			actor.WithCluster(cfg), actor.WithExtensions(&goaktNode{seen, i}))
		if err != nil {
			return nil, err
		}
		if err := sys.Start(context.WithoutCancel(ctx)); err != nil {
			return nil, err
		}
		c.nodes = append(c.nodes, sys)
	}
	for _, sys := range c.nodes {
		err := eventually(ctx, "the peers", func() (bool, error) {
			peers, err := sys.Peers(ctx, time.Second)
			return len(peers) == clusterNodes-1, err
		})
		if err != nil {
			return nil, err
		}
	}
	return c, nil
}

// entity activates the grain on a random node. By default all grains would run on the caller's node.
func (c *goaktCluster) entity(ctx context.Context, id string) (entity, error) {
	identity, err := c.nodes[0].GrainIdentity(ctx, id, func(context.Context) (actor.Grain, error) { return new(goaktGrain), nil },
		actor.WithActivationStrategy(actor.RandomActivation), actor.WithLongLivedGrain(), actor.WithGrainInitMaxRetries(1))
	return goaktEntity{c.nodes[0], identity}, err
}

func (c *goaktCluster) nextName() string {
	c.names++
	return strconv.Itoa(c.names)
}

func (c *goaktCluster) subscribe(ctx context.Context, node int, topic string, got func(*benchpb.Load)) error {
	sys := c.nodes[node]
	pid, err := sys.Spawn(ctx, "subscriber"+c.nextName(), new(goaktFunc(func(c *actor.ReceiveContext) {
		if m, ok := c.Message().(*benchpb.Load); ok {
			got(m)
		}
	})), actor.WithLongLived(), actor.WithRelocationDisabled()) // a cluster needs a pointer
	if err != nil {
		return err
	}
	return pid.Tell(ctx, sys.TopicActor(), actor.NewSubscribe(topic))
}

func (c *goaktCluster) publish(ctx context.Context, topic string, list []*benchpb.Load) error {
	sys := c.nodes[0]
	for _, m := range list {
		if err := sys.NoSender().Tell(ctx, sys.TopicActor(), actor.NewPublish(c.nextName(), topic, m)); err != nil {
			return err
		}
	}
	return nil
}

type goaktEntity struct {
	from     actor.ActorSystem
	identity *actor.GrainIdentity
}

func (e goaktEntity) ask(ctx context.Context, m *benchpb.Load) (digest, error) {
	reply, err := e.from.AskGrain(ctx, e.identity, m, askTimeout)
	return digestOf(reply), err
}

// tell returns only when the grain has handled m. goakt has no other one-way call to a grain.
func (e goaktEntity) tell(ctx context.Context, m *benchpb.Load) error {
	return e.from.TellGrain(ctx, e.identity, m)
}
