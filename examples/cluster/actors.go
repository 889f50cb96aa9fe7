package main

import (
	"context"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

var (
	_ = remote.RegisterType[Vote]("polls.Vote")
	_ = remote.RegisterType[Count]("polls.Count")
)

// movingPoll keeps a poll's votes in State, which moves with it to another node.
type movingPoll struct {
	sharding.Movable[map[string]int]
}

func (p *movingPoll) Receive(c *actor.Context[Command], m Command) error {
	return (&poll{votes: p.State}).Receive(c, m)
}

// Polls is the kind of all polls. The cluster starts one for each ID that receives a message.
var Polls = actor.NewKind("poll", func(id string) actor.Behavior[Command] {
	p := &movingPoll{}
	p.State = map[string]int{}
	return p
})

var hostPolls = sharding.Host(Polls)

func spawnGreeter(_ context.Context, node *clusterd.Node) error {
	_, err := actor.Spawn(node.System(), "greeter", actor.Func(func(c *actor.Context[string], from string) error {
		c.Reply(node.Self().Address + " greets " + from)
		return nil
	}))
	return err
}

// greet asks the greeter of the node at address.
func greet(ctx context.Context, node *clusterd.Node, address string) (string, error) {
	greeter, err := actor.ParseRef[string](node.System(), "pando://polls@"+address+"/greeter")
	if err != nil {
		return "", err
	}
	return actor.Ask[string](ctx, greeter.With(node.Self().Address).Within(time.Second))
}
