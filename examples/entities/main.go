// Entities runs shopping carts as sharded entities, also known as virtual actors. Each cart starts
// with its first message, runs on one node at a time, and can be reached from every node.
package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/entities/internal/cartpb"
	"github.com/pando-go/pando/examples/internal/demo"
)

var carts = actor.NewKind("cart", func(id string) actor.Behavior[proto.Message] { return &cart{} })

// cart handles one message at a time, so it needs no lock.
type cart struct{ items []string }

func (b *cart) Receive(c *actor.Context[proto.Message], m proto.Message) error {
	switch m := m.(type) {
	case *cartpb.AddItem:
		b.items = append(b.items, m.Item)
		c.Reply(b.contents())
	case *cartpb.GetContents:
		c.Reply(b.contents())
	default:
		// Returning the error instead would restart the cart and discard its items.
		c.Fail(fmt.Errorf("unexpected message %T", m))
	}
	return nil
}

// contents copies the items, because a reply to a local caller is not serialized.
func (b *cart) contents() *cartpb.Contents {
	return &cartpb.Contents{Items: slices.Clone(b.items)}
}

// A Mover keeps its state when it moves to another node. A crash still loses the state; use a
// durable entity if that matters.
var _ sharding.Mover = (*cart)(nil)

func (b *cart) Snapshot() (proto.Message, error) { return b.contents(), nil }

func (b *cart) Restore(state proto.Message) error {
	contents, ok := state.(*cartpb.Contents)
	if !ok {
		return fmt.Errorf("unexpected snapshot %T", state)
	}
	b.items = contents.Items
	return nil
}

func main() { demo.Main(config, run) }

func config() clusterd.Config {
	// A cart that is idle for 30 minutes is stopped, and its items are discarded.
	host := sharding.Host(carts, sharding.PassivateAfter(30*time.Minute))
	return clusterd.Config{Services: []clusterd.Service{host}}
}

func run(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	ask := func(node *clusterd.Node, user string, m proto.Message) error {
		contents, err := actor.Ask[*cartpb.Contents](ctx, sharding.Ref(node, carts, user).With(m))
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s's cart: %v\n", user, contents.Items)
		return nil
	}

	// The same ID reaches the same cart from every node.
	for i, item := range []string{"apples", "bread", "cheese"} {
		if err := ask(nodes[i], "ada", &cartpb.AddItem{Item: item}); err != nil {
			return err
		}
	}
	if err := ask(nodes[0], "bob", &cartpb.AddItem{Item: "tea"}); err != nil {
		return err
	}

	fmt.Fprintln(out, "stopping the node that hosts ada's cart")
	survivor, err := demo.StopNode(ctx, nodes, sharding.Home(nodes[0], "cart", "ada"))
	if err != nil {
		return err
	}
	return ask(survivor, "ada", &cartpb.GetContents{})
}
