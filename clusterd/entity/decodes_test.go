package entity_test

import (
	"fmt"
	"math/big"
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// odometer counts how often the state that has it is decoded and encoded.
type odometer struct{}

var stateDecodes, stateEncodes atomic.Int64

func (odometer) MarshalJSON() ([]byte, error) { stateEncodes.Add(1); return []byte("0"), nil }
func (*odometer) UnmarshalJSON([]byte) error  { stateDecodes.Add(1); return nil }

// basket is a state. It can be copied unless its extra field has a type such as *big.Int.
type basket[X any] struct {
	Odometer odometer
	Lines    []map[string]int
	Scratch  string `json:"-"`
	Extra    X
}

func (b *basket[X]) String() string { return fmt.Sprint(b.Lines, b.Scratch) }

// spoil changes the state at every depth, and returns its former text.
func (b *basket[X]) spoil() string {
	text := b.String()
	for i, line := range b.Lines {
		line["spoiled"], b.Lines[i] = 1, nil
	}
	b.Lines, b.Scratch = append(b.Lines, nil), "spoiled"
	return text
}

// grocery is a program whose guard and index functions change their arguments.
type grocery[X any] struct {
	add      entity.Method[int, string, basket[X]] // returns the state that it has found; 0 changes nothing, and -1 fails
	show     entity.Query[none, string, basket[X]]
	indexes  []entity.Index[string, basket[X]]
	handlers []entity.Handler
}

func newGrocery[X any](guarded bool, indexes int, opts ...entity.KindOption) *grocery[X] {
	kind := entity.Define[basket[X]]("basket", opts...)
	g := &grocery[X]{add: entity.NewMethod[int, string](kind, "add"), show: entity.NewQuery[none, string](kind, "show")}
	g.handlers = []entity.Handler{
		g.show.Handle(func(b *basket[X], _ none) (string, error) { return b.spoil(), nil }),
		g.add.Handle(func(c *entity.Context[basket[X]], n int) (string, error) {
			if n < 0 {
				return c.State.spoil(), errFunds
			}
			found := c.State.String()
			if n > 0 {
				c.State.Lines, c.State.Scratch = append(c.State.Lines, map[string]int{"n": n}), "not stored"
			}
			return found, nil
		}),
	}
	if guarded {
		g.handlers = append(g.handlers, kind.Allow(func(v *entity.View[basket[X]]) error { v.State.spoil(); return nil }, g.add, g.show))
	}
	for i := range indexes {
		x := entity.NewIndex[string](kind, fmt.Sprint("x", i))
		g.indexes = append(g.indexes, x)
		g.handlers = append(g.handlers, x.Handle(func(_ string, b *basket[X]) (string, string, string) { return "all", "", b.spoil() }))
		if guarded {
			g.handlers = append(g.handlers, x.Allow(func(*entity.View[none]) error { return nil }))
		}
	}
	return g
}

func (g *grocery[X]) wantAdd(s *shard, n int, want string) {
	s.Helper()
	got, err := g.add.Call(s.Context(), s, "ada", n)
	s.must(err)
	equal(s, "state in the handler", got, want)
}

// wantStored checks the state, and its entry in each index.
func (g *grocery[X]) wantStored(s *shard, want string) {
	s.Helper()
	got, err := g.show.Call(s.Context(), s, "ada", none{})
	s.must(err)
	equal(s, "state in the query", got, want)
	advance(0)
	for _, x := range g.indexes {
		page, err := x.List.Call(s.Context(), s, "all", entity.Span[string]{})
		s.must(err)
		equal(s, "entries", len(page), 1)
		equal(s, "entry", page[0].Value, want)
	}
}

func TestDecodesAndEncodesPerCall(t *testing.T) {
	for _, test := range []struct {
		guarded               bool
		indexes, writeDecodes int
	}{{false, 0, 1}, {true, 0, 1}, {false, 1, 2}, {true, 3, 2}} {
		t.Run(fmt.Sprintf("guarded=%v,indexes=%d", test.guarded, test.indexes), func(t *testing.T) {
			g := newGrocery[int](test.guarded, test.indexes)
			onShardWith(t, entity.Config{}, g.handlers, func(s *shard) {
				g.wantAdd(s, 1, "[]")
				g.wantStored(s, "[map[n:1]]")
				wantCounts := func(name string, decodes, encodes int, call func()) {
					stateDecodes.Store(0)
					stateEncodes.Store(0)
					call()
					equal(s, "decodes of "+name, int(stateDecodes.Load()), decodes)
					equal(s, "encodes of "+name, int(stateEncodes.Load()), encodes)
				}
				wantCounts("a query", 1, 0, func() { g.wantStored(s, "[map[n:1]]") })
				wantCounts("a call that changes nothing", 1, 1, func() { g.wantAdd(s, 0, "[map[n:1]]") })
				wantCounts("a write", test.writeDecodes, 1, func() { g.wantAdd(s, 2, "[map[n:1]]") })
			})
		})
	}
}

func TestEachFunctionGetsItsOwnState(t *testing.T) {
	t.Run("copied", testOwnState[int])
	t.Run("decoded", testOwnState[*big.Int])
}

func testOwnState[X any](t *testing.T) {
	g := newGrocery[X](true, 3)
	onShardWith(t, entity.Config{}, g.handlers, func(s *shard) {
		g.wantAdd(s, 1, "[]")
		g.wantAdd(s, 2, "[map[n:1]]")
		g.wantStored(s, "[map[n:1] map[n:2]]")
		if _, err := g.add.Call(s.Context(), s, "ada", -1); err == nil {
			s.Error("the call has not failed")
		}
		g.wantAdd(s, 0, "[map[n:1] map[n:2]]")
		g.wantStored(s, "[map[n:1] map[n:2]]")
	})
}

func TestGuardedWriteOfAnotherProgramsState(t *testing.T) {
	// The conversion sets a field that is not stored, so its result cannot be copied like a decoded value.
	convert := entity.ReadVersion(1, func(from *[]int, to *basket[int]) { to.Lines, to.Scratch = []map[string]int{{"n": (*from)[0]}}, "!" })
	for name, test := range map[string]struct{ stored, found, want string }{
		"unknown field": {"\x02" + `{"Lines":[{"n":1}],"New":7}`, "[map[n:1]]", `{"Odometer":0,"Lines":[{"n":1},{"n":2}],"Extra":0,"New":7}`},
		"older version": {"\x01[1]", "[map[n:1]]!", `{"Odometer":0,"Lines":[{"n":1},{"n":2}],"Extra":0}`},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGrocery[int](true, 3, entity.Version(2), convert)
			onShardWith(t, entity.Config{}, g.handlers, func(s *shard) {
				key := shardstate.Key{Kind: shardstate.TypedPrefix + "basket", ID: "ada"}
				s.plant(&durablepb.Change{Kind: key.Kind, Id: key.ID, Replace: true, State: []byte(test.stored)})
				g.wantAdd(s, 2, test.found)
				g.wantStored(s, "[map[n:1] map[n:2]]")
				equal(s, "stored state", string(s.state.Get(key).State), "\x02"+test.want)
			})
		})
	}
}
