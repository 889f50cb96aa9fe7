package durable_test

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestHandoverWhileAllWaits: a member is away, a change at All waits for it, and the shard is
// to get another primary. What needs a majority only goes on.
func TestHandoverWhileAllWaits(t *testing.T) {
	everywhere := Counter
	everywhere.Name, everywhere.Level = "everywhere", durable.All
	d := new(disks)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 1, Store: d.of(i)}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, Counter, everywhere)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(1)); err != nil {
			k.T.Fatal(err)
		}
		k.Kill(3)
		k.SettleAmong(1, 2)
		waits := durable.AskFuture[any](k.T.Context(), durable.Ref(k.Node(1), everywhere, "e").With(wrapperspb.Int64(1)).Within(time.Hour))
		time.Sleep(time.Second)
		moved := make(chan error, 1)
		go func() { moved <- durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(2)) }()
		for want := int64(1); want <= 100; want++ {
			time.Sleep(50 * time.Millisecond)
			if got, err := add(k, 1, "c", 1); err != nil || got != want {
				k.T.Fatalf("got %d, %v, want %d", got, err, want)
			}
		}
		if err := <-moved; err != nil {
			k.T.Error(err)
		}
		if _, err := waits.Result(); !errors.Is(err, durable.ErrUnknownOutcome) {
			k.T.Errorf("the change at All: got %v, want ErrUnknownOutcome", err)
		}
	})
}
