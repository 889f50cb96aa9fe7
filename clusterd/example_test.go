package clusterd_test

import (
	"context"
	"fmt"
	"log"

	"github.com/pando-go/pando/clusterd"
)

// Two nodes form a cluster. In production, each node has a process of its own, and all have the same
// list of seeds.
func ExampleStart() {
	ctx := context.Background()
	first, err := clusterd.Start(ctx, clusterd.Config{Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true})
	if err != nil {
		log.Fatal(err)
	}
	defer first.Close()

	seeds := []string{first.Self().Address}
	second, err := clusterd.Start(ctx, clusterd.Config{Name: "shop", Listen: "127.0.0.1:0", Seeds: seeds})
	if err != nil {
		log.Fatal(err)
	}
	defer second.Close()

	if err := second.Ready(ctx); err != nil {
		log.Fatal(err)
	}
	fmt.Println(len(second.View().Members), "members")
	// Output: 2 members
}

func ExampleNode_OnLeave() {
	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	node.OnLeave(clusterd.AfterLeave, "db", func(context.Context) error {
		fmt.Println("close the database")
		return nil
	})
	node.OnLeave(clusterd.HandedOver, "http", func(context.Context) error {
		fmt.Println("stop the HTTP server")
		return nil
	})
	if err := node.Leave(ctx); err != nil { // Run does this on SIGTERM
		log.Fatal(err)
	}
	// Output:
	// stop the HTTP server
	// close the database
}
