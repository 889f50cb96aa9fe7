//go:build unix

package servicetest

import (
	"fmt"
	"log/slog"
	"math"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// BenchmarkMetrics tells what metrics cost: how much two nodes get done with them, as a part
// of what they do without. Each of its operations is a pair of short rounds, so that what
// else the machine does is alike in both. With metrics, messages are timed and both nodes
// are asked for /metrics once a round, which is far more often than Prometheus does.
//
//	go test -run - -bench Metrics -benchtime 120x ./clusterd/internal/testsupport/servicetest
func BenchmarkMetrics(b *testing.B) {
	p := newPair(b)
	for _, load := range []struct {
		name  string
		round func(b *testing.B, until time.Time) int64
	}{{"tell", p.tell}, {"ask", p.ask}, {"durable", p.write}} {
		b.Run(load.name, func(b *testing.B) {
			var throughput, cpu []float64
			for on := true; b.Loop(); on = !on { // each goes first as often as the other
				first, second := p.measure(b, on, load.round), p.measure(b, !on, load.round)
				with, without := first, second
				if !on {
					with, without = second, first
				}
				throughput = append(throughput, with.rate/without.rate)
				cpu = append(cpu, with.cpu/without.cpu)
			}
			b.ReportMetric(0, "ns/op") // a round's length says nothing
			b.Logf("%d pairs; with metrics, of what it is without: throughput %s, CPU of a message %s", len(cpu), middle(throughput), middle(cpu))
		})
	}
}

// middle is the median, with the range that it lies in nineteen times of twenty.
func middle(list []float64) string {
	slices.Sort(list)
	n := len(list)
	off := int(math.Ceil(0.98 * math.Sqrt(float64(n))))
	return fmt.Sprintf("%.3f [%.3f–%.3f]", list[n/2], list[max(n/2-off, 0)], list[min(n/2+off, n-1)])
}

// number answers with what it was sent, unless that is 1.
var number = actor.NewKind("number", func(string) actor.Behavior[*wrapperspb.Int64Value] {
	return actor.Func(func(c *actor.Context[*wrapperspb.Int64Value], m *wrapperspb.Int64Value) error {
		if m.Value != 1 {
			c.Reply(m)
		}
		return nil
	})()
})

// pair is two nodes, the first of which sends to entities on the second.
type pair struct {
	nodes  [2]*clusterd.Node
	admins [2]*admin.Handler
	there  []actor.Ref[*wrapperspb.Int64Value]
}

const roundTime = 250 * time.Millisecond

// askers is how many ask at a time, each its own entity.
const askers = 64

func newPair(b *testing.B) *pair {
	b.Helper()
	p, seeds := &pair{}, []string(nil)
	for i := range p.nodes {
		n, err := clusterd.Start(b.Context(), clusterd.Config{
			Name: "bench", Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: i == 0, Logger: slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{sharding.Host(number), durable.Host(durable.Config{InMemory: true, Replicas: 2}, accounts)},
		})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { n.Close() })
		if p.admins[i], err = admin.New(n, admin.Config{}); err != nil {
			b.Fatal(err)
		}
		p.nodes[i], seeds = n, []string{n.System().Address()}
	}
	if err := p.nodes[1].Ready(b.Context()); err != nil {
		b.Fatal(err)
	}
	for moved := range sharding.Events(b.Context(), p.nodes[1]) {
		if moved.Total > 0 && moved.Left == 0 {
			break // it has its share
		}
	}
	for i := 0; len(p.there) < askers; i++ {
		if id := fmt.Sprint("n", i); sharding.Home(p.nodes[0], number.Name, id) == p.nodes[1].System().Address() {
			p.there = append(p.there, sharding.Ref(p.nodes[0], number, id))
		}
	}
	p.write(b, time.Now().Add(time.Second)) // until all shards have a primary
	return p
}

// result is what a round has shown.
type result struct{ rate, cpu float64 }

func (p *pair) measure(b *testing.B, on bool, round func(*testing.B, time.Time) int64) result {
	router.Measure(on)
	began, used := time.Now(), cpuTime(b)
	if on {
		for _, h := range p.admins {
			h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/metrics", nil))
		}
	}
	n := float64(round(b, began.Add(roundTime)))
	return result{n / time.Since(began).Seconds(), (cpuTime(b) - used).Seconds() / n}
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// tell sends one message after the other, and waits now and then until all were handled.
func (p *pair) tell(b *testing.B, until time.Time) (n int64) {
	one := wrapperspb.Int64(1)
	for time.Now().Before(until) {
		for range 20_000 {
			p.there[n%askers].Tell(one)
			n++
		}
		p.all(func(i int) bool { p.askOne(b, i); return false })
	}
	return n
}

func (p *pair) ask(b *testing.B, until time.Time) int64 {
	return p.all(func(i int) bool { p.askOne(b, i); return time.Now().Before(until) })
}

func (p *pair) askOne(b *testing.B, i int) {
	if _, err := actor.Ask[*wrapperspb.Int64Value](b.Context(), p.there[i].With(wrapperspb.Int64(2)).Within(time.Minute)); err != nil {
		b.Error(err)
	}
}

// write changes durable entities, which both nodes keep.
func (p *pair) write(b *testing.B, until time.Time) int64 {
	return p.all(func(i int) bool {
		to := durable.Ref(p.nodes[0], accounts, fmt.Sprint("a", i))
		if _, err := durable.Ask[*wrapperspb.Int64Value](b.Context(), to.With(wrapperspb.Int64(1)).Within(time.Minute)); err != nil {
			b.Error(err)
			return false
		}
		return time.Now().Before(until)
	})
}

// all has each asker go on while f says so, and returns how often that was.
func (p *pair) all(f func(i int) bool) int64 {
	var n atomic.Int64
	var asking sync.WaitGroup
	for i := range askers {
		asking.Go(func() {
			for more := true; more; n.Add(1) {
				more = f(i)
			}
		})
	}
	asking.Wait()
	return n.Load()
}
