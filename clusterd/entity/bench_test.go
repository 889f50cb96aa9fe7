package entity_test

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// BenchmarkCall measures the caller and the runtime without a network or a disk.
func BenchmarkCall(b *testing.B) {
	benchmarkShard(b, func(s *shard, id string) error { return s.add(id, 1) })
}

func benchmarkShard(b *testing.B, call func(s *shard, id string) error) {
	const count = 10_000
	s := &shard{user: user{TB: b}}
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
