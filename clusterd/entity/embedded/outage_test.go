package embedded_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// tallyProgram returns a method that changes a state with a field of type V, and its handler.
func tallyProgram[V any](change func(*V) int) (entity.Method[entity.None, int, struct{ Sum V }], entity.Handler) {
	m := entity.NewMethod[entity.None, int](entity.Define[struct{ Sum V }]("tally"), "add")
	return m, m.Handle(func(c *entity.Context[struct{ Sum V }], _ entity.None) (int, error) { return change(&c.State.Sum), nil })
}

func addOne(n *int) int { *n++; return *n }

// onDisks configures nodes that are all seeds, and that run the handler that *h is when they start.
func onDisks(nodes int, h *entity.Handler) func(int) clusterd.Config {
	disks, seeds := make([]store.Memory, nodes), []string{}
	for i := range nodes {
		seeds = append(seeds, fmt.Sprintf("n%d:1", i+1))
	}
	return func(i int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: &disks[i-1], Shards: 8, Expect: nodes, Rebuild: time.Hour})
		return clusterd.Config{Seeds: seeds, Symmetric: true, Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{entity.Host(backend, *h)}}
	}
}

func TestKeyOutlastsAnOutage(t *testing.T) {
	add, handler := tallyProgram(addOne)
	clustertest.Run(t, 3, onDisks(3, &handler), func(k *clustertest.Kit) {
		for _, outage := range []time.Duration{70 * time.Minute, 22 * time.Hour, 0} {
			ctx, cancel := context.WithTimeout(k.T.Context(), time.Minute)
			if sum, err := add.Call(ctx, k.Node(1), "a", entity.None{}, entity.Key("payment")); err != nil || sum != 1 {
				k.T.Errorf("got %d and %v, want 1", sum, err)
			}
			cancel()
			for i := 1; i <= 3; i++ {
				k.Kill(i)
			}
			time.Sleep(outage)
			for i := 1; i <= 3; i++ {
				k.Restart(i)
			}
		}
	})
}

// A program with another type starts on three of five nodes after a full stop, and is rolled back. For some choices
// of nodes, the record of the types is unavailable.
func TestIncompatibleProgramWritesNothing(t *testing.T) {
	longtest.Only(t)
	add, original := tallyProgram(addOne)
	addText, changed := tallyProgram(func(s *string) int { *s = "one"; return 0 })
	handler := original
	clustertest.Run(t, 5, onDisks(5, &handler), func(k *clustertest.Kit) {
		restart := func(nodes ...int) {
			for i := 1; i <= 5; i++ {
				k.Kill(i)
			}
			for _, i := range nodes {
				k.Restart(i)
			}
			time.Sleep(time.Minute)
		}
		succeed := func(via int, prefix string, timeout time.Duration, call func(context.Context, entity.Caller, string, entity.None, ...entity.CallOption) (int, error)) (n int) {
			for i := range 10 {
				ctx, cancel := context.WithTimeout(k.T.Context(), timeout)
				if _, err := call(ctx, k.Node(via), fmt.Sprint(prefix, i), entity.None{}); err == nil {
					n++
				}
				cancel()
			}
			return n
		}
		if n := succeed(1, "old", time.Minute, add.Call); n != 10 {
			k.T.Fatalf("%d of 10 calls succeed", n)
		}
		time.Sleep(15 * time.Second)
		handler = changed
		for _, up := range [][]int{{1, 2, 3}, {1, 2, 4}, {1, 2, 5}, {1, 3, 4}, {1, 3, 5}, {1, 4, 5}, {2, 3, 4}, {2, 3, 5}} {
			restart(up...)
			if n, ready := succeed(up[0], "new", time.Second, addText.Call), k.Node(up[0]).Healthy() == nil; n > 0 || ready {
				k.T.Fatalf("on the nodes %v, the program wrote %d of 10 states; ready: %t", up, n, ready)
			}
		}
		handler = original
		restart(1, 2, 3, 4, 5)
		if n := succeed(1, "new", time.Second, add.Call); n != 10 {
			k.T.Errorf("after the rollback, %d of 10 calls succeed", n)
		}
	})
}
