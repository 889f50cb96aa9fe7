package entity_test

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/slots"
)

// BenchmarkCall measures the caller and the runtime without a network or a disk.
func BenchmarkCall(b *testing.B) {
	benchmarkShard(b, func(s *shard, id string) error { return s.add(id, 1) })
}

func benchmarkShard(b *testing.B, call func(s *shard, id string) error) {
	const count = 10_000
	s := &shard{TB: b}
	s.install(shardstate.New(0, slots.Count), program())
	defer s.sys.Close(context.Background())
	defer s.rt.Stop()
	s.beginRun()
	for _, id := range numbers(count) {
		s.must(s.add(id, 1))
	}
	b.ResetTimer()
	var calls atomic.Int64
	b.ReportAllocs()
	b.SetParallelism(32)
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if err := call(s, strconv.FormatInt(calls.Add(1)%count, 10)); err != nil {
				b.Error(err)
			}
		}
	})
}

// BenchmarkCachedQuery is like BenchmarkCall, for queries of entities that fit in the cache.
func BenchmarkCachedQuery(b *testing.B) {
	benchmarkShard(b, func(s *shard, id string) error { return errOf(get.Call(b.Context(), s, id, none{})) })
}

// TestCallAllocations includes the caller, and a backend that encodes, decodes and applies each command.
func TestCallAllocations(t *testing.T) {
	if race.Enabled || *evicting {
		t.Skip("the race detector and evictions allocate")
	}
	type number = wrapperspb.Int64Value // the allocations of JSON depend on the version of Go
	add := entity.NewMethod[*number, *number](entity.Define[number]("counter"), "add")
	handler := add.Handle(func(c *entity.Context[number], n *number) (*number, error) {
		c.State.Value += n.Value
		return c.State, nil
	})
	onShardWith(t, entity.Config{}, []entity.Handler{handler}, func(s *shard) {
		const want = 54
		one := wrapperspb.Int64(1)
		if got := testing.AllocsPerRun(200, func() { s.must(errOf(add.Call(s.Context(), s, "ada", one))); advance(0) }); got > want {
			t.Errorf("a write takes %v allocations, want at most %d", got, want)
		}
	})
}
