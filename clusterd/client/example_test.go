package client_test

import (
	"context"
	"fmt"
	"log"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/sharding"
)

// A program outside the cluster calls an entity. Normally the node runs in another process.
func Example() {
	greeters := actor.NewKind("greeter", func(id string) actor.Behavior[string] { return greeter{id} })

	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{sharding.Host(greeters), client.Gateway()},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	c, err := client.Connect(ctx, client.Config{Name: "shop", Nodes: []string{node.Self().Address}})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	reply, err := actor.Ask[string](ctx, greeters.Ref(c.System(), "Paris").With("Ada"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(reply)
	// Output: Welcome to Paris, Ada
}

// greeter is an entity that welcomes the visitors of one city.
type greeter struct{ city string }

func (g greeter) Receive(c *actor.Context[string], visitor string) error {
	c.Reply("Welcome to " + g.city + ", " + visitor)
	return nil
}
