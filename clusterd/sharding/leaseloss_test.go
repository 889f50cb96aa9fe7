package sharding_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// payer is durable, and sends each message on to the bank.
type payer struct{}

func (payer) Receive(c *durable.Context, m *emptypb.Empty) error {
	return c.Send(actor.EntityRef[*emptypb.Empty](c.System(), "bank", "a"), m)
}

// bank takes six seconds for a payment, and heeds its context. style is how it reports an error.
type bank struct {
	paid  *atomic.Int32
	style string
}

func (b bank) Receive(c *actor.Context[*emptypb.Empty], m *emptypb.Empty) error {
	ctx := c.Context()
	if b.style == "Replier" {
		r := c.Replier()
		go func() {
			if err := b.pay(ctx); err != nil {
				r.Fail(err)
			} else {
				r.Reply(m)
			}
		}()
		return nil
	}
	switch err := b.pay(ctx); {
	case err != nil && b.style == "Fail":
		c.Fail(err)
		return nil
	case err != nil && b.style == "other error":
		return errors.New("the call was aborted")
	default:
		return err
	}
}

func (b bank) pay(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(6 * time.Second):
		b.paid.Add(1)
		return nil
	}
}

// consumer has a loop that it begins again when it has ended, as Always advises.
type consumer struct{ loops *atomic.Int32 }

func (b consumer) Started(c *actor.Context[error]) error { return b.Receive(c, nil) }

func (b consumer) Receive(c *actor.Context[error], _ error) error {
	actor.Go(c, func(ctx context.Context) (any, error) {
		b.loops.Add(1)
		defer b.loops.Add(-1)
		<-ctx.Done()
		return nil, ctx.Err()
	}, func(_ any, err error) error { return err })
	return nil
}

// TestShortLossOfTheLease: it ends the contexts of entities. A durable send whose handler fails
// for that was not refused, and comes again. A singleton hears of the end of its work.
func TestShortLossOfTheLease(t *testing.T) {
	for _, style := range []string{"return", "other error", "Fail", "Replier"} {
		t.Run(style, func(t *testing.T) { shortLossOfTheLease(t, style) })
	}
}

func shortLossOfTheLease(t *testing.T, style string) {
	var paid, loops atomic.Int32
	payers := durable.NewKind("payer", func(string) durable.Behavior[*emptypb.Empty] { return payer{} })
	banks := actor.NewKind("bank", func(string) actor.Behavior[*emptypb.Empty] { return bank{&paid, style} })
	consumers := actor.NewKind("consumer", func(string) actor.Behavior[error] { return consumer{&loops} })
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		services := []clusterd.Service{durable.Host(durable.Config{Shards: 1, Standby: i == 3}, payers), sharding.Proxy()}
		if i == 3 {
			services = append(services, sharding.Host(banks), sharding.Singleton(consumers))
		}
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: services}
	}, func(k *clustertest.Kit) {
		time.Sleep(15 * time.Second)
		payers.Ref(k.Node(1).System(), "a").Tell(new(emptypb.Empty))
		time.Sleep(100 * time.Millisecond)
		k.Split([]int{1, 2}, []int{3})
		k.Eventually("the singleton's loop ends with the lease", func() bool { return loops.Load() == 0 })
		k.HealAll()
		k.Eventually("the loop runs again", func() bool { return loops.Load() == 1 })
		k.Eventually("the bank has paid", func() bool { return paid.Load() > 0 })
	})
}
