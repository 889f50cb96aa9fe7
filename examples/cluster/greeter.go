package main

import (
	"context"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
)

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
