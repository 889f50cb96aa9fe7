package main

import (
	"context"
	"fmt"

	"github.com/anthdm/hollywood/actor"
	"github.com/anthdm/hollywood/remote"
)

// hollywoodBuffer is how large a frame may be. Hollywood puts up to 4,096 waiting
// messages into one; with its default of 4 MB it would lose those of 1 KiB.
const hollywoodBuffer = 16 << 20

// hollywoodNear has hollywood's defaults but for hollywoodBuffer.
type hollywoodNear struct {
	protobufMessages
	engine     *actor.Engine
	sink, echo *actor.PID
}

// hollywoodFunc is a function as an actor.
type hollywoodFunc func(*actor.Context)

func (f hollywoodFunc) Receive(c *actor.Context) { f(c) }

func startHollywoodNode() (*actor.Engine, string, error) {
	port, err := freePort()
	if err != nil {
		return nil, "", err
	}
	address := fmt.Sprintf("127.0.0.1:%d", port)
	r := remote.New(address, remote.NewConfig().WithBufferSize(hollywoodBuffer))
	engine, err := actor.NewEngine(actor.NewEngineConfig().WithRemote(r))
	return engine, address, err
}

func serveHollywood(s sideConfig) (far, error) {
	engine, address, err := startHollywoodNode()
	if err != nil {
		return far{}, err
	}
	spawn := func(name string, f hollywoodFunc) {
		engine.Spawn(func() actor.Receiver { return f }, name, actor.WithID("1"))
	}
	spawn("sink", func(c *actor.Context) { s.got(digestOf(c.Message())) })
	spawn("echo", func(c *actor.Context) {
		if c.Sender() != nil {
			c.Respond(c.Message())
		}
	})
	return far{address}, nil
}

func dialHollywood(_ context.Context, s sideConfig, address string) (near, error) {
	engine, _, err := startHollywoodNode()
	return hollywoodNear{protobufMessages{s.payload}, engine, actor.NewPID(address, "sink/1"), actor.NewPID(address, "echo/1")}, err
}

func (h hollywoodNear) telling(_ context.Context, f func(remoteTell) error) error {
	return f(func(m any) error {
		if m != nil {
			h.engine.Send(h.sink, m)
		}
		return nil
	})
}

func (h hollywoodNear) asking(_ context.Context, n int, f func(remoteAsk) error) error {
	return inParallel(n, func() error {
		return f(func(m any) (digest, error) {
			reply, err := h.engine.Request(h.echo, m, askTimeout).Result()
			return digestOf(reply), err
		})
	})
}
