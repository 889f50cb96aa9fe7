package featurebench

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// BenchmarkFeatures reports operations per second as BACKEND/PROGRAM/LOAD/DELAY. An iteration is a batch of
// calls, and the wait for the work that they have caused.
func BenchmarkFeatures(b *testing.B) {
	b.Run("embedded", func(b *testing.B) { benchmarkBackend(b, "embedded", 0) })
	b.Run("postgres", func(b *testing.B) { benchmarkBackend(b, "postgres", 0, 2*time.Millisecond) })
}

func benchmarkBackend(b *testing.B, backend string, delays ...time.Duration) {
	for _, p := range programs() {
		b.Run(p.name, func(b *testing.B) {
			c := startCluster(b, backend, p.loads)
			for _, l := range p.loads {
				b.Run(l.name, func(b *testing.B) { benchmarkLoad(b, c, l, delays) })
			}
		})
	}
}

func benchmarkLoad(b *testing.B, c *cluster, l load, delays []time.Duration) {
	must(b, l.prepare(c))
	for _, delay := range delays {
		b.Run(delay.String(), func(b *testing.B) {
			c.delay.Store(int64(delay))
			defer c.delay.Store(0)
			for b.Loop() {
				must(b, l.run(c, l.batch))
			}
			b.ReportMetric(float64(b.N*l.batch)/b.Elapsed().Seconds(), "ops/s")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// program is the loads that share a cluster. Projections have their own, so that they cannot slow the others.
type program struct {
	name  string
	loads []load
}

func programs() []program {
	projected := features{history: 100, indexes: 1, projection: true}
	return []program{
		newProgram("features", 1, []load{
			{name: "query", batch: 10_000, query: true},
			{name: "write", batch: 3000},
			{name: "one-entity", batch: 3000, entities: 1},
			{name: "key", batch: 2000, keyed: true},
			{name: "guard", batch: 3000, features: features{guard: true}},
			{name: "put", batch: 1000, features: features{put: true}},
			{name: "event", batch: 1000, features: features{history: 10}},
			{name: "history-100", batch: 800, entities: 8, callers: 8, features: features{history: 100}},
			{name: "history-10000", batch: 800, entities: 8, callers: 8, features: features{history: 10_000}},
			{name: "index", batch: 1000, features: features{indexes: 1}},
			{name: "one-group", batch: 1500, groups: 1, features: features{indexes: 1}},
			{name: "task", batch: 2000, features: features{task: true}},
			{name: "one-limit", batch: 1000, entities: 1000, features: features{task: true, limit: 100}},
			{name: "query-1KB", batch: 5000, query: true, features: features{kilobytes: 1}},
			{name: "query-10KB", batch: 1000, entities: 100, query: true, features: features{kilobytes: 10}},
			{name: "query-100KB", batch: 100, entities: 100, query: true, features: features{kilobytes: 100}},
			{name: "write-1KB", batch: 2000, features: features{kilobytes: 1}},
			{name: "write-10KB", batch: 500, entities: 100, features: features{kilobytes: 10}},
			{name: "write-100KB", batch: 100, entities: 100, features: features{kilobytes: 100}},
			{name: "guard-indexes-10KB", batch: 200, entities: 100, features: features{kilobytes: 10, guard: true, indexes: 3}},
		}),
		newProgram("1-kind", 1, []load{{name: "projection", batch: 1500, groups: 500, features: projected}}),
		newProgram("50-kinds", 50, []load{{name: "projections", batch: 1500, groups: 500, features: projected}}),
	}
}

// newProgram fills in the defaults of loads, and declares some kinds for each.
func newProgram(name string, kinds int, loads []load) program {
	for i := range loads {
		l := &loads[i]
		l.callers, l.entities, l.groups = cmp.Or(l.callers, 64), cmp.Or(l.entities, 500), cmp.Or(l.groups, 50)
		for n := range kinds {
			l.kinds = append(l.kinds, newKind(fmt.Sprint(l.name, ".", n), l.features))
		}
	}
	return program{name, loads}
}

// load calls some entities in turn, which are spread evenly over its kinds and over index groups.
type load struct {
	name                             string
	features                         features
	query, keyed                     bool
	batch, callers, entities, groups int
	kinds                            []*kind
}

func (l load) entity(i int) (*kind, string) {
	i %= l.entities
	return l.kinds[i%len(l.kinds)], fmt.Sprint(i%l.groups, "/", i)
}

// prepare creates the entities, and warms up.
func (l load) prepare(c *cluster) error {
	err := concurrently(l.callers, l.entities, func(i int) error {
		k, id := l.entity(i)
		return k.create(c, id)
	})
	if err != nil {
		return err
	}
	return l.run(c, l.batch/10)
}

// run makes n calls, and waits for the work that they have caused.
func (l load) run(c *cluster, n int) error {
	if err := concurrently(l.callers, n, func(i int) error { return l.call(c, i) }); err != nil {
		return err
	}
	for _, k := range l.kinds {
		if err := eventually(func() error { return k.checkSettled(c, l.groups) }); err != nil {
			return err
		}
	}
	return nil
}

func (l load) call(c *cluster, i int) error {
	k, id := l.entity(i)
	if l.query {
		_, err := k.read.Call(c, c, id, none{})
		return err
	}
	k.written.Add(1)
	if l.keyed {
		return k.write.Call(c, c, id, none{}, entity.Key(rand.Text()))
	}
	return k.write.Call(c, c, id, none{})
}
