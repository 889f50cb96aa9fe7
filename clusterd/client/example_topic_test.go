package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// startShop starts a node that has topics, and connects a client to it. Normally the node runs in another process.
func startShop(ctx context.Context) (*clusterd.Node, *client.Client) {
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{pubsub.Host(), client.Gateway()},
	})
	if err == nil {
		err = node.Ready(ctx)
	}
	if err != nil {
		log.Fatal(err)
	}
	c, err := client.Connect(ctx, client.Config{Name: "shop", Nodes: []string{node.Self().Address}})
	if err != nil {
		log.Fatal(err)
	}
	return node, c
}

// A client reads what a node publishes.
func ExampleListen() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	node, c := startShop(ctx)
	defer node.Close()
	defer c.Close()
	news := pubsub.NewTopic[string]("news")

	headlines, err := client.Listen(ctx, c, news)
	if err != nil {
		log.Fatal(err)
	}
	// The subscription is active, so the loop receives these.
	for _, headline := range []string{"tea is on sale", "closed"} {
		if err := news.Publish(node, headline); err != nil {
			log.Fatal(err)
		}
	}
	for headline, err := range headlines {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(headline)
		if headline == "closed" {
			break // ends the subscription
		}
	}
	// Output:
	// tea is on sale
	// closed
}

// A node reads what a client publishes.
func ExamplePublish() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	node, c := startShop(ctx)
	defer node.Close()
	defer c.Close()
	temperatures := pubsub.NewTopic[float64]("temperatures")
	readings, err := temperatures.Listen(ctx, node)
	if err != nil {
		log.Fatal(err)
	}

	client.Publish(c, temperatures, 21.5) // does not wait, and delivers at most once

	for celsius, err := range readings {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(celsius)
		if celsius > 20 {
			break
		}
	}
	// Output: 21.5
}
