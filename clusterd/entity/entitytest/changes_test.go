package entitytest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// These are versions of one type. An empty value of each can be read by all others.
type (
	numericZip struct {
		Street string `json:",omitempty"`
		Zip    int    `json:",omitempty"`
	}
	textZip struct {
		Street, Zip string `json:",omitempty"`
	}
	withCity struct {
		Street, City string `json:",omitempty"`
	}
)

const zipChange = `has changed "Zip" from int64 to string`

// depot is a program that can store a V in every way.
type depot[V any] struct {
	kind     *entity.Kind[V]
	run      entity.Command[string, V] // stores values in one way
	values   []*V
	handlers []entity.Handler
}

// ways maps each way to the subject whose values it stores.
var ways = map[string]string{
	"state": "state version 1", "item": "map items", "history": "event kept", "feed": "event kept",
	"timer": "request take", "send": "request take", "task": "request ship", "outcome": "result quote",
}

func newDepot[V any](opts ...entity.KindOption) *depot[V] {
	k := entity.Define[V]("depot", opts...)
	d := &depot[V]{kind: k, run: entity.NewCommand[string](k, "run")}
	items, kept, take := entity.NewMap[int64, *V](k, "items"), entity.NewEvent[*V](k, "kept"), entity.NewCommand[*V](k, "take")
	ship, quote := entity.NewTask[*V, entity.None](k, "ship"), entity.NewTask[entity.None, *V](k, "quote")
	errLater := errors.New("not now")
	d.handlers = []entity.Handler{
		take.Handle(func(*entity.Context[V], *V) error { return errLater }),
		ship.Handle(func(*entity.Attempt, *V) (entity.None, error) { return entity.None{}, errLater }, nil),
		quote.Handle(func(*entity.Attempt, entity.None) (*V, error) { return d.values[len(d.values)-1], nil },
			func(*entity.Context[V], entity.None, *V, error) error { return errLater }),
		d.run.Handle(func(c *entity.Context[V], way string) error {
			for i, v := range d.values {
				map[string]func(){
					"state":   func() { c.State = v },
					"item":    func() { items.Put(c, int64(i), v) },
					"history": func() { kept.Emit(c, v) },
					"feed":    func() { kept.Emit(c, v) },
					"timer":   func() { take.After(c, fmt.Sprint(i), time.Hour, v) },
					"send":    func() { take.Send(c, c.ID, v) },
					"task":    func() { ship.Start(c, fmt.Sprint(i), v) },
					"outcome": func() { quote.Start(c, fmt.Sprint(i), entity.None{}) },
				}[way]()
			}
			return nil
		}),
	}
	if len(opts) == 0 { // without a history, events stay only in the feed
		stuck := entity.OnEvent(kept, func(*entity.Attempt, entity.Record[*V]) error { return errLater })
		d.handlers = append(d.handlers, entity.NewProjection("stuck").Handle(stuck))
	}
	return d
}

func depotFor[V any](way string) *depot[V] {
	if way == "feed" {
		return newDepot[V]()
	}
	return newDepot[V](entity.KeepFullHistory())
}

func (d *depot[V]) store(k *entitytest.Kit, id, way string, values ...*V) {
	k.Helper()
	d.values = values
	wantError(k, d.run.Call(k.Context(), k, id, way), "")
	k.Advance(0)
}

// testChange stores a value that both programs can read, and then one that only the first can.
func testChange[Old, New any](t *testing.T, common, onlyOld *Old, change string) {
	for way, subject := range ways {
		t.Run(way, func(t *testing.T) {
			old, changed := depotFor[Old](way), depotFor[New](way)
			entitytest.Run(t, old.handlers, func(k *entitytest.Kit) {
				old.store(k, "a", way, common)
				wantError(k, k.Deploy(changed.handlers), "")
				wantError(k, k.Deploy(old.handlers), "")
				old.store(k, "b", way, onlyOld)
				for range 2 {
					wantError(k, k.Deploy(changed.handlers), "depot "+subject+" "+change)
				}
				wantError(k, k.Deploy(old.handlers), "")
			})
		})
	}
}

func TestOnlyAValueThatCannotBeReadStopsANode(t *testing.T) {
	t.Run("JSON", func(t *testing.T) {
		testChange[numericZip, textZip](t, &numericZip{Street: "Elm"}, &numericZip{Zip: 1}, zipChange)
	})
	t.Run("protobuf", func(t *testing.T) {
		testChange[wrapperspb.Int64Value, wrapperspb.StringValue](t, wrapperspb.Int64(0), wrapperspb.Int64(1), `has changed "1" from int64 to string`)
	})
	t.Run("rename", func(t *testing.T) {
		testChange[numericZip, withCity](t, &numericZip{Street: "Elm"}, &numericZip{Zip: 1}, `has lost "Zip" and gained "City"`)
	})
}

func TestUnreadableValueIsFoundAfterManyPages(t *testing.T) {
	large := &numericZip{Street: strings.Repeat("x", 400<<10)}
	for _, way := range []string{"state", "item", "history", "feed", "timer", "send"} {
		t.Run(way, func(t *testing.T) {
			old, changed := depotFor[numericZip](way), depotFor[textZip](way)
			entitytest.Run(t, old.handlers, func(k *entitytest.Kit) {
				for id := range map[string]int{"state": 300, "item": 40, "timer": 40}[way] {
					old.store(k, fmt.Sprint(id), way, &numericZip{Street: "Elm"})
				}
				old.store(k, "last", way, large, large, large, &numericZip{Zip: 1})
				wantError(k, k.Deploy(changed.handlers), zipChange)
			})
		})
	}
}

func TestRollbackIsStoppedOnlyByValuesOfAnAcceptedProgram(t *testing.T) {
	old, changed := newDepot[numericZip](), newDepot[textZip]()
	entitytest.Run(t, old.handlers, func(k *entitytest.Kit) {
		old.store(k, "a", "state", &numericZip{Zip: 1})
		wantError(k, k.Deploy(changed.handlers), zipChange)
		changed.store(k, "b", "state", &textZip{Zip: "N1"})
		wantError(k, k.Deploy(old.handlers), "")

		wantError(k, k.Deploy(changed.handlers), zipChange)
		wantError(k, changed.kind.Delete(k.Context(), k, "a"), "")
		k.Advance(time.Minute) // the node checks again, and becomes ready
		wantError(k, k.Deploy(old.handlers), `changed "Zip" from string to int64`)
	})
}

func TestNewVersionMayChangeATypeThatItConverts(t *testing.T) {
	old := newDepot[numericZip]()
	next := newDepot[textZip](entity.Version(2), entity.ReadVersion(1, func(from *numericZip, to *textZip) { to.Zip = fmt.Sprint(from.Zip) }))
	mistaken := newDepot[textZip](entity.Version(2), entity.ReadVersion(1, func(from, to *textZip) { *to = *from }))
	entitytest.Run(t, old.handlers, func(k *entitytest.Kit) {
		old.store(k, "a", "state", &numericZip{Zip: 1})
		wantError(k, k.Deploy(mistaken.handlers), "state version 1 "+zipChange)
		wantError(k, k.Deploy(next.handlers), "")
	})
}

// shelf returns a program with a value in an index of the given name, or without a name in a map.
func shelf[K entity.MapKey, V any](value V, index string, opts ...entity.KindOption) (entity.Command[int, int], []entity.Handler) {
	k := entity.Define[int]("shelf", opts...)
	put := entity.NewCommand[int](k, "put")
	if index != "" {
		rows := entity.NewIndex[V](k, index).Handle(func(string, *int) (string, string, V) { return "all", "", value })
		return put, []entity.Handler{rows, put.Handle(func(c *entity.Context[int], n int) error { *c.State = n; return nil })}
	}
	items := entity.NewMap[K, V](k, "items")
	return put, []entity.Handler{put.Handle(func(c *entity.Context[int], _ int) error { items.Put(c, *new(K), value); return nil })}
}

func shelfOf[K entity.MapKey, V any](index string, opts ...entity.KindOption) []entity.Handler {
	_, handlers := shelf[K](*new(V), index, opts...)
	return handlers
}

// lenientZip accepts any JSON, and explosiveZip none.
type (
	lenientZip   struct{}
	explosiveZip struct{}
)

func (*lenientZip) UnmarshalJSON([]byte) error   { return nil }
func (*explosiveZip) UnmarshalJSON([]byte) error { panic("unexpected") }

func TestChangesOfAMap(t *testing.T) {
	put, old := shelf[string](numericZip{Zip: 300}, "")
	entitytest.Run(t, old, func(k *entitytest.Kit) {
		wantError(k, put.Call(k.Context(), k, "a", 1), "")
		wantError(k, k.Deploy(shelfOf[int64, numericZip]("")), "changed its keys from string to int64")
		wantError(k, k.Deploy(shelfOf[string, struct{ Zip int8 }]("")), "from int64 to int8")
		wantError(k, k.Deploy(shelfOf[string, explosiveZip]("")), "explosiveZip")
		wantError(k, k.Deploy(shelfOf[string, lenientZip]("")), "")
		wantError(k, k.Deploy(shelfOf[string, textZip]("")), "from custom entitytest_test.lenientZip to struct")
		wantError(k, k.Deploy(old), "")
	})
}

func TestChangesOfAnIndex(t *testing.T) {
	for name, tt := range map[string]struct {
		next []entity.Handler
		want string
	}{
		"type":          {shelfOf[string, textZip]("rows"), "give the index a new name"},
		"type and name": {shelfOf[string, textZip]("rows2"), ""},
		"dropped field": {shelfOf[string, withCity]("rows", entity.DropFields[withCity]("Zip")), ""},
	} {
		t.Run(name, func(t *testing.T) {
			put, old := shelf[string](numericZip{Zip: 1}, "rows")
			entitytest.Run(t, old, func(k *entitytest.Kit) {
				wantError(k, put.Call(k.Context(), k, "a", 1), "")
				k.Advance(time.Second)
				for range 2 { // a refused program leaves the entries as they are
					wantError(k, k.Deploy(tt.next), tt.want)
					k.Advance(time.Minute)
				}
			})
		})
	}
}
