package durable_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// author sends each reader the next number whenever it is told to; its state is the last.
type author struct{ last wrapperspb.Int64Value }

const readers = 5

func (w *author) State() proto.Message { return &w.last }

func (w *author) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	if m.Value > 0 {
		w.last.Value++
		for i := range readers {
			line := wrapperspb.String(fmt.Sprint(c.ID(), " ", w.last.Value))
			if err := c.Send(Reader.Ref(c.System(), fmt.Sprint("r", i)), line); err != nil {
				return err
			}
		}
		if err := c.Send(actor.EntityRef[any](c.System(), "diary", "d"), wrapperspb.String(fmt.Sprint(c.ID(), " ", w.last.Value))); err != nil {
			return err
		}
	}
	c.Reply(wrapperspb.Int64(w.last.Value))
	return nil
}

// reader keeps what it gets, in order. It refuses "bad".
type reader struct{ lines structpb.ListValue }

func (r *reader) State() proto.Message { return &r.lines }

func (r *reader) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	switch m.Value {
	case "":
		c.Reply(proto.Clone(&r.lines))
	case "bad":
		return errors.New("bad")
	default:
		r.lines.Values = append(r.lines.Values, structpb.NewStringValue(m.Value))
	}
	return nil
}

var (
	Writer = durable.Kind[*wrapperspb.Int64Value]{Name: "writer", Level: durable.Async, New: func(string) durable.Behavior[*wrapperspb.Int64Value] { return &author{} }}
	Reader = durable.NewKind("reader", func(string) durable.Behavior[*wrapperspb.StringValue] { return &reader{} })
)

// diary has what entities that are not durable were told: it is the memory that they lack.
type diary struct {
	mu    sync.Mutex
	lines map[string]int64 // by writer: the last line
	gap   string
}

// kind has one entity more, which always runs: each kind has tokens of its own, and costs time.
func (d *diary) kind(w *watchman) actor.Kind[*wrapperspb.StringValue] {
	write := actor.Func(func(_ *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
		d.mu.Lock()
		defer d.mu.Unlock()
		var writer string
		var n int64
		fmt.Sscan(m.Value, &writer, &n)
		if n > d.lines[writer]+1 {
			d.gap = fmt.Sprintf("%s: line %d after %d", writer, n, d.lines[writer])
		}
		d.lines[writer] = max(d.lines[writer], n)
		return nil
	})
	return actor.NewKind("diary", func(id string) actor.Behavior[*wrapperspb.StringValue] {
		if id == sharding.SingletonID {
			return shardedWatch{w}
		}
		return write()
	})
}

// check waits until all lines are there.
func (d *diary) check(k *clustertest.Kit, want map[string]int64) {
	k.T.Helper()
	k.Eventually("an entity that is not durable has everything", func() bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return maps.Equal(d.lines, want)
	})
	if d.gap != "" {
		k.T.Error(d.gap)
	}
}

// sandglass sets a timer whenever it is told to. Its state counts those that it has set, and
// those that have rung, which is what lies above 32 bits.
type sandglass struct{ count wrapperspb.Int64Value }

const rung = 1 << 32

func (s *sandglass) State() proto.Message { return &s.count }

func (s *sandglass) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	switch {
	case m.Value < 0:
		s.count.Value += rung
	case m.Value > 0:
		s.count.Value++
		name, after := fmt.Sprint(s.count.Value%rung), time.Duration(m.Value)*time.Millisecond
		if err := c.After(after, name, wrapperspb.Int64(-1)); err != nil {
			return err
		}
	}
	c.Reply(wrapperspb.Int64(s.count.Value))
	return nil
}

var Sandglass = durable.NewKind("sandglass", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &sandglass{} })

// watchman is what a singleton does: it notes again and again that it runs.
type watchman struct {
	mu         sync.Mutex
	term, node string
	turns      int
	fault      string
}

const watchEvery = 50 * time.Millisecond

func (w *watchman) note(term, node string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if term < w.term || term == w.term && node != w.node {
		w.fault = fmt.Sprintf("%s runs under %s beside %s under %s", node, term, w.node, w.term)
	}
	if w.term, w.node = max(w.term, term), node; w.fault == "" {
		w.turns++
	}
}

// check waits until it runs, and tells whether there were two at a time.
func (w *watchman) check(k *clustertest.Kit, which string) {
	k.T.Helper()
	read := func() (int, string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.turns, w.fault
	}
	before, _ := read()
	k.Eventually("the "+which+" singleton runs", func() bool { n, fault := read(); return n > before || fault != "" })
	if _, fault := read(); fault != "" {
		k.T.Errorf("two %s singletons: %s", which, fault)
	}
}

// shardedWatch is a singleton that is not durable.
type shardedWatch struct{ *watchman }

func (w shardedWatch) Started(c *actor.Context[*wrapperspb.StringValue]) error {
	c.Every(watchEvery, wrapperspb.String(""))
	return w.Receive(c, nil)
}

func (w shardedWatch) Receive(c *actor.Context[*wrapperspb.StringValue], _ *wrapperspb.StringValue) error {
	w.note(sharding.Term(c), c.System().Address())
	return nil
}

// durable is one that is.
func (w *watchman) durable() durable.AnyKind {
	return durable.Kind[*wrapperspb.StringValue]{
		Name: "durable-watchman", Always: []string{"main"},
		New: func(string) durable.Behavior[*wrapperspb.StringValue] { return durableWatch{w} },
	}
}

type durableWatch struct{ *watchman }

func (w durableWatch) Started(c *durable.Context) error { return w.Receive(c, nil) }

func (w durableWatch) Receive(c *durable.Context, _ *wrapperspb.StringValue) error {
	w.note(sharding.Term(c), c.System().Address())
	self, ctx := actor.EntityRef[*wrapperspb.StringValue](c.System(), c.Kind(), c.ID()), c.Context()
	time.AfterFunc(watchEvery, func() {
		if ctx.Err() == nil {
			self.Tell(wrapperspb.String(""))
		}
	})
	return nil
}

var (
	seedsFlag = flag.Uint64("seeds", longtest.Pick[uint64](1, 2), "how many seeds TestRandomFaultHistories, TestRandomizedScenarios and TestRandom… play")
	firstFlag = flag.Uint64("first", 0, "the seed of the first of them")
)

// TestRandomFaultHistories: nodes are killed, cut off and restarted at random, shards are moved, and at
// last all nodes are killed at once, while entities send and set timers.
//
//   - Each reader gets each writer's numbers once and in order, up to the last that the
//     writer knows of. An entity that is not durable gets each at least once, and none before
//     all earlier ones.
//   - Each timer rings once, as far as the state can tell.
//   - Of two singletons, a sharded and a durable one, there are never two.
func TestRandomFaultHistories(t *testing.T) {
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		moves := 1024 // all slots of the singleton's kind at a time, which takes a quarter less
		if seed%4 == 0 {
			moves = 0 // the default
		}
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { runScenario(t, rand.New(rand.NewPCG(seed, 3)), moves) })
	}
}

func runScenario(t *testing.T, rnd *rand.Rand, moves int) {
	d, others, sharded, kept := new(disks), &diary{lines: map[string]int64{}}, new(watchman), new(watchman)
	config := func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4, Store: d.of(i)}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{
			durable.Host(cfg, Writer, Reader, Sandglass, kept.durable()),
			sharding.Host(others.kind(sharded), sharding.Always(sharding.SingletonID)),
			sharding.Settings{Moves: moves},
		}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		k.Eventually("messages can be stored", func() bool { _, err := order(k, 1, Writer, "w0", 1); return err == nil })
		for range 4 {
			i, j := 1+rnd.IntN(3), 1+rnd.IntN(3)
			switch rnd.IntN(5) {
			case 0:
				k.Kill(i)
			case 1:
				k.Cut(i, j%3+1)
			case 2:
				ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Second)
				_ = durable.Transfer(ctx, k.Node(j), uint16(rnd.IntN(slots.Count)), k.Address(i)) // it may be there, or not able
				cancel()
			}
			for range 10 { // who does not answer may have done it
				_, _ = order(k, j, Writer, fmt.Sprint("w", rnd.IntN(3)), 1)
				_, _ = order(k, j, Sandglass, fmt.Sprint("s", rnd.IntN(3)), 1+rnd.Int64N(5000))
				time.Sleep(time.Duration(rnd.IntN(200)) * time.Millisecond)
			}
			k.HealAll()
			if k.Node(i).Err() != nil || !up(k, i) {
				k.Restart(i)
			}
		}
		for i := range 3 {
			k.Kill(i + 1)
		}
		for i := range 3 {
			k.Restart(i + 1)
		}
		want := map[string]int64{}
		for i := range 3 {
			k.Eventually("the writers answer", func() bool {
				last, err := order(k, 1, Writer, fmt.Sprint("w", i), 0)
				if last > 0 { // else it was never told to write
					want[fmt.Sprint("w", i)] = last
				}
				return err == nil
			})
		}
		for i := range readers {
			checkLines(k, fmt.Sprint("r", i), want)
		}
		others.check(k, want)
		checkTimers(k, "s0", "s1", "s2")
		sharded.check(k, "sharded")
		kept.check(k, "durable")
	})
}

// order tells an entity a number, by way of a node.
func order(k *clustertest.Kit, node int, kind durable.Kind[*wrapperspb.Int64Value], id string, n int64) (int64, error) {
	answer, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(node), kind, id).With(wrapperspb.Int64(n)).Within(5*time.Second))
	return answer.GetValue(), err
}

// checkTimers waits until all timers of some entities have rung, and holds that to be once each.
func checkTimers(k *clustertest.Kit, ids ...string) {
	k.T.Helper()
	read := func(id string) (set, rang int64) {
		n, err := order(k, 1, Sandglass, id, 0)
		if err != nil {
			return 1, 0
		}
		return n % rung, n / rung
	}
	for _, id := range ids {
		k.Eventually("all timers of "+id+" have rung", func() bool { set, rang := read(id); return rang >= set })
	}
	time.Sleep(5 * time.Second) // none is set for longer
	for _, id := range ids {
		if set, rang := read(id); rang != set {
			k.T.Errorf("%s has set %d timers, and %d have rung", id, set, rang)
		}
	}
}

// up tells whether a node runs.
func up(k *clustertest.Kit, i int) bool {
	select {
	case <-k.Node(i).Done():
		return false
	default:
		return true
	}
}

// checkLines waits until a reader has the last line of each writer, and holds what it got
// to be each number once, in order.
func checkLines(k *clustertest.Kit, id string, want map[string]int64) {
	k.T.Helper()
	var got map[string]int64
	k.Eventually(id+" has everything", func() bool {
		lines, err := durable.Ask[*structpb.ListValue](k.T.Context(), durable.Ref(k.Node(1), Reader, id).With(wrapperspb.String("")).Within(time.Second))
		if err != nil {
			return false
		}
		got = map[string]int64{}
		for _, line := range lines.Values {
			var writer string
			var n int64
			if _, err := fmt.Sscan(line.GetStringValue(), &writer, &n); err != nil {
				k.T.Fatal(err)
			}
			if got[writer]++; got[writer] != n {
				k.T.Fatalf("%s got number %d of %s, want %d", id, n, writer, got[writer])
			}
		}
		for writer, n := range want {
			if got[writer] < n {
				return false
			}
		}
		return true
	})
	for writer, n := range want {
		if got[writer] != n {
			k.T.Errorf("%s got %d messages of %s, want %d", id, got[writer], writer, n)
		}
	}
}
