// Shop is a node for the test of the admin page. The node without a seed creates hot, slow and stuck
// entities, a parked send and a failing projection, once its standard input is closed.
//
//	shop LISTEN ADMIN [SEED]
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// work is a message that takes this long to handle.
type work = *durationpb.Duration

func reserveStock(w work) { time.Sleep(w.AsDuration()) }

type cart struct{}

func (cart) Receive(_ *actor.Context[work], w work) error { reserveStock(w); return nil }

type wallet struct{ payments wrapperspb.Int64Value }

func (w *wallet) State() proto.Message                 { return &w.payments }
func (w *wallet) Receive(*durable.Context, work) error { w.payments.Value++; return nil }

type order struct {
	Customer uint64
	Items    []string
}

var (
	carts   = actor.NewKind("cart", func(string) actor.Behavior[work] { return cart{} })
	wallets = durable.NewKind("wallet", func(string) durable.Behavior[work] { return new(wallet) })
	orders  = entity.Define[order]("order", entity.KeepHistory(10))
	place   = entity.NewCommand[string](orders, "place")
	ship    = entity.NewCommand[string](orders, "ship")
	status  = entity.NewQuery[int, int](orders, "status")
	charge  = entity.NewTask[int, int](orders, "charge")
	placed  = entity.NewEvent[string](orders, "placed")
)

func orderService() clusterd.Service {
	return entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 8, Expect: 3}, wallets),
		place.Handle(func(c *entity.Context[order], item string) error {
			*c.State = order{Customer: 1<<53 + 1, Items: []string{item}}
			placed.Emit(c, item)
			charge.Start(c, "card", 1)
			ship.After(c, "deadline", time.Hour, item)
			ship.Send(c, "1042", item)
			return nil
		}),
		ship.Handle(func(*entity.Context[order], string) error { return entity.NewError("sold_out") }),
		status.Handle(func(o *order, _ int) (int, error) { return len(o.Items), nil }),
		charge.Handle(
			func(a *entity.Attempt, _ int) (int, error) { <-a.Done(); return 0, a.Err() },
			func(*entity.Context[order], int, int, error) error { return nil },
		),
		entity.NewProjection("sales").Handle(entity.OnEvent(placed, func(*entity.Attempt, entity.Record[string]) error {
			return entity.NewError("ledger_closed")
		})),
	)
}

func main() {
	ctx, seeds := context.Background(), os.Args[3:]
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: os.Args[1], Seeds: seeds, FoundAlone: len(seeds) == 0, FinalizeUpgrades: true,
		Timing:   engine.Wan(), // the browser may starve the nodes of CPU
		Services: []clusterd.Service{sharding.Host(carts), orderService()},
	})
	check(err)
	_, err = admin.Serve(node, os.Args[2], admin.Config{Token: os.Getenv("PANDO_TOKEN")})
	check(err)
	if len(seeds) == 0 {
		go load(ctx, node)
	}
	check(node.Run(ctx))
}

func load(ctx context.Context, node *clusterd.Node) {
	item, err := io.ReadAll(os.Stdin)
	check(err)
	tell := func(id string, d time.Duration) { sharding.Ref(node, carts, id).Tell(durationpb.New(d)) }
	tell("grace", time.Hour)
	check(place.Call(ctx, node, string(item), string(item)))
	for i := range 20_000 {
		time.Sleep(20 * time.Millisecond)
		tell("grace", 0)
		for range 3 {
			tell("flash-sale", 0)
		}
		tell(fmt.Sprint("guest-", i*i%11), time.Duration(i*i%11)*5*time.Millisecond)
		tell(fmt.Sprint("quiet-", i%30), 0) // again and again, because a move stops them
		if i%30 == 0 {
			tell(string(item)+"\x1b\u202e"+strings.Repeat("w", 400), 0)
		}
		if i%2 == 0 {
			tell("wholesale", 120*time.Millisecond)
			_, _ = status.Call(ctx, node, "1042", 0) // it is only load
		}
		if i%4 == 0 {
			durable.Ref(node, wallets, "merchant").Tell(durationpb.New(0))
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
