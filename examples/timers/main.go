// Timers runs an auction that closes three seconds after its last bid. The timer is stored with
// the auction's state, so it fires even though the node that set it has stopped.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/internal/demo"
	"github.com/pando-go/pando/examples/timers/internal/auctionpb"
)

const closeAfter = 3 * time.Second

var auctions = durable.Kind[proto.Message]{
	Name: "auction",
	New:  func(id string) durable.Behavior[proto.Message] { return &auction{} },
}

type auction struct{ status auctionpb.Status }

// State returns the message that is stored after each change.
func (a *auction) State() proto.Message { return &a.status }

func (a *auction) Receive(c *durable.Context, m proto.Message) error {
	switch m := m.(type) {
	case *auctionpb.Bid:
		return a.bid(c, m)
	case *auctionpb.Close:
		a.status.Closed = true // commits atomically with the removal of the timer
	case *auctionpb.GetStatus:
		c.Reply(&a.status)
	default:
		return fmt.Errorf("unexpected message %T", m)
	}
	return nil
}

func (a *auction) bid(c *durable.Context, bid *auctionpb.Bid) error {
	if a.status.Closed {
		return errors.New("the auction is closed")
	}
	if bid.Cents <= a.status.Cents {
		return fmt.Errorf("the bid must exceed %d", a.status.Cents)
	}
	// Setting a timer replaces the one with the same name, so each bid extends the auction.
	if err := c.After(closeAfter, "close", &auctionpb.Close{}); err != nil {
		return err
	}
	a.status.Bidder, a.status.Cents = bid.Bidder, bid.Cents
	c.Reply(&a.status)
	return nil
}

func main() { demo.Main(config, run) }

func config() clusterd.Config {
	return clusterd.Config{
		// The replicas are in memory. To keep them on disk, set Store to the result of datadir.Open.
		Services: []clusterd.Service{durable.Host(durable.Config{InMemory: true, Shards: 8}, auctions)},
	}
}

func run(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	painting := durable.Ref(nodes[0], auctions, "painting")
	for _, bid := range []*auctionpb.Bid{{Bidder: "ada", Cents: 500}, {Bidder: "bob", Cents: 800}} {
		status, err := durable.Ask[*auctionpb.Status](ctx, painting.With(bid))
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s leads with %d (closed: %t)\n", status.Bidder, status.Cents, status.Closed)
	}

	fmt.Fprintln(out, "stopping the node that set the timer")
	shard, err := durable.RowOf(nodes[0], slots.Of("painting"))
	if err != nil {
		return err
	}
	survivor, err := demo.StopNode(ctx, nodes, shard.Primary)
	if err != nil {
		return err
	}

	// A due timer fires before any later message, so this read finds the auction closed.
	time.Sleep(closeAfter)
	painting = durable.Ref(survivor, auctions, "painting")
	status, err := durable.Ask[*auctionpb.Status](ctx, painting.With(&auctionpb.GetStatus{}))
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s wins with %d (closed: %t)\n", status.Bidder, status.Cents, status.Closed)
	return nil
}
