//go:build unix

package saved

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// startNodes starts a cluster on the loopback interface whose replicas are in memory, and returns its first node.
func startNodes(b *testing.B, nodes int, p func() program) (first *clusterd.Node) {
	for range nodes {
		p := p()
		cfg := clusterd.Config{
			Name: "bench", Listen: "127.0.0.1:0", FoundAlone: first == nil, Logger: slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{p.host, entity.Host(embedded.New(durable.Config{InMemory: true, Shards: 4, Replicas: nodes}), p.handlers...)},
		}
		if first != nil {
			cfg.Seeds = []string{first.Self().Address}
		}
		n, err := clusterd.Start(b.Context(), cfg)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = n.Close() })
		if err := n.Ready(b.Context()); err != nil {
			b.Fatal(err)
		}
		if first == nil {
			first = n
		}
	}
	return first
}

// BenchmarkMessages sends messages that change the state to one local entity.
func BenchmarkMessages(b *testing.B) {
	for _, kind := range []string{"unsaved", "saved"} {
		b.Run(kind, func(b *testing.B) {
			w := &world{unsaved: kind == "unsaved"}
			ref := actor.EntityRef[op](startNodes(b, 1, w.counters).System(), "counter", "a")
			ask := func(b *testing.B) {
				if _, err := actor.Ask[int](b.Context(), ref.With(op{"add", 1})); err != nil {
					b.Fatal(err)
				}
			}
			ask(b)
			b.Run("ask", func(b *testing.B) {
				for b.Loop() {
					ask(b)
				}
			})
			b.Run("tell", func(b *testing.B) {
				for i := 1; b.Loop(); i++ {
					if ref.Tell(op{"tick", 1}); i%1000 == 0 {
						ask(b)
					}
				}
			})
		})
	}
}

// ticker is the behavior of BenchmarkTicking.
type ticker struct {
	sharding.Movable[tally]
	ticks *atomic.Int64
}

func (t *ticker) Receive(c *actor.Context[op], m op) error {
	if m.Name == "begin" {
		t.State.Text = tickerText
		c.Every(tickInterval, op{})
		c.Reply(0)
	}
	t.State.N++
	t.ticks.Add(1)
	return nil
}

const tickInterval = 50 * time.Millisecond

var tickerText = strings.Repeat("x", 180)

// BenchmarkTicking reports the CPU time of three nodes for 20 ticks of an entity with a state of 200 bytes, beyond
// that of an idle cluster. Each iteration takes one interval.
func BenchmarkTicking(b *testing.B) {
	const entities = 200
	type state struct {
		N    int
		Text string
	}
	var ticks atomic.Int64
	tickers := actor.NewKind("counter", func(string) actor.Behavior[op] { return &ticker{ticks: &ticks} })
	typed := entity.Define[state]("ticker")
	begin, tick := entity.NewCommand[entity.None](typed, "begin"), entity.NewCommand[entity.None](typed, "tick")
	handlers := append(Handlers(tallies),
		begin.Handle(func(c *entity.Context[state], _ entity.None) error {
			c.State.Text = tickerText
			tick.Every(c, "tick", tickInterval, entity.None{})
			return nil
		}),
		tick.Handle(func(c *entity.Context[state], _ entity.None) error { c.State.N++; ticks.Add(1); return nil }))

	for _, kind := range []string{"unsaved", "saved", "typed"} {
		b.Run(kind, func(b *testing.B) {
			var opts []sharding.Option
			if kind == "saved" {
				opts = append(opts, Every(tallies, interval))
			}
			n := startNodes(b, 3, func() program { return program{handlers, sharding.Host(tickers, opts...)} })
			time.Sleep(3 * time.Second) // the shards get their replicas
			idle := cpuTime()
			time.Sleep(interval)
			idle = cpuTime() - idle
			for i := range entities {
				var err error
				if id := fmt.Sprint("c", i); kind == "typed" {
					err = begin.Call(b.Context(), n, id, entity.None{})
				} else {
					_, err = ask(n, id, "begin", 0)
				}
				if err != nil {
					b.Fatal(err)
				}
				time.Sleep(interval / entities)
			}
			time.Sleep(interval)
			ticks.Store(0)
			before := cpuTime()
			for b.Loop() {
				time.Sleep(interval)
			}
			used := cpuTime() - before - idle*time.Duration(b.N)
			b.ReportMetric(float64(used.Microseconds())/float64(ticks.Load())*20, "cpu-µs/20ticks")
			b.ReportMetric(float64(ticks.Load())/entities/b.Elapsed().Seconds(), "ticks/s")
		})
	}
}

// BenchmarkStop stops a node with 20,000 idle entities that have timers, and 2,000 that have unsaved changes.
func BenchmarkStop(b *testing.B) {
	for range b.N {
		b.StopTimer()
		n := startNodes(b, 1, new(world).counters)
		askAll(b, n, 20_000, "after", 3600)
		for router.Unsaved(n.System())[0].Age > 0 {
			time.Sleep(100 * time.Millisecond)
		}
		askAll(b, n, 2_000, "add", 1)
		b.StartTimer()
		if err := errors.Join(n.Close(), n.Err()); err != nil {
			b.Fatal(err)
		}
	}
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for invalid arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
