package durable_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

func memoryStatus(k *clustertest.Kit, node int) (needed int64, full bool) {
	k.T.Helper()
	s, err := durable.StatusOf(k.Node(node))
	if err != nil {
		k.T.Fatal(err)
	}
	return s.MemoryNeeded, s.MemoryFull
}

// Only node 3 has a limit. As a standby it is a follower of every shard.
func TestMemoryLimitRefusesOnlyGrowth(t *testing.T) {
	const limit = 2 << 20
	for _, standby := range []bool{false, true} {
		t.Run(fmt.Sprint("standby=", standby), func(t *testing.T) {
			d := new(disks)
			clustertest.Run(t, 3, func(i int) clusterd.Config {
				cfg := durable.Config{Shards: 4}
				if i == 3 {
					cfg.MemoryLimit, cfg.Standby = limit, standby
				}
				return notes(d, cfg)(i)
			}, func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3)
				text, written := strings.Repeat("x", 10_000), 0
				for ; written < 200 && keep(k, 1, fmt.Sprint(written), text) == nil; written++ {
					time.Sleep(20 * time.Millisecond)
				}
				checkFull := func(when string) {
					time.Sleep(5 * time.Second)
					if needed, full := memoryStatus(k, 3); !full || needed < limit || needed > limit*11/10 {
						k.T.Fatalf("%s: %d bytes needed, full = %t, want just over %d", when, needed, full, limit)
					}
					for i := range 12 {
						if err := keep(k, 1+i%3, fmt.Sprint("new", i), text); !errors.Is(err, durable.ErrMemoryFull) || !errors.Is(err, durable.ErrNotDone) {
							k.T.Fatalf("%s: got %v, want ErrMemoryFull", when, err)
						}
					}
				}
				checkFull("after filling")
				k.Kill(3)
				k.Restart(3)
				settled(k, 3, 1, 2, 3)
				checkFull("after a restart")
				if err := keep(k, 1, "0", text+"x"); !errors.Is(err, durable.ErrMemoryFull) {
					k.T.Errorf("larger state: got %v, want ErrMemoryFull", err)
				}
				for i := range written {
					id := fmt.Sprint(i)
					if got, err := read(k, 2, id); err != nil || got != text {
						k.T.Fatalf("read %s: got %d bytes, %v, want %d", id, len(got), err, len(text))
					}
					if err := errors.Join(keep(k, 2, id, strings.ToUpper(text)), keep(k, 2, id, "")); err != nil {
						k.T.Fatalf("overwrite and delete %s: %v", id, err)
					}
				}
				k.Eventually("no memory is needed", func() bool { needed, _ := memoryStatus(k, 3); return needed == 0 })
				k.Eventually("the state can grow", func() bool { return keep(k, 1, "new", text) == nil })
			})
		})
	}
}

func TestMemoryEstimateFollowsMovedReplicas(t *testing.T) {
	clustertest.Run(t, 4, notes(new(disks), durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4)
		for i := range 40 {
			if err := keep(k, 1, fmt.Sprint(i), "text"); err != nil {
				k.T.Fatal(err)
			}
		}
		total := func(nodes int) (sum int64) {
			for i := range nodes {
				needed, _ := memoryStatus(k, i+1)
				sum += needed
			}
			return sum
		}
		time.Sleep(time.Second)
		want := total(4)
		k.Kill(4)
		k.Eventually("three nodes need as much as four did", func() bool { return want > 0 && total(3) == want })
		k.Restart(4)
		settled(k, 3, 1, 2, 3, 4)
		k.Eventually("the moved replicas are released", func() bool { return total(4) == want })
	})
}

// logReadCounter counts the reads of log entries.
type logReadCounter struct {
	store.Store
	reads *atomic.Int64
}

func (s logReadCounter) Range(from, to []byte, f func(k, v []byte) error) error {
	if len(from) > 0 && from[0] == 'e' {
		s.reads.Add(1)
	}
	return s.Store.Range(from, to, f)
}

// With 128 shards, each caches 128 KiB of its log. One large entity makes the stored log longer.
func TestReturningNodeCatchesUpFromStoredLog(t *testing.T) {
	d, reads := new(disks), new(atomic.Int64)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 128, Store: logReadCounter{d.of(i), reads}}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, Note)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		write := func(id, text string) {
			k.Eventually("the write succeeds", func() bool { return keep(k, 1, id, text) == nil })
		}
		write("{a}large", strings.Repeat("x", 1<<20))
		time.Sleep(time.Second)
		k.Kill(3)
		time.Sleep(2 * time.Second)
		text := strings.Repeat("y", 30_000)
		for i := range 10 {
			write(fmt.Sprint("{a}", i), text)
		}
		k.Restart(3)
		for i := range 10 {
			k.Eventually("node 3 has the write", func() bool {
				var got wrapperspb.StringValue
				_, err := durable.Peek(k.Node(3), "note", fmt.Sprint("{a}", i), &got)
				return err == nil && got.Value == text
			})
		}
		if reads.Load() == 0 {
			k.T.Error("no entry was read from a store")
		}
	})
}
