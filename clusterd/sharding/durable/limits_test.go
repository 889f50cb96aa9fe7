package durable_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// TestSendThatWantsTooManyTimers: an asker is told the limit. What was sent waits a day for timers
// to end. Then it is a dead letter, and what follows it arrives.
func TestSendThatWantsTooManyTimers(t *testing.T) {
	clock := script{receive: func(c *durable.Context, set *int64, more int64) (err error) {
		for ; more > 0 && err == nil; more-- {
			*set++
			err = c.After(1000*time.Hour, fmt.Sprint(*set), wrapperspb.Int64(0))
		}
		return err
	}}.kind("clock")
	relay := script{receive: func(c *durable.Context, _ *int64, m int64) error {
		return c.Send(clock.Ref(c.System(), "c"), wrapperspb.Int64(m))
	}}.kind("relay")
	durabletest.Run(t, func(k *durabletest.Kit) {
		if _, err := askKit(k, clock, "c", 1001); !errors.Is(err, durable.ErrFull) || !strings.Contains(err.Error(), "1000 timers") {
			k.Errorf("got %v, want ErrFull with the limit", err)
		}
		for _, m := range []int64{1000, 1, 0} {
			relay.Ref(k.System(), "r").Tell(wrapperspb.Int64(m))
		}
		k.Advance(23 * time.Hour)
		if lost := k.DeadLetters(); len(lost) != 0 {
			k.Errorf("got the dead letters %v before a day is over", lost)
		}
		k.Advance(2 * time.Hour)
		if lost := k.DeadLetters(); len(lost) != 1 || !errors.Is(lost[0].Reason, durable.ErrFull) {
			k.Errorf("got the dead letters %v, want one for ErrFull", lost)
		}
	}, clock, relay)
}

// TestSendToWhatCannotBe: beside package sharding any kind may come to be hosted, but none whose
// name is not allowed. The sender is told at once, as in a kit.
func TestSendToWhatCannotBe(t *testing.T) {
	names := []string{"", strings.Repeat("k", 65), "\xff"}
	relay := script{receive: func(c *durable.Context, _ *int64, i int64) error {
		c.Reply("sent")
		if int(i) == len(names) {
			return c.Send(nil, wrapperspb.Int64(1))
		}
		return c.Send(actor.EntityRef[any](c.System(), names[i], "x"), wrapperspb.Int64(1))
	}}.kind("relay")
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, relay), sharding.Proxy()}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		for i, want := range []string{"no kind", "no kind", "no kind", "zero Ref"} {
			_, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), relay, "r").With(wrapperspb.Int64(int64(i))))
			if !strings.Contains(fmt.Sprint(err), want) {
				k.T.Errorf("case %d: got %v, want %q in it", i, err, want)
			}
		}
	})
}

// TestEntitiesEndWithTheirContext: the rest of a page does not come.
func TestEntitiesEndWithTheirContext(t *testing.T) {
	clustertest.Run(t, 1, hosts(new(disks), durable.Config{Shards: 1, Replicas: 1}), func(k *clustertest.Kit) {
		bumps(k, 1, 5, 1)
		ctx, cancel := context.WithCancel(k.T.Context())
		defer cancel()
		var got []error
		for _, err := range durable.Entities(ctx, k.Node(1), Counter.Name) {
			got = append(got, err)
			cancel()
		}
		if len(got) != 2 || !errors.Is(got[1], context.Canceled) {
			k.T.Errorf("got %v, want one entity and then the context's error", got)
		}
	})
}
