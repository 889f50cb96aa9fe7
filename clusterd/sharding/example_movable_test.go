package sharding_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

type AddToBasket struct{ Item string }

// basket keeps its items in State, which moves with it.
type basket struct{ sharding.Movable[[]string] }

func (b *basket) Receive(c *actor.Context[AddToBasket], m AddToBasket) error {
	b.State = append(b.State, m.Item)
	c.Reply(fmt.Sprint(b.State))
	return nil
}

var Basket = actor.NewKind("basket", func(id string) actor.Behavior[AddToBasket] { return &basket{} })

// A basket starts on the only node, and keeps its items when another node replaces that one.
func ExampleMovable() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	start := func(seeds ...string) *clusterd.Node {
		node, err := clusterd.Start(ctx, clusterd.Config{
			Name: "shop", Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: len(seeds) == 0,
			Services: []clusterd.Service{sharding.Host(Basket)},
		})
		if err == nil {
			err = node.Ready(ctx)
		}
		if err != nil {
			log.Fatal(err)
		}
		return node
	}

	first := start()
	fmt.Println(actor.Ask[string](ctx, sharding.Ref(first, Basket, "ada").With(AddToBasket{"tea"})))

	second := start(first.Self().Address)
	defer second.Close()
	if err := first.Leave(ctx); err != nil {
		log.Fatal(err)
	}
	fmt.Println(actor.Ask[string](ctx, sharding.Ref(second, Basket, "ada").With(AddToBasket{"milk"})))
	// Output:
	// [tea] <nil>
	// [tea milk] <nil>
}
