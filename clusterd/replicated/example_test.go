package replicated_test

import (
	"context"
	"fmt"
	"log"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
)

func Example() {
	limits := replicated.NewMap[int]("limits")
	visits := replicated.NewCounter("visits")

	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{replicated.Host()},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	// A write is visible on this node immediately, and reaches the others in the background.
	if err := limits.At(node).Set("tenant7", 12); err != nil {
		log.Fatal(err)
	}
	if err := visits.At(node).Add(3); err != nil {
		log.Fatal(err)
	}
	fmt.Println(limits.At(node).Get("tenant7"))
	fmt.Println(visits.At(node).Value())
	// Output:
	// 12 true
	// 3
}
