package saved

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const interval = 2 * time.Second

type tally struct {
	N      int
	Text   string      `json:",omitempty"`
	Timer  actor.Timer `json:",omitzero"`
	Renews bool        `json:",omitempty"` // Started sets a timer
}

// op is the message of a counter. Its reply is N.
type op struct {
	Name string
	Arg  int
}

var (
	tallies = entity.Define[tally]("tally")
	news    = pubsub.NewJSONTopic[op]("news")
)

type counter struct {
	sharding.Movable[tally]
	w  *world
	id string
}

func (b *counter) Started(c *actor.Context[op]) error {
	b.w.note("start", b.id)
	if b.State.Renews {
		c.Every(time.Minute, op{"tick", 1})
	}
	if b.w.failsToStart.Load() {
		b.State.N = -1
		return errors.New("cannot start")
	}
	return nil
}

func (b *counter) Receive(c *actor.Context[op], m op) (err error) {
	s := &b.State
	switch m.Name {
	case "tick":
		s.N += m.Arg
		b.w.note("tick", b.id)
		return nil
	case "add":
		s.N += m.Arg
	case "now":
		s.N += m.Arg
		err = Now(c)
	case "every":
		s.Timer = c.Every(time.Duration(m.Arg), op{"tick", 1})
	case "poll":
		c.Every(time.Duration(m.Arg), op{"tick", 0})
	case "after":
		s.Timer = c.After(time.Duration(m.Arg)*time.Second, op{"tick", 1})
	case "cancel":
		s.Timer.Stop()
	case "renew":
		s.Renews = true
		c.Every(time.Minute, op{"tick", 1})
	case "later":
		actor.Go(c, func(context.Context) (any, error) { time.Sleep(2 * interval); return nil, nil },
			func(any, error) op { s.N += m.Arg; return c.None() })
	case "sleep":
		s.N++
		time.Sleep(time.Duration(m.Arg))
	case "text":
		s.Text = strings.Repeat("x", m.Arg)
	case "nul":
		s.Text = "a\x00b"
	case "subscribe":
		err = news.Subscribe(clusterd.NodeOf(c.System()), c.Self())
	case "watch", "child":
		var in actor.Spawner = c
		if m.Name == "watch" {
			in = c.System()
		}
		var other actor.Ref[op]
		if other, err = actor.Spawn(in, "", func() actor.Behavior[op] { return idle{} }); m.Name == "watch" {
			c.Watch(other)
		}
	case "stash":
		return c.Stash()
	case "become":
		c.Become(idle{})
	case "fail":
		err = errors.New("failed")
	case "panic":
		s.N = -1
		panic("half changed")
	case "stop":
		c.Stop()
	case "delete":
		err = Delete(c)
	}
	if err == nil {
		c.Reply(s.N)
	}
	return err
}

type idle struct{}

func (idle) Receive(*actor.Context[op], op) error { return nil }

// program is what a node runs.
type program struct {
	handlers []entity.Handler
	host     clusterd.Service
}

// world is a cluster of counters. Its first nodes store the copies, and any further ones run the counters.
type world struct {
	*clustertest.Kit
	stores   int // the number of nodes that only store; 0 = every node does both
	nodes    int // at the start
	opts     []sharding.Option
	unsaved  bool           // new nodes lack the option
	program  func() program // replaces the counters
	version  string
	protocol uint32 // the newest that the nodes speak; 0 = the current one

	broken       atomic.Bool // all disks refuse writes
	failsToStart atomic.Bool
	applies      atomic.Int64

	mu     sync.Mutex
	disks  map[int]*store.Memory
	events map[string][]time.Time // nil = they are not recorded
	log    strings.Builder
}

func (w *world) run(t *testing.T, nodes int, f func()) {
	w.nodes, w.disks, w.events = nodes, map[int]*store.Memory{}, map[string][]time.Time{}
	clustertest.Run(t, nodes, w.config, func(k *clustertest.Kit) {
		w.Kit = k
		k.T.Cleanup(func() {
			if text := w.logText(); k.T.Failed() {
				k.T.Log(text[:min(len(text), 8000)])
			}
		})
		w.awaitHealthy()
		f()
	})
}

func (w *world) counters() program {
	opts := slices.Clip(w.opts)
	if w.stores > 0 {
		opts = append(opts, sharding.OnRole("run"))
	}
	if !w.unsaved {
		opts = append(opts, Every(tallies, interval))
	}
	kind := actor.NewKind("counter", func(id string) actor.Behavior[op] { return &counter{w: w, id: id} })
	return program{Handlers(tallies), sharding.Host(kind, opts...)}
}

func (w *world) config(i int) clusterd.Config {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.disks[i] == nil {
		w.disks[i] = &store.Memory{Fault: func([]store.Op, bool) error {
			w.applies.Add(1)
			if w.broken.Load() {
				return errors.New("the disk fails")
			}
			return nil
		}}
	}
	p := w.counters()
	if w.program != nil {
		p = w.program()
	}
	cfg := clusterd.Config{Version: w.version, Logger: slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelWarn}))}
	cfg.Harness.Protocol = w.protocol
	shards := durable.Config{Shards: 2}
	if w.stores == 1 || w.nodes < 3 {
		shards.Replicas = 1
	}
	proxy := durable.Proxy(shards)
	shards.Store = w.disks[i]
	host := entity.Host(embedded.New(shards), p.handlers...)
	switch {
	case w.stores == 0:
		cfg.Services = []clusterd.Service{p.host, host, pubsub.Host()}
	case i <= w.stores: // without package sharding, which a wake needs
		cfg.Services = []clusterd.Service{host}
	default:
		cfg.Roles, cfg.Services = []string{"run"}, []clusterd.Service{p.host, proxy}
	}
	return cfg
}

func (w *world) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(p)
}

func (w *world) logText() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.String()
}

func (w *world) logged(text string) int { return strings.Count(w.logText(), text) }

func (w *world) note(what, id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.events != nil {
		w.events[what+" "+id] = append(w.events[what+" "+id], time.Now())
	}
}

func (w *world) times(what, id string) []time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.events[what+" "+id])
}

func (w *world) awaitHealthy() {
	w.Eventually("node 1 is healthy", func() bool { return w.Node(1).Healthy() == nil })
	time.Sleep(3 * time.Second)
}

// restartAll waits until the first nodes have stopped, and starts them again, with any exceptions.
func (w *world) restartAll(nodes int, except ...int) {
	var starts sync.WaitGroup
	for i := 1; i <= nodes; i++ {
		<-w.Node(i).Done()
	}
	for i := 1; i <= nodes; i++ {
		if !slices.Contains(except, i) {
			starts.Go(func() { w.Restart(i) })
		}
		time.Sleep(time.Millisecond)
	}
	starts.Wait()
}

func ask(n *clusterd.Node, id, name string, arg int) (int, error) {
	return actor.Ask[int](context.Background(), actor.EntityRef[op](n.System(), "counter", id).With(op{name, arg}).Within(time.Minute))
}

func (w *world) do(id, name string, arg int) int {
	w.T.Helper()
	n, err := ask(w.Node(1), id, name, arg)
	if err != nil {
		w.T.Fatalf("%s %s: %v", name, id, err)
	}
	return n
}

func (w *world) mustFail(id, name string, arg int) error {
	w.T.Helper()
	n, err := ask(w.Node(1), id, name, arg)
	if err == nil {
		w.T.Fatalf("%s %s: got %d, want an error", name, id, n)
	}
	return err
}

// copyOf reads the copy of a counter.
func (w *world) copyOf(id string) readResult {
	w.T.Helper()
	r, err := methodsOf(tallies).callRead(w.T.Context(), w.Node(1), id)
	if err != nil {
		w.T.Fatal(err)
	}
	return r
}

// saved returns N of a counter's copy, as package entity sees it.
func (w *world) saved(id string) int {
	w.T.Helper()
	for e, err := range tallies.List(w.T.Context(), w.Node(1)) {
		if err != nil {
			w.T.Fatal(err)
		}
		if e.ID == id {
			return e.State.N
		}
	}
	return 0
}

func (w *world) want(what string, got, want int) {
	w.T.Helper()
	if got != want {
		w.T.Errorf("%s: got %d, want %d", what, got, want)
	}
}

// wantTicks checks that a counter's timers have fired at these times, and at most late afterwards.
func (w *world) wantTicks(id string, late time.Duration, due ...time.Time) {
	w.T.Helper()
	got := w.times("tick", id)
	if !slices.EqualFunc(got, due, func(got, due time.Time) bool { return !got.Before(due) && got.Sub(due) <= late }) {
		w.T.Errorf("ticks of %s: got %v, want %v", id, got, due)
	}
}

// on returns the ID of a counter that runs on a node.
func (w *world) on(node int, prefix string) string {
	for i := 0; ; i++ {
		if id := fmt.Sprint(prefix, i); sharding.Home(w.Node(node), "counter", id) == w.Address(node) {
			return id
		}
	}
}

func (w *world) running() (ids []string) {
	for i := w.stores + 1; i <= w.Len(); i++ {
		ids = slices.AppendSeq(ids, sharding.IDs(w.Node(i), "counter"))
	}
	slices.Sort(ids)
	return ids
}

// copies counts the typed entities, including those without a state.
func (w *world) copies() (n int) {
	w.T.Helper()
	for _, err := range tallies.IDs(w.T.Context(), w.Node(1), "") {
		if n++; err != nil {
			w.T.Fatal(err)
		}
	}
	return n
}

// addToAll adds to n counters, and returns the sum of the replies.
func (w *world) addToAll(n, arg int) int {
	return askAll(w.T, w.Node(1), n, "add", arg)
}

// askAll asks n counters concurrently, and returns the sum of the replies.
func askAll(t testing.TB, node *clusterd.Node, n int, name string, arg int) int {
	var sum atomic.Int64
	var all sync.WaitGroup
	for worker := range min(n, 100) {
		all.Go(func() {
			for i := worker; i < n; i += 100 {
				got, err := ask(node, fmt.Sprint("c", i), name, arg)
				if sum.Add(int64(got)); err != nil {
					t.Errorf("c%d: %v", i, err)
					return
				}
			}
		})
	}
	all.Wait()
	return int(sum.Load())
}
