package durable_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// counterAtAll returns a kind at level All. Where it is hosted, every leave hands off its replicas.
func counterAtAll() durable.Kind[*wrapperspb.Int64Value] {
	kind := Counter
	kind.Name, kind.Level = "everywhere", durable.All
	return kind
}

// TestHandOffWhileAllWaits: a member is away, a change at All waits for it, and the shard is
// to get another primary. What needs a majority only goes on.
func TestHandOffWhileAllWaits(t *testing.T) {
	everywhere := counterAtAll()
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

// TestAllHoldsUpNoTimerOfOthers: a member is away, and all that may wait for All does. Entities of
// another level get the messages of their timers, and start again after an error.
func TestAllHoldsUpNoTimerOfOthers(t *testing.T) {
	const set, ring, fail = 1, 2, 3
	var rung [2]atomic.Int64
	var starts atomic.Int64
	clock := func(i int) script {
		return script{
			started: func(c *durable.Context, _ *int64) error { starts.Add(int64(i)); return nil },
			receive: func(c *durable.Context, state *int64, m int64) error {
				switch *state++; m {
				case set:
					return c.After(time.Duration(10+i)*time.Second, "t", wrapperspb.Int64(ring))
				case ring:
					rung[i].Add(1)
				case fail:
					return errors.New("no")
				}
				return nil
			},
		}
	}
	all, quorum := clock(0).kind("all"), clock(1).kind("quorum")
	all.Level, quorum.Always = durable.All, []string{"q"}
	d := new(disks)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		host := durable.Host(durable.Config{Shards: 1, Store: d.of(i)}, all, quorum)
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{host}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(1)); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(5 * time.Second) // until every node knows the primary
		a, q := durable.Ref(k.Node(1), all, "a"), durable.Ref(k.Node(1), quorum, "q")
		a.Tell(wrapperspb.Int64(set))
		q.Tell(wrapperspb.Int64(set))
		time.Sleep(time.Second)
		k.Kill(3)
		for range 1100 {
			a.Tell(wrapperspb.Int64(0))
		}
		time.Sleep(20 * time.Second)
		if rung[1].Load() != 1 {
			k.T.Error("the timer at Quorum waits for All")
		}
		before := starts.Load()
		q.Tell(wrapperspb.Int64(fail))
		if time.Sleep(time.Second); starts.Load() == before {
			k.T.Error("the start at Quorum waits for All")
		}
		k.Restart(3)
		k.Eventually("the timer at All is handled", func() bool { return rung[0].Load() > 0 })
	})
}

// TestStartsAtAllHoldUpNoOthers: a member is away, and a new primary has more entities to start at
// All than may wait for it. One of another level starts again after an error all the same.
func TestStartsAtAllHoldUpNoOthers(t *testing.T) {
	var starts [2]atomic.Int64 // since the last error
	counted := func(i int) script {
		return script{
			started: func(_ *durable.Context, state *int64) error { starts[i].Add(1); *state++; return nil },
			receive: func(*durable.Context, *int64, int64) error { starts[i].Store(0); return errors.New("no") },
		}
	}
	all, quorum := counted(0).kind("all"), counted(1).kind("quorum")
	all.Level, all.Always, quorum.Always = durable.All, sharding.Numbered(550), []string{"q"}
	more := all
	more.Name = "more"
	d := new(disks)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		host := durable.Host(durable.Config{Shards: 1, Store: d.of(i)}, all, more, quorum)
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{host}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(3)); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		starts[0].Store(0)
		k.Kill(3)
		time.Sleep(20 * time.Second)
		durable.Ref(k.Node(1), quorum, "q").Tell(wrapperspb.Int64(0))
		if time.Sleep(time.Second); starts[1].Load() == 0 {
			k.T.Error("the start at Quorum waits behind those at All")
		}
		k.Restart(3)
		k.Eventually("all start at All", func() bool { return starts[0].Load() >= 1100 })
	})
}

// One write waits for a lost replica, and no further write reaches its shard.
func TestTransferAbandonsAWriteAtAll(t *testing.T) {
	for name, move := range map[string]func(*clustertest.Kit, context.Context) error{
		"leave": func(k *clustertest.Kit, ctx context.Context) error { return k.Node(2).Leave(ctx) },
		"Transfer": func(k *clustertest.Kit, ctx context.Context) error {
			return durable.Transfer(ctx, k.Node(1), 0, k.Address(1))
		},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 5, hosts(new(disks), durable.Config{Shards: 1, Replicas: 5}, counterAtAll()), func(k *clustertest.Kit) {
				settled(k, 5, 1, 2, 3, 4, 5)
				k.Kill(5)
				k.Settle()
				time.Sleep(5 * time.Second)
				if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(2)); err != nil {
					k.T.Fatal(err)
				}
				if _, err := askNumber(durable.Ref(k.Node(1), counterAtAll(), "e"), 1, 5*time.Second); err == nil {
					k.T.Fatal("a write at All has succeeded without one replica")
				}
				ctx, cancel := context.WithTimeout(k.T.Context(), 3*time.Second)
				defer cancel()
				if err := move(k, ctx); err != nil {
					k.T.Error(err)
				}
			})
		})
	}
}
