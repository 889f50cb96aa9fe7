package durable_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/boltstore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/store"
)

// BenchmarkAsk is asks of counters on one node, in memory: what the way through a
// home, the log and back costs, without a disk and a network.
func BenchmarkAsk(b *testing.B) {
	for _, level := range []durable.Level{durable.Async, durable.Quorum} {
		for _, write := range []int64{0, 1} {
			b.Run(fmt.Sprintf("%v/add=%d", level, write), func(b *testing.B) { benchmarkAsk(b, level, write) })
		}
	}
}

// BenchmarkBusyEntity is many askers of one entity with a state of 8 KiB, on a disk.
func BenchmarkBusyEntity(b *testing.B) {
	data, err := boltstore.Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	kind := durable.NewKind("ledger", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &ledger{} })
	ref := durable.Ref(startAlone(b, data, kind), kind, "busy")
	measureAsks(b, 1, func(int) actor.Envelope { return ref.With(wrapperspb.Int64(1)) })
}

// BenchmarkBusyJournal is many askers of one entity that persists events, in memory.
func BenchmarkBusyJournal(b *testing.B) {
	kind := durable.NewKind("total", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &total{} })
	ref := durable.Ref(startAlone(b, nil, kind), kind, "busy")
	measureAsks(b, 1, func(int) actor.Envelope { return ref.With(wrapperspb.Int64(1)) })
}

// ledger changes a little of a large state.
type ledger struct{ wrapperspb.BytesValue }

func (l *ledger) State() proto.Message { return &l.BytesValue }

func (l *ledger) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	if l.Value == nil {
		l.Value = make([]byte, 8<<10)
	}
	l.Value[0]++
	c.Reply(m)
	return nil
}

func benchmarkAsk(b *testing.B, level durable.Level, add int64) {
	kind := Counter
	kind.Level = level
	node := startAlone(b, nil, kind)
	measureAsks(b, 1000, func(i int) actor.Envelope {
		return durable.Ref(node, kind, fmt.Sprint("c", i)).With(wrapperspb.Int64(add))
	})
}

// startAlone starts a cluster of one node, which ends with the benchmark.
func startAlone(b *testing.B, data store.Store, kind durable.AnyKind) *clusterd.Node {
	node, err := clusterd.Start(b.Context(), clusterd.Config{
		Name: "bench", Listen: "127.0.0.1:0", FoundAlone: true, Logger: slog.New(slog.DiscardHandler),
		Services: []clusterd.Service{durable.Host(durable.Config{Replicas: 1, Store: data}, kind)},
	})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { node.Close() })
	if err := node.Ready(b.Context()); err != nil {
		b.Fatal(err)
	}
	return node
}

// measureAsks has 32 askers for each processor go through some entities, once all of them run.
func measureAsks(b *testing.B, entities int, question func(entity int) actor.Envelope) {
	ask := func(i int) {
		if _, err := durable.Ask[*wrapperspb.Int64Value](b.Context(), question(i%entities).Within(time.Minute)); err != nil {
			b.Error(err)
		}
	}
	for i := range entities {
		ask(i)
	}
	b.ReportAllocs()
	b.SetParallelism(32)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for i := 0; pb.Next(); i++ {
			ask(i)
		}
	})
}
