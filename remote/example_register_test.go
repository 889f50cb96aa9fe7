package remote_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

// A till accepts any TillCommand, so each implementation is registered. The other types need no registration.
type (
	TillCommand interface{ tillCommand() }

	Order     struct{ Lines []OrderLine }
	OrderLine struct{ Count, Cents int }
	Receipt   struct{ Cents int }
)

func (Order) tillCommand() {}

var _ = remote.RegisterType[Order]("shop.Order")

// A request and its reply travel between two nodes as JSON.
func ExampleRegisterType() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	shop, stopShop := startNode(ctx)
	defer stopShop()
	customer, stopCustomer := startNode(ctx)
	defer stopCustomer()

	local, err := actor.Spawn(shop, "till", actor.Func(func(c *actor.Context[TillCommand], m TillCommand) error {
		var receipt Receipt
		for _, line := range m.(Order).Lines {
			receipt.Cents += line.Count * line.Cents
		}
		c.Reply(receipt)
		return nil
	}))
	if err != nil {
		log.Fatal(err)
	}
	till, err := actor.ParseRef[TillCommand](customer, local.String())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(actor.Ask[Receipt](ctx, till.With(Order{Lines: []OrderLine{{Count: 2, Cents: 450}}})))
	// Output: {900} <nil>
}

// startNode starts an actor system that other nodes can reach.
func startNode(ctx context.Context) (sys *actor.System, stop func()) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	sys, err = actor.NewSystem(actor.Config{Name: "shop", Address: ln.Addr().String()})
	if err != nil {
		log.Fatal(err)
	}
	transport, err := remote.Listen(sys, ln, remote.Config{Expose: []string{"till"}})
	if err != nil {
		log.Fatal(err)
	}
	return sys, func() {
		_ = transport.Close(ctx)
		_ = sys.Close(ctx)
	}
}
