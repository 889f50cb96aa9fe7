package banktest

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

type counter struct{ Total int64 }

var (
	counters = entity.Define[counter]("counter")
	add      = entity.NewMethod[int64, int64](counters, "add")

	durableCounters = durable.NewKind("counter", func(string) durable.Behavior[*wrapperspb.Int64Value] { return new(durableCounter) })
)

type durableCounter struct{ total wrapperspb.Int64Value }

func (d *durableCounter) State() proto.Message { return &d.total }

func (d *durableCounter) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	d.total.Value += m.Value
	c.Reply(&d.total)
	return nil
}

// BenchmarkTypedWrites compares typed writes with those of package durable. Each API has its own three
// nodes on Pebble, and the two take turns. One iteration is a round of each.
func BenchmarkTypedWrites(b *testing.B) {
	typedNode := startCluster(b, "typed", func(cfg durable.Config) clusterd.Service {
		return entity.Host(durable.Host(cfg).(entity.Backend), add.Handle(func(c *entity.Context[counter], n int64) (int64, error) {
			c.State.Total += n
			return c.State.Total, nil
		}))
	})
	durableNode := startCluster(b, "durable", func(cfg durable.Config) clusterd.Service { return durable.Host(cfg, durableCounters) })
	for _, callers := range []int{1, 64, 512} {
		b.Run(fmt.Sprint("callers=", callers), func(b *testing.B) {
			var typedRate, durableRate float64
			for b.Loop() {
				typedRate += round(b, callers, func(id string) error {
					_, err := add.Call(b.Context(), typedNode, id, 1)
					return err
				})
				durableRate += round(b, callers, func(id string) error {
					_, err := durable.Ask[*wrapperspb.Int64Value](b.Context(), durable.Ref(durableNode, durableCounters, id).With(wrapperspb.Int64(1)))
					return err
				})
			}
			b.ReportMetric(typedRate/float64(b.N), "typed/s")
			b.ReportMetric(durableRate/float64(b.N), "durable/s")
			b.ReportMetric(typedRate/durableRate, "ratio")
		})
	}
}

// round writes to 10,000 evenly used entities for half a second, and returns the writes per second.
func round(b *testing.B, callers int, write func(id string) error) float64 {
	var writes atomic.Int64
	var all sync.WaitGroup
	began := time.Now()
	for range callers {
		all.Go(func() {
			for ; time.Since(began) < time.Second/2; writes.Add(1) {
				if err := write(strconv.Itoa(rand.IntN(10_000))); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	return float64(writes.Load()) / time.Since(began).Seconds()
}

func startCluster(b *testing.B, name string, host func(durable.Config) clusterd.Service) (node *clusterd.Node) {
	var seeds []string
	for range replicas {
		data, err := pebblestore.Open(b.TempDir())
		if err != nil {
			b.Fatal(err)
		}
		n, err := clusterd.Start(b.Context(), clusterd.Config{
			Name: name, Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: seeds == nil, LeaveTimeout: time.Second,
			Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host(durable.Config{Store: data})},
		})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { n.Close() })
		node, seeds = n, append(seeds, n.System().Address())
	}
	for began := time.Now(); node.Healthy() != nil; time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			b.Fatal(node.Healthy())
		}
	}
	return node
}
