package sharding_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/remote"
)

type command = *wrapperspb.StringValue

// workers is a cluster whose entities can be told to be slow. It fails the test if two runs of an
// entity overlap on live nodes.
type workers struct {
	*clustertest.Kit
	kind    actor.Kind[command]
	unblock chan struct{} // closed at the end of the test

	mu      sync.Mutex
	added   map[string][]string       // the arguments of "add", by entity
	running map[string]*clusterd.Node // by entity
	starts  int                       // of all entities
	lines   []string                  // of the log
}

func runWorkers(t *testing.T, nodes int, f func(w *workers), opts ...sharding.Option) {
	runWorkersWith(t, nodes, sharding.Settings{}, f, opts...)
}

func runWorkersWith(t *testing.T, nodes int, settings sharding.Settings, f func(w *workers), opts ...sharding.Option) {
	w := &workers{added: map[string][]string{}, running: map[string]*clusterd.Node{}}
	w.kind = actor.NewKind("worker", func(id string) actor.Behavior[command] { return &worker{w: w, id: id} })
	log := slog.New(slog.NewTextHandler(eachLine(func(line string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.lines = append(w.lines, line)
	}), &slog.HandlerOptions{Level: slog.LevelWarn}))
	clustertest.Run(t, nodes, func(int) clusterd.Config {
		return clusterd.Config{Logger: log, Services: []clusterd.Service{sharding.Host(w.kind, opts...), settings, client.Gateway()}}
	}, func(k *clustertest.Kit) {
		w.Kit, w.unblock = k, make(chan struct{})
		defer close(w.unblock)
		k.Eventually("each node has its share of the slots", func() bool { return shared(k, nodes) })
		time.Sleep(6 * time.Second)
		f(w)
	})
}

// worker is a Mover whose state is the concatenation of what it was told to add.
type worker struct {
	w         *workers
	id, state string
	stopDelay string
}

func (e *worker) Snapshot() (proto.Message, error) { return wrapperspb.String(e.state), nil }
func (e *worker) Restore(m proto.Message) error    { e.state = m.(command).Value; return nil }

func (e *worker) Started(c *actor.Context[command]) error {
	e.w.mu.Lock()
	defer e.w.mu.Unlock()
	e.w.starts++
	if other := e.w.running[e.id]; other != nil && other.MayAct() {
		e.w.T.Errorf("%s starts on %s while it runs on %s", e.id, c.System().Address(), other.System().Address())
	}
	e.w.running[e.id] = clusterd.NodeOf(c.System())
	return nil
}

func (e *worker) Stopped(*actor.Context[command], error) {
	e.w.sleep(e.stopDelay)
	e.w.mu.Lock()
	defer e.w.mu.Unlock()
	delete(e.w.running, e.id)
}

func (e *worker) Receive(c *actor.Context[command], m command) error {
	switch verb, arg, _ := strings.Cut(m.Value, " "); verb {
	case "sleep":
		e.w.sleep(arg)
	case "sleep-in-Stopped":
		e.stopDelay = arg
	case "sleep-in-Go":
		actor.Go(c, func(context.Context) (int, error) { e.w.sleep(arg); return 0, nil }, func(int, error) command { return c.None() })
	case "sleep-in-child":
		child, err := actor.Spawn(c, "", actor.Func(func(_ *actor.Context[string], d string) error { e.w.sleep(d); return nil }))
		child.Tell(arg)
		return err
	case "fail":
		return errors.New("failed on purpose")
	case "add":
		e.state += arg
		e.w.mu.Lock()
		defer e.w.mu.Unlock()
		e.w.added[e.id] = append(e.w.added[e.id], arg)
	}
	if c.Proto().Sender() != nil {
		c.Reply(wrapperspb.Int64(int64(len(e.state))))
	}
	return nil
}

// sleep waits for a duration such as "3s", or until the test ends.
func (w *workers) sleep(duration string) {
	if d, err := time.ParseDuration(duration); err == nil {
		select {
		case <-time.After(d):
		case <-w.unblock:
		}
	}
}

// idsOn returns n ids in different slots of a node.
func (w *workers) idsOn(node, n int) (ids []string) {
	var used slotset.Set
	for i := 0; len(ids) < n; i++ {
		if id := fmt.Sprint("w", i*7919); sharding.Home(w.Node(node), w.kind.Name, id) == w.Address(node) && !used.Has(slots.Of(id)) {
			used.Add(slots.Of(id))
			ids = append(ids, id)
		}
	}
	return ids
}

// neighbor returns another id in the slot of id.
func neighbor(id string) string { return "{" + id + "}.neighbor" }

func (w *workers) ref(node int, id string) actor.Ref[command] {
	return sharding.Ref(w.Node(node), w.kind, id)
}

// send sends a command from node 1.
func (w *workers) send(id string, words ...string) {
	w.T.Helper()
	if err := w.ref(1, id).Send(w.T.Context(), wrapperspb.String(strings.Join(words, " "))); err != nil {
		w.T.Fatal(err)
	}
}

// size returns the length of an entity's state, or -1 if it does not reply within a second.
func (w *workers) size(id string) int {
	n, err := actor.Ask[*number](w.T.Context(), w.ref(1, id).With(wrapperspb.String("")).Within(time.Second))
	if err != nil {
		return -1
	}
	return int(n.Value)
}

// add sends the numbers from up to to, each of which adds numberSize bytes to the state.
func (w *workers) add(id string, from, to int) {
	w.T.Helper()
	for i := from; i < to; i++ {
		w.send(id, "add", fmt.Sprintf("%0*d", numberSize, i))
	}
}

const numberSize = 5

// wantAdded checks that an entity has handled the numbers below n, once and in order.
func (w *workers) wantAdded(id string, n int) {
	w.T.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if got := len(w.added[id]); got != n {
		w.T.Fatalf("%s has handled %d messages, want %d", id, got, n)
	}
	for i, got := range w.added[id] {
		if got != fmt.Sprintf("%0*d", numberSize, i) {
			w.T.Fatalf("%s has handled message %s in place of %d", id, got, i)
		}
	}
}

// wantIntact is wantAdded for an entity that must also have kept its state.
func (w *workers) wantIntact(id string, n int) {
	w.T.Helper()
	w.wantAdded(id, n)
	if got := w.size(id); got != n*numberSize {
		w.T.Fatalf("%s has a state of %d bytes, want %d", id, got, n*numberSize)
	}
}

// logged returns how many warnings and errors contain text.
func (w *workers) logged(text string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Count(strings.Join(w.lines, ""), text)
}

// beginClose starts to close a node and returns a channel for the result.
func (w *workers) beginClose(node int) <-chan error {
	closed, n := make(chan error, 1), w.Node(node)
	go func() { closed <- n.Close() }()
	return closed
}

// connectClient connects a client through any of the given nodes.
func connectClient(k *clustertest.Kit, nodes ...int) *client.Client {
	ln, dial := k.ClientNetwork("10.9.9.9:0")
	ln.Close()
	cfg := client.Config{Name: k.Node(nodes[0]).System().Name(), Transport: remote.Config{Dial: dial, Logger: slog.New(slog.DiscardHandler)}}
	for _, i := range nodes {
		cfg.Nodes = append(cfg.Nodes, k.Address(i))
	}
	c, err := client.Connect(k.T.Context(), cfg)
	if err != nil {
		k.T.Fatal(err)
	}
	return c
}
