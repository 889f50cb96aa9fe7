package ring_test

import (
	"context"
	"fmt"
	"log"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
)

// This ring has one node, and keeps its data in memory. In production, run three or more nodes, each with
// a Config.Store.
func Example() {
	emails := ring.NewTable[*wrapperspb.StringValue]("emails")

	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{ring.Host(ring.Config{InMemory: true, Replicas: 1})},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	if err := emails.At(node).Put(ctx, "ada", wrapperspb.String("ada@example.com")); err != nil {
		log.Fatal(err)
	}
	email, found, err := emails.At(node).Get(ctx, "ada", ring.Quorum)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(email.GetValue(), found)
	// Output: ada@example.com true
}
