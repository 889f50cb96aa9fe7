package durable_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// TestContextEndsWithThePrimary: work that an entity has begun under its context must not go on
// beside that of the next primary, however the former one has lost its shard.
func TestContextEndsWithThePrimary(t *testing.T) {
	for name, lose := range map[string]func(k *clustertest.Kit, disk *atomic.Bool){
		"stop":        func(k *clustertest.Kit, _ *atomic.Bool) { k.Kill(3) },
		"cut":         func(k *clustertest.Kit, _ *atomic.Bool) { k.Split([]int{1, 2}, []int{3}) },
		"broken disk": func(k *clustertest.Kit, disk *atomic.Bool) { disk.Store(true); addWithin(k, 3, "c", 1, time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			var d disks
			var broken atomic.Bool
			d.of(3).Fault = failsIf(&broken)
			var contexts [4]atomic.Pointer[context.Context] // by node
			config := func(i int) clusterd.Config {
				boss := script{started: func(c *durable.Context, _ *int64) error { contexts[i].Store(new(c.Context())); return nil }}.kind("boss")
				boss.Always = []string{"boss"}
				return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Store: d.of(i)}, boss, Counter)}}
			}
			runs := func(i int) bool { ctx := contexts[i].Load(); return ctx != nil && (*ctx).Err() == nil }
			clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3)
				if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(3)); err != nil {
					k.T.Fatal(err)
				}
				k.Eventually("it runs on node 3 alone", func() bool { return runs(3) && !runs(1) && !runs(2) })
				lose(k, &broken)
				k.Eventually("it runs elsewhere", func() bool { return runs(1) || runs(2) })
				if time.Sleep(time.Second); runs(3) {
					k.T.Error("the context of the former primary has not ended")
				}
				broken.Store(false)
			})
		})
	}
}

func failsIf(broken *atomic.Bool) func([]store.Op, bool) error {
	return func([]store.Op, bool) error {
		if broken.Load() {
			return errors.New("read-only file system")
		}
		return nil
	}
}
