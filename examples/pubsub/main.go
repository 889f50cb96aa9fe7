// Pubsub publishes orders to subscribers on several nodes. Billing and analytics each receive every
// order. Two shipping workers form a group, so each order goes to only one of them.
package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/examples/internal/demo"
	"github.com/pando-go/pando/examples/pubsub/internal/orderpb"
)

var orders = pubsub.NewTopic[*orderpb.OrderPlaced]("orders")

// subscribe spawns an actor that reports each order it receives. It stays subscribed until it stops.
func subscribe(node *clusterd.Node, name string, reports chan<- string, opts ...pubsub.Option) error {
	receive := func(_ *actor.Context[*orderpb.OrderPlaced], order *orderpb.OrderPlaced) error {
		reports <- name + " received the order for " + order.Item
		return nil
	}
	subscriber, err := actor.Spawn(node.System(), name, actor.Func(receive))
	if err != nil {
		return err
	}
	return orders.Subscribe(node, subscriber, opts...)
}

func main() { demo.Main(config, run) }

func config() clusterd.Config {
	return clusterd.Config{Services: []clusterd.Service{pubsub.Host()}}
}

func run(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	const subscribers, deliveriesPerOrder = 4, 3
	reports := make(chan string, subscribers)
	if err := subscribe(nodes[1], "billing", reports); err != nil {
		return err
	}
	if err := subscribe(nodes[2], "analytics", reports); err != nil {
		return err
	}
	for _, node := range nodes[1:] {
		if err := subscribe(node, "shipping", reports, pubsub.InGroup("shipping")); err != nil {
			return err
		}
	}

	// Subscriptions reach other nodes asynchronously, and missed messages are not redelivered.
	publisher := nodes[0]
	subscribed := func() bool { return len(slices.Collect(orders.Members(publisher))) == subscribers }
	if err := demo.WaitFor(ctx, subscribed); err != nil {
		return err
	}

	for _, item := range []string{"apples", "bread"} {
		if err := orders.Publish(publisher, &orderpb.OrderPlaced{Item: item}); err != nil {
			return err
		}
		if err := printReports(ctx, out, reports, deliveriesPerOrder); err != nil {
			return err
		}
	}
	return nil
}

// printReports prints the next n reports. It sorts them, because subscribers run concurrently.
func printReports(ctx context.Context, out io.Writer, reports <-chan string, n int) error {
	lines := make([]string, n)
	for i := range lines {
		select {
		case lines[i] = <-reports:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	slices.Sort(lines)
	for _, line := range lines {
		fmt.Fprintln(out, line)
	}
	return nil
}
