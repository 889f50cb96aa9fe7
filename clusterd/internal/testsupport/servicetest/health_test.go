package servicetest

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// healthBecomes waits until Healthy says so; "" = that the node is.
func healthBecomes(k *clustertest.Kit, i int, want string) {
	k.T.Helper()
	k.Eventually("health "+want, func() bool {
		err := k.Node(i).Healthy()
		return want == "" && err == nil || want != "" && err != nil && strings.Contains(err.Error(), want)
	})
}

func TestHealthyTellsTheReason(t *testing.T) {
	clustertest.Run(t, 3, nil, func(k *clustertest.Kit) {
		healthBecomes(k, 1, "")
		k.Split([]int{1}, []int{2, 3})
		healthBecomes(k, 1, "has no quorum")
		healthBecomes(k, 2, "")
		k.HealAll()
		k.Settle() // 1 was removed, and has joined again
		healthBecomes(k, 1, "")

		phases := make(chan error, 1)
		k.Node(3).OnLeave(clusterd.BeforeLeave, "look", func(context.Context) error {
			phases <- k.Node(3).Healthy()
			return nil
		})
		if err := k.Node(3).Close(); err != nil {
			t.Error(err)
		}
		if err := <-phases; err == nil || !strings.Contains(err.Error(), "leaving") {
			t.Errorf("while it leaves: got %v", err)
		}
		if err := k.Node(3).Healthy(); !errors.Is(err, clusterd.ErrStopped) {
			t.Errorf("after it left: got %v", err)
		}
	})
}

// A node that nobody lets in says why, without being waited for.
func TestHealthyBeforeTheNodeIsUp(t *testing.T) {
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		return clusterd.Config{Settings: map[string]string{"color": []string{"", "red", "red", "blue"}[i]}}
	}, func(k *clustertest.Kit) {
		other := k.Begin()
		if err := k.Node(other).Healthy(); err == nil || strings.Contains(err.Error(), "nil") {
			t.Errorf("at first: got %v", err)
		}
		healthBecomes(k, other, "color")
		if err := k.Node(other).Alive(k.T.Context()); err != nil {
			t.Errorf("a restart would not help, and Alive says %v", err)
		}
	})
}

// counter is a durable entity.
type counter struct{ sum wrapperspb.Int64Value }

func (c *counter) State() proto.Message { return &c.sum }

func (c *counter) Receive(*durable.Context, *wrapperspb.Int64Value) error { return nil }

// Services that form a store or a ring with three nodes say on each of two that they wait
// for a third, and log it.
func TestHealthyWhileServicesWait(t *testing.T) {
	kind := durable.NewKind("counter", func(string) durable.Behavior[*wrapperspb.Int64Value] { return new(counter) })
	for name, c := range map[string]struct {
		service  func() clusterd.Service
		log, why string
	}{
		"durable": {func() clusterd.Service {
			return durable.Host(durable.Config{Shards: 4, Store: new(store.Memory)}, kind)
		}, "stored entities are waiting", "there are 2 of the 3 nodes"},
		"ring": {func() clusterd.Service { return ring.Host(ring.Config{}) }, "ring is not ready", "only 2 of the 3 nodes"},
	} {
		t.Run(name, func(t *testing.T) {
			var logs [4]strings.Builder
			clustertest.Run(t, 2, func(i int) clusterd.Config {
				return clusterd.Config{Services: []clusterd.Service{c.service()}, Logger: slog.New(slog.NewTextHandler(&logs[i], nil))}
			}, func(k *clustertest.Kit) {
				for i := 1; i <= 2; i++ {
					healthBecomes(k, i, "service "+name+" is waiting: "+c.why)
				}
				time.Sleep(5 * time.Second)
				k.Add()
				for i := 1; i <= 3; i++ {
					healthBecomes(k, i, "")
				}
			})
			for i, log := range logs[1:] {
				if n := strings.Count(log.String(), c.log); n != []int{1, 1, 0}[i] {
					t.Errorf("node %d has logged %d times that it waits:\n%s", i+1, n, &log)
				}
			}
		})
	}
}

func TestAlive(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		alive := func() error {
			ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
			defer cancel()
			return k.Node(2).Alive(ctx)
		}
		if err := alive(); err != nil {
			t.Error(err)
		}
		k.Freeze(2)
		if err := alive(); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("frozen: got %v", err)
		}
		k.Thaw(2)
		k.Settle()
		if err := alive(); err != nil {
			t.Errorf("thawed: %v", err)
		}
		if err := k.Node(2).Close(); err != nil {
			t.Error(err)
		}
		if err := alive(); !errors.Is(err, clusterd.ErrStopped) {
			t.Errorf("after it left: got %v", err)
		}
	})
}

// TestNodeStallIsLogged: whoever looks into a removal learns that it was not the network.
func TestNodeStallIsLogged(t *testing.T) {
	var logs [4]strings.Builder
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.NewTextHandler(&logs[i], nil))}
	}, func(k *clustertest.Kit) {
		k.Freeze(3)
		time.Sleep(time.Minute)
		k.Thaw(3)
		k.Settle()
		for range 3 { // the pause before a rejoin grows, and is no delay
			if err := k.Node(1).Down(k.T.Context(), k.Address(2)); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			k.Settle()
		}
	})
	for i := 1; i <= 3; i++ {
		if got := strings.Count(logs[i].String(), "this node stalled"); got != i/3 {
			t.Errorf("node %d tells of it %d times, want %d", i, got, i/3)
		}
	}
}

// TestStallIsNoBrokenLink: for a moment after a stall some reach the node and others do not yet.
// The log does not send the operator to the network for that.
func TestStallIsNoBrokenLink(t *testing.T) {
	for stall := 2 * time.Second; stall < 4*time.Second; stall += 130 * time.Millisecond {
		var logs [5]strings.Builder
		clustertest.Run(t, 4, func(i int) clusterd.Config {
			return clusterd.Config{Timing: engine.Lan(), Logger: slog.New(slog.NewTextHandler(&logs[i], nil))}
		}, func(k *clustertest.Kit) {
			k.Slow(1, 4, 20*time.Millisecond)
			time.Sleep(10 * time.Second)
			k.Freeze(4)
			time.Sleep(stall)
			k.Thaw(4)
			time.Sleep(10 * time.Second)
		})
		for i := range logs {
			if strings.Contains(logs[i].String(), "link to a member") {
				t.Fatalf("after a stall of %v:\n%s", stall, &logs[i])
			}
		}
	}
}

// The node that forms a cluster is Up by that, and runs nothing until the others have come.
func TestHealthyWaitsForMinMembers(t *testing.T) {
	config := func(int) clusterd.Config { return clusterd.Config{MinMembers: 2} }
	clustertest.Run(t, 0, config, func(k *clustertest.Kit) {
		k.Add()
		time.Sleep(time.Minute)
		if err := k.Node(1).Healthy(); err == nil || !strings.Contains(err.Error(), "MinMembers") {
			k.T.Errorf("alone: got %v, want it to wait for MinMembers", err)
		}
		k.Add()
		healthBecomes(k, 1, "")
	})
}

// A node stays Joining while its link to a member is broken, as it is to one that has no file
// descriptor left. Its log and Ready name that member, and it is Up once the link works.
func TestJoinerTellsOfTheLinkThatHoldsItBack(t *testing.T) {
	var logs [4]strings.Builder
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.NewTextHandler(&logs[i], nil))}
	}, func(k *clustertest.Kit) {
		k.Add() // the youngest is removed for the link
		k.Settle()
		k.Cut(2, 3)
		time.Sleep(time.Minute)
		ctx, cancel := context.WithTimeout(k.T.Context(), 4*time.Minute)
		defer cancel()
		if err := k.Node(3).Ready(ctx); err == nil || !strings.Contains(err.Error(), "link to "+k.Address(2)) {
			k.T.Errorf("got %v, want to read of the link to node 2", err)
		}
		k.Heal(2, 3)
		healthBecomes(k, 3, "")
	})
	if got := strings.Count(logs[3].String(), "link to a member is broken"); got < 4 || got > 6 {
		t.Errorf("the log tells of the link %d times in 5 minutes, want once a minute", got)
	}
}
