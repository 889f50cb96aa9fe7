package servicetest

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// vertex is a state, and each of its parts.
type vertex struct {
	*Payload
	ID       int
	Next     *vertex
	Edges    []*vertex
	Children []vertex
	ByName   map[string]*vertex `json:",omitempty"`
	Nested   map[string]detail
	Count    *int `json:",omitzero"`
}

// Payload is exported so that it can be embedded as a pointer.
type Payload struct{ Weight int }

type detail struct {
	Owner  *vertex
	Nested map[string]detail
	Timer  actor.Timer
}

// buildGraph gives root up to 40 vertices, whose pointers and maps are nil, new or shared at random.
func buildGraph(root *vertex, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 0))
	all := []*vertex{root}
	for size := r.IntN(40); len(all) < size; {
		if parent := all[r.IntN(len(all))]; parent.Children == nil && r.IntN(2) == 0 {
			parent.Children = make([]vertex, 1+r.IntN(3))
			for i := range parent.Children {
				all = append(all, &parent.Children[i])
			}
		} else {
			all = append(all, new(vertex))
			parent.Edges = append(parent.Edges, all[len(all)-1])
		}
	}
	rate := []float64{0, 0.02, 0.5}[r.IntN(3)]
	for i, v := range all {
		v.ID, v.ByName, v.Nested = i, map[string]*vertex{"none": nil}, map[string]detail{}
		if r.IntN(2) == 0 {
			v.Payload, v.Count = &Payload{r.IntN(2)}, new(r.IntN(2))
		}
	}
	for _, v := range all {
		for _, share := range []func(other *vertex){
			func(other *vertex) { v.Next = other },
			func(other *vertex) { v.Edges = append(v.Edges, other) },
			func(other *vertex) { v.Payload = other.Payload },
			func(other *vertex) { v.Count = &other.ID },
			func(other *vertex) { v.ByName = other.ByName },
			func(other *vertex) { v.ByName[strconv.Itoa(other.ID)] = other },
			func(other *vertex) { v.Nested[strconv.Itoa(other.ID)] = detail{Owner: other, Nested: other.Nested} },
		} {
			if r.Float64() < rate {
				share(all[r.IntN(len(all))])
			}
		}
	}
}

// shapeOf describes the values that root leads to, and numbers their addresses in the order of their first use.
func shapeOf(root *vertex) string {
	type address struct {
		typ reflect.Type
		at  uintptr
	}
	var text strings.Builder
	numbers, described := map[address]int{}, map[address]bool{}
	isNew := func(a address) bool {
		if numbers[a] == 0 {
			numbers[a] = len(numbers) + 1
		}
		fmt.Fprintf(&text, "@%d", numbers[a])
		defer func() { described[a] = true }()
		return !described[a]
	}
	var describe func(v reflect.Value)
	describe = func(v reflect.Value) {
		if v.Type() == reflect.TypeFor[actor.Timer]() || v.CanAddr() && !isNew(address{v.Type(), v.UnsafeAddr()}) {
			return
		}
		text.WriteString("(")
		defer text.WriteString(")")
		switch kind := v.Kind(); {
		case kind == reflect.Int:
			fmt.Fprint(&text, v.Int())
		case kind == reflect.Struct:
			for _, field := range v.Fields() {
				describe(field)
			}
		case v.IsNil():
			text.WriteString("nil")
		case kind == reflect.Pointer:
			describe(v.Elem())
		case kind == reflect.Slice:
			for _, element := range v.Seq2() {
				describe(element)
			}
		case isNew(address{at: v.Pointer()}):
			for _, key := range slices.SortedFunc(v.Seq(), func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) }) {
				text.WriteString(key.String())
				describe(v.MapIndex(key))
			}
		}
	}
	describe(reflect.ValueOf(root))
	return text.String()
}

// graph changes its state as a message says, and replies with the shape.
type graph struct {
	sharding.Movable[vertex]
	id string
}

func (g *graph) Receive(c *actor.Context[string], m string) error {
	switch m {
	case "random":
		seed, _ := strconv.ParseUint(g.id, 10, 64)
		buildGraph(&g.State, seed)
	case "pointer":
		g.State.Next = &vertex{ID: 1}
		g.State.ByName = map[string]*vertex{"a": g.State.Next}
	case "cycle":
		g.State.Next = &vertex{ID: 1, Next: &g.State}
	case "ring":
		last := &g.State
		for i := range 50_000 {
			last.Next = &vertex{ID: i, Edges: []*vertex{last}}
			last = last.Next
		}
		last.Next = &g.State
		last.Nested = map[string]detail{"": {Timer: c.After(time.Hour, "fail")}}
		fallthrough
	case "length":
		n := 0
		for v := &g.State; v.Next != &g.State && v.Next.Edges[0] == v; v = v.Next {
			n++
		}
		c.Reply(strconv.Itoa(n))
		return nil
	case "fail":
		return errors.New("bad request")
	}
	c.Reply(shapeOf(&g.State))
	return nil
}

var graphs = actor.NewKind("graph", func(id string) actor.Behavior[string] { return &graph{id: id} })

// askGraphs sends a message to the first n graphs, and returns their replies by ID.
func askGraphs(k *clustertest.Kit, via, n int, m string) map[string]string {
	replies := map[string]string{}
	for i := range n {
		replies[strconv.Itoa(i)] = mustAsk[string](k, graphs.Ref(k.Node(via).System(), strconv.Itoa(i)), m)
	}
	return replies
}

func wantShapes(k *clustertest.Kit, via int, when string, want map[string]string) {
	k.T.Helper()
	for id, got := range askGraphs(k, via, len(want), "get") {
		if got != want[id] {
			k.T.Fatalf("graph %s %s:\ngot  %s\nwant %s", id, when, got, want[id])
		}
	}
}

func failGraphs(k *clustertest.Kit, via, n int) {
	for i := range n {
		graphs.Ref(k.Node(via).System(), strconv.Itoa(i)).Tell("fail")
	}
}

// speaking makes the nodes speak at most a protocol version.
func speaking(protocol uint32, config func(int) clusterd.Config) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		cfg := config(i)
		cfg.Harness.Protocol = protocol
		return cfg
	}
}

// The ID of each graph is its seed.
func TestRandomSharingSurvivesRestartsAndMoves(t *testing.T) {
	const seeds = 300
	var log warnings
	clustertest.Run(t, 1, log.nodes(sharding.Host(graphs)), func(k *clustertest.Kit) {
		want := askGraphs(k, 1, seeds, "random")
		failGraphs(k, 1, seeds)
		wantShapes(k, 1, "after a restart", want)
		k.Add()
		time.Sleep(3 * time.Second)
		if n := len(slices.Collect(sharding.IDs(k.Node(2), "graph"))); n < seeds/3 {
			k.T.Errorf("the join has moved %d of %d graphs", n, seeds)
		}
		wantShapes(k, 1, "after a join", want)
		closeNode(k, 1)
		wantShapes(k, 2, "after a leave", want)
		if lines := log.with("state"); len(lines) > 0 {
			k.T.Errorf("got warnings: %q", lines)
		}
	})
}

func TestLongCycleSurvivesRestartAndMove(t *testing.T) {
	longtest.Only(t)
	var log warnings
	clustertest.Run(t, 1, log.nodes(sharding.Host(graphs)), func(k *clustertest.Kit) {
		askGraphs(k, 1, 1, "ring")
		failGraphs(k, 1, 1)
		k.Add()
		closeNode(k, 1)
		if got := askGraphs(k, 2, 1, "length")["0"]; got != "50000" {
			k.T.Errorf("%s of 50000 vertices are intact", got)
		}
	})
}

func TestRestartKeepsSharingBeforeFinalization(t *testing.T) {
	const seeds = 100
	var log warnings
	clustertest.Run(t, 1, speaking(4, log.nodes(sharding.Host(graphs))), func(k *clustertest.Kit) {
		askGraphs(k, 1, seeds, "get")
		want := askGraphs(k, 1, seeds/2, "pointer")
		maps.Copy(want, askGraphs(k, 1, seeds/4, "cycle"))
		failGraphs(k, 1, seeds)
		wantShapes(k, 1, "after a restart", want)
	})
}

func asksToFinalize(n *clusterd.Node) bool {
	return slices.ContainsFunc(health.Findings(n.System()), func(f health.Finding) bool {
		return f.Condition == health.FinalizationNeeded && strings.Contains(f.Text, "graph") && strings.Contains(f.Remedy, "pandoctl finalize")
	})
}

func TestMoveBeforeFinalizationSaysToFinalize(t *testing.T) {
	const n = 40
	for _, m := range []string{"get", "pointer", "cycle"} {
		t.Run(m, func(t *testing.T) {
			var log warnings
			clustertest.Run(t, 1, speaking(4, log.nodes(sharding.Host(graphs))), func(k *clustertest.Kit) {
				before := askGraphs(k, 1, n, m)
				k.Add()
				time.Sleep(3 * time.Second)
				if got := asksToFinalize(k.Node(1)); got != (m != "get") {
					k.T.Errorf("the node asks to finalize: %v", got)
				}
				if kept := maps.Equal(askGraphs(k, 1, n, "get"), before); kept != (m != "pointer") { // a cycle stays
					k.T.Errorf("all shapes are kept: %v", kept)
				}
				if err := k.Node(1).Close(); strings.Contains(fmt.Sprint(err), "pandoctl finalize") != (m == "cycle") {
					k.T.Errorf("the leave returned %v", err)
				}
			})
		})
	}
}

func TestCyclesMoveAfterFinalization(t *testing.T) {
	const n = 40
	var log warnings
	clustertest.Run(t, 1, func(i int) clusterd.Config {
		return speaking([]uint32{4, 5, 5, 5}[i-1], log.nodes(sharding.Host(graphs)))(i)
	}, func(k *clustertest.Kit) {
		k.Add()
		closeNode(k, 1)
		want := askGraphs(k, 2, n, "cycle")
		k.Add()
		if time.Sleep(3 * time.Second); !asksToFinalize(k.Node(2)) {
			k.T.Error("the node does not ask to finalize")
		}
		if err := k.Node(2).FinalizeUpgrade(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Minute) // until the pins have expired
		k.Add()
		time.Sleep(3 * time.Second)
		if len(slices.Collect(sharding.IDs(k.Node(4), "graph"))) == 0 || asksToFinalize(k.Node(2)) {
			k.T.Error("the graphs still cannot move")
		}
		closeNode(k, 2)
		wantShapes(k, 3, "after a leave", want)
	})
}

// stubborn counts its messages. Its Snapshot fails if its ID ends with "!".
type stubborn struct {
	sharding.Movable[int]
	id      string
	stopped *atomic.Int32
}

func (b *stubborn) Receive(c *actor.Context[int], m int) error {
	if m != b.State {
		b.State = -1 << 30
	}
	if b.State++; m%10 == 0 {
		c.Reply(b.State)
	}
	return nil
}

func (b *stubborn) Snapshot() (proto.Message, error) {
	if strings.HasSuffix(b.id, "!") {
		return nil, errors.New("cannot encode")
	}
	return b.Movable.Snapshot()
}

func (b *stubborn) Stopped(*actor.Context[int], error) {
	if strings.HasSuffix(b.id, "!") {
		b.stopped.Add(1)
	}
	time.Sleep(time.Duration(len(b.id)%3) * time.Millisecond)
}

// Each slot has several entities, of which some can move. Their messages keep arriving during the joins.
func TestJoinLeavesEntityWhoseSnapshotFails(t *testing.T) {
	for name, options := range map[string][]sharding.Option{"plain": nil, "passivated": {sharding.PassivateAfter(time.Hour)}} {
		t.Run(name, func(t *testing.T) {
			var ids []string
			for i := range 40 {
				for _, suffix := range []string{"a", "bb", "!", "ccc"} {
					ids = append(ids, fmt.Sprintf("{%d}%s", i, suffix))
				}
			}
			var log warnings
			var stopped atomic.Int32
			kind := actor.NewKind("stubborn", func(id string) actor.Behavior[int] { return &stubborn{id: id, stopped: &stopped} })
			clustertest.Run(t, 1, log.nodes(sharding.Host(kind, options...)), func(k *clustertest.Kit) {
				for round := range 61 {
					for _, id := range ids {
						if ref := kind.Ref(k.Node(1).System(), id); round%10 != 0 {
							ref.Tell(round)
						} else if got := mustAsk[int](k, ref, round); got != round+1 {
							k.T.Fatalf("%s has counted %d of %d messages", id, got, round+1)
						}
					}
					if round == 1 || round == 31 {
						k.Begin()
					}
					time.Sleep(100 * time.Millisecond)
				}
				k.Settle()
				if stays, others := log.with("entity stays"), log.with(""); len(stays) == 0 || len(others) > len(stays) || stopped.Load() > 0 {
					k.T.Errorf("%d entities have stopped without a snapshot; got the warnings %q", stopped.Load(), others)
				}
				closeWithLoss(k)
			})
		})
	}
}
