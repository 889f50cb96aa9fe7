package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
)

// protoactorNear has the defaults of protoactor's remote: batches of 1,000 and
// gRPC.
type protoactorNear struct {
	protobufMessages
	root       *actor.RootContext
	sink, echo *actor.PID
}

func newProtoactorSystem() *actor.ActorSystem {
	quiet := slog.New(slog.DiscardHandler)
	return actor.NewActorSystem(
		actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return quiet }),
		actor.WithDeadLetterThrottleInterval(time.Millisecond),
	)
}

func startProtoactorNode() *actor.ActorSystem {
	sys := newProtoactorSystem()
	remote.NewRemote(sys, remote.Configure("127.0.0.1", 0)).Start()
	return sys
}

func serveProtoactor(s sideConfig) (far, error) {
	sys := startProtoactorNode()
	_, err := sys.Root.SpawnNamed(actor.PropsFromFunc(func(c actor.Context) {
		s.got(digestOf(c.Message()))
	}), "sink")
	if err != nil {
		return far{}, err
	}
	_, err = sys.Root.SpawnNamed(actor.PropsFromFunc(func(c actor.Context) {
		if c.Sender() != nil {
			c.Respond(c.Message())
		}
	}), "echo")
	return far{sys.Address()}, err
}

func dialProtoactor(_ context.Context, s sideConfig, address string) (near, error) {
	sys := startProtoactorNode()
	return protoactorNear{protobufMessages{s.payload}, sys.Root, actor.NewPID(address, "sink"), actor.NewPID(address, "echo")}, nil
}

func (p protoactorNear) telling(_ context.Context, f func(remoteTell) error) error {
	return f(func(m any) error {
		if m != nil {
			p.root.Send(p.sink, m)
		}
		return nil
	})
}

func (p protoactorNear) asking(_ context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return f(func(m any) (digest, error) {
			reply, err := p.root.RequestFuture(p.echo, m, askTimeout).Result()
			return digestOf(reply), err
		})
	})
}
