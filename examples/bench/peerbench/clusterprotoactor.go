package main

import (
	"context"
	"fmt"
	"sync"

	"github.com/asynkron/protoactor-go/actor"
	pacluster "github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/cluster/clusterproviders/test"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
)

const protoactorKind = "entity"

// protoactorCluster places grains with disthash. Its members find each other in memory, which costs
// nothing during the measurement.
type protoactorCluster []*pacluster.Cluster

func formProtoactor(ctx context.Context, seen *observer) (cluster, error) {
	agent := test.NewInMemAgent()
	var c protoactorCluster
	var started sync.WaitGroup
	for i := range clusterNodes {
		kind := pacluster.NewKind(protoactorKind, actor.PropsFromFunc(func(c actor.Context) {
			switch m := c.Message().(type) {
			case *actor.Started:
				seen.activations[i].Add(1)
			case *benchpb.Load:
				if seen.receive(m) {
					c.Respond(m)
				}
			}
		}))
		member := pacluster.New(newProtoactorSystem(), pacluster.Configure("peerbench", test.NewTestProvider(agent),
			disthash.New(), remote.Configure("127.0.0.1", 0), pacluster.WithKinds(kind)))
		c = append(c, member)
		started.Go(member.StartMember) // it sleeps for a second
		err := eventually(ctx, "a member", func() (bool, error) { return len(agent.GetStatusHealth()) == len(c), nil })
		if err != nil {
			return nil, err
		}
	}
	started.Wait()
	return c, nil
}

func (c protoactorCluster) entity(_ context.Context, id string) (entity, error) {
	return protoactorEntity{c[0], id}, nil
}

func (c protoactorCluster) subscribe(_ context.Context, node int, topic string, got func(*benchpb.Load)) error {
	_, err := c[node].SubscribeWithReceive(topic, func(c actor.Context) {
		if m, ok := c.Message().(*benchpb.Load); ok {
			got(m)
		}
	})
	return err
}

// publish sends one batch, which is the best that a BatchingProducer can achieve.
func (c protoactorCluster) publish(ctx context.Context, topic string, list []*benchpb.Load) error {
	batch := &pacluster.PubSubBatch{Envelopes: make([]proto.Message, len(list))}
	for i, m := range list {
		batch.Envelopes[i] = m
	}
	_, err := c[0].Publisher().PublishBatch(ctx, topic, batch)
	return err
}

type protoactorEntity struct {
	from *pacluster.Cluster
	id   string
}

func (e protoactorEntity) ask(_ context.Context, m *benchpb.Load) (digest, error) {
	reply, err := e.from.Request(e.id, protoactorKind, m)
	return digestOf(reply), err
}

// tell sends to the PID that an earlier ask has cached, because a cluster has no one-way call.
func (e protoactorEntity) tell(_ context.Context, m *benchpb.Load) error {
	pid, ok := e.from.PidCache.Get(e.id, protoactorKind)
	if !ok {
		return fmt.Errorf("the PID of %s is not cached", e.id)
	}
	e.from.ActorSystem.Root.Send(pid, m)
	return nil
}
