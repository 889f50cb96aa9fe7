package durable_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bankpb"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/remote"
)

// bankAccount and teller are the recipe for deduplication in protocol.md.

type bankAccount struct{ state bankpb.Account }

func (a *bankAccount) State() proto.Message { return &a.state }

func (a *bankAccount) Receive(c *durable.Context, m *bankpb.Booking) error {
	receipt := a.state.Last[m.Caller]
	if m.Number > receipt.GetNumber() { // otherwise it is a repeated or late attempt
		accepted := a.state.Balance+m.Cents >= 0
		if accepted {
			a.state.Balance += m.Cents
		}
		receipt = &bankpb.Receipt{Number: m.Number, Accepted: accepted, Balance: a.state.Balance}
		if a.state.Last == nil {
			a.state.Last = map[string]*bankpb.Receipt{}
		}
		a.state.Last[m.Caller] = receipt
	}
	c.Reply(receipt)
	return nil
}

// A teller makes one booking at a time. Its name is never reused.
type teller struct {
	name   string
	number uint64
}

func newTeller() *teller { return &teller{name: rand.Text()} }

func (t *teller) book(ctx context.Context, account actor.Ref[*bankpb.Booking], cents int64) (*bankpb.Receipt, error) {
	t.number++
	booking := &bankpb.Booking{Caller: t.name, Number: t.number, Cents: cents}
	for {
		receipt, err := durable.Ask[*bankpb.Receipt](ctx, account.With(booking).Within(time.Second))
		if err == nil {
			return receipt, nil
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done(): // whatever the last attempt returned, an earlier one may have succeeded
			return nil, fmt.Errorf("%w: last attempt: %v", durable.ErrUnknownOutcome, err)
		}
	}
}

// switchableAccount is a bankAccount whose deduplication can be turned off.
type switchableAccount struct {
	bankAccount
	deduplicate bool
}

func (a *switchableAccount) Receive(c *durable.Context, m *bankpb.Booking) error {
	if !a.deduplicate {
		clear(a.state.Last)
	}
	return a.bankAccount.Receive(c, m)
}

// A paused node delivers early attempts after a later one has been answered. Each scenario also runs
// without deduplication, to show that such attempts do arrive.
func TestRetryRecipeAppliesBookingsOnce(t *testing.T) {
	for _, paused := range []string{"primary", "gateway"} {
		for name, c := range map[string]struct{ first, want int64 }{"deposit": {5, 105}, "rejected withdrawal": {-5, 100}} {
			t.Run(paused+"/"+name, func(t *testing.T) {
				if got := balanceAfterPause(t, paused, c.first, true); got != c.want {
					t.Errorf("got the balance %d, want %d", got, c.want)
				}
				if got := balanceAfterPause(t, paused, c.first, false); got == c.want {
					t.Error("the scenario has no late attempt")
				}
			})
		}
	}
}

// balanceAfterPause books first and then 100 while a node is paused, and returns the final balance.
func balanceAfterPause(t *testing.T, paused string, first int64, deduplicate bool) (balance int64) {
	kind := durable.NewKind("account", func(string) durable.Behavior[*bankpb.Booking] { return &switchableAccount{deduplicate: deduplicate} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{oneShard(3, kind), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		time.Sleep(15 * time.Second)
		victim := primaryOfFirstShard(k)
		other := victim%3 + 1
		sys := k.Node(other).System()
		if paused == "gateway" {
			victim = other
			ln, dial := k.ClientNetwork("client:0")
			ln.Close()
			c, err := client.Connect(k.T.Context(), client.Config{Name: sys.Name(), Nodes: []string{k.Address(victim)}, Transport: remote.Config{Dial: dial, Logger: sys.Log()}})
			if err != nil {
				k.T.Fatal(err)
			}
			defer c.Close()
			sys = c.System()
		}
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Minute)
		defer cancel()
		book := func(cents int64) int64 {
			receipt, err := newTeller().book(ctx, kind.Ref(sys, "ada"), cents)
			if err != nil {
				k.T.Fatal(err)
			}
			return receipt.Balance
		}
		book(0)
		time.Sleep(time.Second)
		k.Freeze(victim)
		book(first)
		book(100)
		k.Thaw(victim)
		time.Sleep(20 * time.Second)
		balance = book(0)
	})
	return balance
}
