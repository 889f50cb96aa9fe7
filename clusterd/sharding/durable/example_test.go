package durable_test

import (
	"context"
	"fmt"
	"log"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// stockLevel is an entity that counts the items of one product.
type stockLevel struct{ items wrapperspb.Int64Value }

func (s *stockLevel) State() proto.Message { return &s.items }

func (s *stockLevel) Receive(c *durable.Context, delivered *wrapperspb.Int64Value) error {
	s.items.Value += delivered.Value
	c.Reply(wrapperspb.Int64(s.items.Value)) // sent once the change is committed
	return nil
}

func Example() {
	stock := durable.NewKind("stock", func(id string) durable.Behavior[*wrapperspb.Int64Value] { return new(stockLevel) })

	// In production, run three or more nodes, each with a store from datadir.Open.
	cfg := durable.Config{Store: new(store.Memory), Expect: 1}
	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{durable.Host(cfg, stock)},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	apples := durable.Ref(node, stock, "apples")
	for _, delivered := range []int64{5, 7} {
		items, err := durable.Ask[*wrapperspb.Int64Value](ctx, apples.With(wrapperspb.Int64(delivered)))
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(items.Value, "in stock")
	}
	// Output:
	// 5 in stock
	// 12 in stock
}
