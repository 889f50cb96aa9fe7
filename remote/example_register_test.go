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

// Register each message and each reply beside its type. The types of their fields need no registration.
type (
	Order   struct{ Lines []OrderLine }
	Receipt struct{ Cents int }

	OrderLine struct{ Count, Cents int }
)

var (
	_ = remote.RegisterType[Order]("shop.Order")
	_ = remote.RegisterType[Receipt]("shop.Receipt")
)

// A request and its reply travel between two nodes as JSON. The nodes of package clusterd need no more than
// the same two registrations.
func ExampleRegisterType() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	shop, stopShop := startNode(ctx)
	defer stopShop()
	customer, stopCustomer := startNode(ctx)
	defer stopCustomer()

	local, err := actor.Spawn(shop, "till", actor.Func(func(c *actor.Context[Order], m Order) error {
		var receipt Receipt
		for _, line := range m.Lines {
			receipt.Cents += line.Count * line.Cents
		}
		c.Reply(receipt)
		return nil
	}))
	if err != nil {
		log.Fatal(err)
	}
	till, err := actor.ParseRef[Order](customer, local.String())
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
