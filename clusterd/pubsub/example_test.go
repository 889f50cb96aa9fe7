package pubsub_test

import (
	"context"
	"fmt"
	"log"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
)

func Example() {
	type Price struct {
		Product string
		Cents   int
	}
	prices := pubsub.NewJSONTopic[Price]("prices")

	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{pubsub.Host()},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	updates, err := prices.Listen(ctx, node)
	if err != nil {
		log.Fatal(err)
	}
	if err := prices.Publish(node, Price{"tea", 350}); err != nil { // on any node
		log.Fatal(err)
	}
	for price, err := range updates {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(price.Product, price.Cents)
		if price.Cents < 400 {
			break // ends the subscription
		}
	}
	// Output: tea 350
}
