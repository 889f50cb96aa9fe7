package main

import (
	"context"
	"log/slog"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// pandoCluster has in-memory entities and topics, with defaults.
type pandoCluster struct {
	nodes []*clusterd.Node
	kind  actor.Kind[*benchpb.Load] // of the first node
}

func pandoKind(seen *observer, node int) actor.Kind[*benchpb.Load] {
	behavior := actor.Func(func(c *actor.Context[*benchpb.Load], m *benchpb.Load) error {
		if seen.receive(m) {
			c.Reply(m)
		}
		return nil
	})
	return actor.NewKind("entity", func(string) actor.Behavior[*benchpb.Load] {
		seen.activations[node].Add(1)
		return behavior()
	})
}

func formPando(ctx context.Context, seen *observer) (cluster, error) {
	addresses, err := launcher.FreeAddresses(clusterNodes)
	if err != nil {
		return nil, err
	}
	c := pandoCluster{kind: pandoKind(seen, 0)}
	for i, address := range addresses {
		n, err := clusterd.Start(ctx, clusterd.Config{
			Name: "peerbench", Listen: address, Seeds: addresses[:1], MinMembers: clusterNodes,
			Services: []clusterd.Service{sharding.Host(pandoKind(seen, i)), pubsub.Host()},
			Logger:   slog.New(slog.DiscardHandler),
		})
		if err != nil {
			return nil, err
		}
		c.nodes = append(c.nodes, n)
	}
	for _, n := range c.nodes {
		if err := n.Ready(ctx); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (c pandoCluster) entity(_ context.Context, id string) (entity, error) {
	return pandoEntity{sharding.Ref(c.nodes[0], c.kind, id)}, nil
}

func (c pandoCluster) subscribe(_ context.Context, node int, topic string, got func(*benchpb.Load)) error {
	n := c.nodes[node]
	ref, err := actor.Spawn(n.System(), "", actor.Func(func(_ *actor.Context[*benchpb.Load], m *benchpb.Load) error {
		got(m)
		return nil
	}))
	if err != nil {
		return err
	}
	return pubsub.NewTopic[*benchpb.Load](topic).Subscribe(n, ref)
}

func (c pandoCluster) publish(_ context.Context, topic string, list []*benchpb.Load) error {
	t := pubsub.NewTopic[*benchpb.Load](topic)
	for _, m := range list {
		if err := t.Publish(c.nodes[0], m); err != nil {
			return err
		}
	}
	return nil
}

type pandoEntity struct{ ref actor.Ref[*benchpb.Load] }

func (e pandoEntity) ask(ctx context.Context, m *benchpb.Load) (digest, error) {
	reply, err := actor.Ask[*benchpb.Load](ctx, e.ref.With(m))
	if err != nil {
		return digest{}, err
	}
	return digestOf(reply), nil
}

func (e pandoEntity) tell(ctx context.Context, m *benchpb.Load) error { return e.ref.Send(ctx, m) }
