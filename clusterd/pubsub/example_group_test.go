package pubsub_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// startExampleNode starts a cluster of one node that has topics.
func startExampleNode() *clusterd.Node {
	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{pubsub.Host()},
	})
	if err == nil {
		err = node.Ready(ctx)
	}
	if err != nil {
		log.Fatal(err)
	}
	return node
}

// Three workers share the uploads: each image goes to only one of them.
func ExampleInGroup() {
	node := startExampleNode()
	defer node.Close()
	uploads := pubsub.NewTopic[string]("uploads")

	resized := make(chan string, 6)
	for range 3 { // on any nodes
		worker, err := actor.Spawn(node.System(), "", actor.Func(func(_ *actor.Context[string], image string) error {
			resized <- image
			return nil
		}))
		if err != nil {
			log.Fatal(err)
		}
		if err := uploads.Subscribe(node, worker, pubsub.InGroup("resize")); err != nil {
			log.Fatal(err)
		}
	}

	for _, image := range []string{"cat.png", "dog.png"} {
		if err := uploads.Publish(node, image); err != nil {
			log.Fatal(err)
		}
		fmt.Println("resized", <-resized)
	}
	// Output:
	// resized cat.png
	// resized dog.png
}

// A topic serves as a registry of workers, and a router sends each customer to the same one every time.
func ExampleRouter() {
	node := startExampleNode()
	defer node.Close()
	clerks := pubsub.NewTopic[string]("clerks")

	newClerk := func() actor.Behavior[string] {
		visits := map[string]int{}
		return actor.Func(func(c *actor.Context[string], customer string) error {
			visits[customer]++
			c.Reply(visits[customer])
			return nil
		})()
	}
	for range 3 { // on any nodes
		clerk, err := actor.Spawn(node.System(), "", newClerk)
		if err != nil {
			log.Fatal(err)
		}
		if err := clerks.Subscribe(node, clerk); err != nil {
			log.Fatal(err)
		}
	}

	desk, err := pubsub.Router(node, "desk", clerks, actor.ConsistentHash(func(customer string) string { return customer }))
	if err != nil {
		log.Fatal(err)
	}
	for _, customer := range []string{"ada", "bob", "ada", "ada"} {
		visits, err := actor.Ask[int](context.Background(), desk.With(customer).Within(time.Minute))
		fmt.Println(customer, visits, err)
	}
	// Output:
	// ada 1 <nil>
	// bob 1 <nil>
	// ada 2 <nil>
	// ada 3 <nil>
}
