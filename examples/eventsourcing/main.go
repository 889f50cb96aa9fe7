// Eventsourcing runs a bank account as an event-sourced durable entity. Its events are replicated
// to three nodes, so another node can rebuild the account when its primary stops.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/eventsourcing/internal/accountpb"
	"github.com/pando-go/pando/examples/internal/demo"
)

var accounts = durable.NewKind("account", func(id string) durable.Behavior[proto.Message] { return &account{} })

var errInsufficientFunds = &actor.Failure{Code: "insufficient-funds", Text: "insufficient funds"}

type account struct{ cents int64 }

var _ durable.Sourced = (*account)(nil)

// Receive validates a command and persists its event. It never changes the state directly.
func (a *account) Receive(c *durable.Context, command proto.Message) (err error) {
	switch m := command.(type) {
	case *accountpb.Deposit:
		err = c.Persist(&accountpb.Deposited{Cents: m.Cents})
	case *accountpb.Withdraw:
		if int64(m.Cents) > a.cents {
			c.Fail(errInsufficientFunds)
			return nil
		}
		err = c.Persist(&accountpb.Withdrawn{Cents: m.Cents})
	case *accountpb.GetBalance:
	default:
		err = fmt.Errorf("unexpected command %T", m)
	}
	if err != nil {
		return err
	}
	c.Reply(&accountpb.Balance{Cents: a.cents}) // sent once a majority has stored the event
	return nil
}

// Apply runs for each new event and again during replay, so it must have no side effects.
func (a *account) Apply(event proto.Message) error {
	switch e := event.(type) {
	case *accountpb.Deposited:
		a.cents += int64(e.Cents)
	case *accountpb.Withdrawn:
		a.cents -= int64(e.Cents)
	default:
		return fmt.Errorf("unexpected event %T", e)
	}
	return nil
}

// Snapshot is called periodically. It replaces the earlier events, so they are not an audit log.
func (a *account) Snapshot() (proto.Message, error) { return &accountpb.Balance{Cents: a.cents}, nil }

func (a *account) Restore(snapshot proto.Message) error {
	balance, ok := snapshot.(*accountpb.Balance)
	if !ok {
		return fmt.Errorf("unexpected snapshot %T", snapshot)
	}
	a.cents = balance.Cents
	return nil
}

func main() { demo.Main(config, run) }

func config() clusterd.Config {
	// The replicas are in memory. To keep them on disk, set Store to the result of datadir.Open.
	return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{InMemory: true, Shards: 8}, accounts)}}
}

func run(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	ask := func(node *clusterd.Node, label string, command proto.Message) error {
		balance, err := durable.Ask[*accountpb.Balance](ctx, durable.Ref(node, accounts, "ada").With(command))
		if f, ok := errors.AsType[*actor.Failure](err); ok && f.Code == errInsufficientFunds.Code {
			fmt.Fprintf(out, "%s: %v\n", label, f)
			return nil
		}
		if err != nil {
			return err // do not retry blindly: after ErrUnknownOutcome the command may still be applied
		}
		fmt.Fprintf(out, "%s: balance is %d\n", label, balance.Cents)
		return nil
	}
	if err := ask(nodes[0], "deposit 1000", &accountpb.Deposit{Cents: 1000}); err != nil {
		return err
	}
	for _, cents := range []uint32{300, 900} {
		if err := ask(nodes[1], fmt.Sprint("withdraw ", cents), &accountpb.Withdraw{Cents: cents}); err != nil {
			return err
		}
	}

	fmt.Fprintln(out, "stopping the account's primary")
	shard, err := durable.RowOf(nodes[1], slots.Of("ada"))
	if err != nil {
		return err
	}
	survivor, err := demo.StopNode(ctx, nodes, shard.Primary)
	if err != nil {
		return err
	}
	return ask(survivor, "after replay", &accountpb.GetBalance{})
}
