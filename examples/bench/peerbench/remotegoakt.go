package main

import (
	"context"
	"fmt"
	"net"
	"strconv"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/remote"
)

// goaktNear is configured as the local lines are.
type goaktNear struct {
	self       *actor.PID
	sink, echo *actor.PID
	plain      bool
	payload    payload
}

// goaktFunc is a function as an actor.
type goaktFunc func(*actor.ReceiveContext)

func (goaktFunc) PreStart(*actor.Context) error     { return nil }
func (goaktFunc) PostStop(*actor.Context) error     { return nil }
func (f goaktFunc) Receive(c *actor.ReceiveContext) { f(c) }

func startGoaktNode(plain bool) (actor.ActorSystem, string, error) {
	port, err := freePort()
	if err != nil {
		return nil, "", err
	}
	var options []remote.Option
	if plain {
		options = append(options, remote.WithSerializables(new(plainLoad), new(goaktOrder)))
	}
	sys, err := actor.NewActorSystem("peerbench", actor.WithLoggingDisabled(), actor.WithActorInitMaxRetries(1),
		actor.WithRemote(remote.NewConfig("127.0.0.1", port, options...)))
	if err != nil {
		return nil, "", err
	}
	return sys, fmt.Sprintf("127.0.0.1:%d", port), sys.Start(context.Background())
}

// goaktVariant selects the encoding of the messages.
type goaktVariant struct{ plain bool }

func (v goaktVariant) serve(s sideConfig) (far, error) {
	sys, address, err := startGoaktNode(v.plain)
	if err != nil {
		return far{}, err
	}
	ctx := context.Background()
	_, err = sys.Spawn(ctx, "sink", goaktFunc(func(c *actor.ReceiveContext) {
		s.got(digestOf(c.Message()))
	}), actor.WithLongLived())
	if err != nil {
		return far{}, err
	}
	_, err = sys.Spawn(ctx, "echo", goaktFunc(func(c *actor.ReceiveContext) {
		if _, ok := c.Message().(*actor.PostStart); !ok {
			c.Response(c.Message())
		}
	}), actor.WithLongLived())
	return far{address}, err
}

func (v goaktVariant) dial(ctx context.Context, s sideConfig, address string) (near, error) {
	sys, _, err := startGoaktNode(v.plain)
	if err != nil {
		return nil, err
	}
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	port, err := strconv.Atoi(text)
	if err != nil {
		return nil, err
	}
	self := sys.NoSender()
	sink, err := self.RemoteLookup(ctx, host, port, "sink")
	if err != nil {
		return nil, err
	}
	echo, err := self.RemoteLookup(ctx, host, port, "echo")
	return goaktNear{self, sink, echo, v.plain, s.payload}, err
}

func (g goaktNear) message(seq uint64) any {
	switch {
	case !g.plain:
		return g.payload.protobuf(seq)
	case g.payload == anOrder:
		return new(goaktOrder(newOrder(seq, replyAddress)))
	}
	return new(g.payload.plainLoad(seq))
}

func (g goaktNear) telling(ctx context.Context, f func(remoteTell) error) error {
	return f(func(m any) error {
		if m == nil {
			return nil
		}
		return g.self.Tell(ctx, g.sink, m)
	})
}

func (g goaktNear) asking(ctx context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return f(func(m any) (digest, error) {
			reply, err := g.self.Ask(ctx, g.echo, m, askTimeout)
			return digestOf(reply), err
		})
	})
}
