package banktest

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/heldread"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

var (
	channels  = entity.Define[none]("channel", entity.KeepHistory(1000))
	announce  = entity.NewCommand[time.Time](channels, "announce")
	announced = entity.NewEvent[time.Time](channels, "announced")
)

// BenchmarkFollowers follows one guarded entity from another of three nodes on Pebble, with one identity
// for all followers or one for each. An iteration is one event, until all followers have it. Delays count
// from the start of the write. The memory is that of heaps and stacks, on both nodes together.
func BenchmarkFollowers(b *testing.B) {
	node := startCluster(b, "followers", func(cfg durable.Config) clusterd.Service {
		cfg.Shards = 8
		return entity.Host(durable.Host(cfg).(entity.Backend),
			announce.Handle(func(c *entity.Context[none], at time.Time) error { announced.Emit(c, at); return nil }),
			channels.Allow(func(*entity.View[none]) error { return nil }, announce, announced))
	})
	for _, followers := range []int{1000, 10_000} {
		for _, identities := range []int{1, followers} {
			b.Run(fmt.Sprintf("followers=%d/identities=%d", followers, identities), func(b *testing.B) {
				time.Sleep(2 * heldread.MaxHold) // shards settle, and the reads of earlier followers end
				measureFollowers(b, node, followers, identities)
			})
		}
	}
}

func measureFollowers(b *testing.B, node *clusterd.Node, followers, identities int) {
	id, arrivals, before := remoteID(b, node), make(chan time.Duration, followers), memoryInUse()
	ctx, stop := context.WithCancel(b.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	for i := range followers {
		running.Go(func() {
			for r, err := range channels.Follow(entity.WithIdentity(ctx, entity.Identity{Subject: fmt.Sprint(i % identities)}), node, id, "") {
				if at, ok := announced.From(r); ok {
					arrivals <- time.Since(at)
				} else if ctx.Err() == nil {
					b.Error(err)
					stop()
				}
			}
		})
	}
	var delays, writes []time.Duration
	publish := func() {
		began := time.Now()
		if err := announce.Call(ctx, node, id, began); err != nil {
			b.Fatal(err)
		}
		writes = append(writes, time.Since(began))
		for range followers {
			select {
			case delay := <-arrivals:
				delays = append(delays, delay)
			case <-ctx.Done():
				b.FailNow()
			}
		}
	}
	publish()
	time.Sleep(time.Second) // all reads are held again
	delays, writes = nil, nil
	memory := memoryInUse() - before
	for b.Loop() {
		publish()
	}
	b.ReportMetric(percentile(delays, 50), "p50-ms")
	b.ReportMetric(percentile(delays, 99), "p99-ms")
	b.ReportMetric(percentile(writes, 50), "write-ms")
	b.ReportMetric(float64(memory)/float64(followers), "B/follower")
}

// remoteID returns a new id whose primary is another node.
func remoteID(b *testing.B, node *clusterd.Node) string {
	for i := range 1000 {
		id := fmt.Sprint(time.Now().UnixNano(), i)
		if row, err := durable.RowOf(node, slots.Of(id)); err == nil && row.Primary != node.System().Address() {
			return id
		}
	}
	b.Fatal("one node serves all shards")
	return ""
}

func memoryInUse() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}

// percentile returns milliseconds.
func percentile(all []time.Duration, p int) float64 {
	slices.Sort(all)
	return all[len(all)*p/100].Seconds() * 1000
}
