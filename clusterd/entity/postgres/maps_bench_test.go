package postgres_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

var benchItems = flag.Int64("items", 1_000_000, "the size of the large map in BenchmarkMapSize")

// BenchmarkMapSize compares the median times of calls to a map of a hundred items and to a large one. Each
// has its own node and store, which waits for the disk. Values have 200 bytes, and the calls alternate.
func BenchmarkMapSize(b *testing.B) {
	b.Run("embedded", func(b *testing.B) {
		benchmarkMapSize(b, func() entity.Backend {
			disk, err := pebblestore.Open(b.TempDir())
			if err != nil {
				b.Fatal(err)
			}
			return embedded.New(durable.Config{Store: disk, Shards: shards, Replicas: 1})
		})
	})
	b.Run("postgres", func(b *testing.B) {
		benchmarkMapSize(b, func() entity.Backend {
			return small.New(connect(b, postgrestest.Start(b, "fsync=on", "shared_buffers=128MB").URL()).Pool)
		})
	})
}

func benchmarkMapSize(b *testing.B, open func() entity.Backend) {
	few, many := newBenchMap(b, open(), 100), newBenchMap(b, open(), *benchItems)
	compare := func(name string, measure func(*benchMap) time.Duration) {
		b.Run(name, func(b *testing.B) {
			few.TB, many.TB = b, b
			var small, large []time.Duration
			for b.Loop() {
				small, large = append(small, measure(few)), append(large, measure(many))
			}
			median := func(all []time.Duration) float64 { slices.Sort(all); return float64(all[len(all)/2].Microseconds()) }
			b.ReportMetric(median(small), "µs/small")
			b.ReportMetric(median(large), "µs/large")
			b.ReportMetric(median(large)/median(small), "ratio")
			b.ReportMetric(0, "ns/op")
		})
	}
	compare("newest-50", (*benchMap).readNewest)
	compare("insert", (*benchMap).insert)
	compare("append", (*benchMap).append)
}

// keyGap leaves space for insertions.
const keyGap = 2

// benchMap is a map that keeps its size.
type benchMap struct {
	*cluster
	first, size int64
}

func newBenchMap(b *testing.B, backend entity.Backend, size int64) *benchMap {
	const perTurn = 5000
	m := &benchMap{cluster: newCluster(b), size: size}
	m.start(backend)
	for from := int64(0); from < size; from += perTurn {
		m.do("room", func(t *turn) {
			for i := from; i < min(from+perTurn, size); i++ {
				lines.Put(t, keyGap*i, randomLine())
			}
		})
	}
	return m
}

func randomLine() string {
	var text strings.Builder
	for range 25 {
		fmt.Fprintf(&text, "%08x", rand.Uint32())
	}
	return text.String()
}

func (m *benchMap) timeTurn(f func(*turn) error) time.Duration {
	began := time.Now()
	m.check("room", f)
	return time.Since(began)
}

func (m *benchMap) readNewest() time.Duration {
	return m.timeTurn(func(t *turn) error {
		return differs("items", len(lines.Page(t, entity.Span[int64]{Limit: 50, Reverse: true})), 50)
	})
}

func (m *benchMap) insert() time.Duration {
	key := m.first + keyGap*rand.Int64N(m.size-1) + 1
	return m.exchange(key, key)
}

func (m *benchMap) append() time.Duration {
	oldest := m.first
	m.first += keyGap
	return m.exchange(oldest+keyGap*m.size, oldest)
}

// exchange returns the time to add an item. It then removes one.
func (m *benchMap) exchange(add, remove int64) time.Duration {
	defer m.do("room", func(t *turn) { lines.Delete(t, remove) })
	return m.timeTurn(func(t *turn) error {
		lines.Put(t, add, randomLine())
		return differs("items", int64(lines.Len(t)), m.size+1)
	})
}
