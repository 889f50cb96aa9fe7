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
	s := &shard{user: user{TB: b}}
	s.install(shardstate.New(0, slots.Count), program())
	defer s.sys.Close(context.Background())
	defer s.rt.Stop()
	s.beginRun()
	var calls atomic.Int64
	b.ReportAllocs()
	b.SetParallelism(32)
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if err := s.add(strconv.FormatInt(calls.Add(1)%10_000, 10), 1); err != nil {
				b.Error(err)
			}
		}
	})
}
