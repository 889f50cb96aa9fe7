package replicated

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/spread"
	"github.com/pando-go/pando/clusterd/internal/spread/tables"
)

// Map is a map that every node has. V is a protobuf message, a string, a []byte, or
// whatever encoding/json can write and read: of a struct, its exported fields.
type Map[V any] struct {
	table string
	merge func(a, b V) V
}

// NewMap returns the map of a name: of two values of a key the newer one wins.
func NewMap[V any](name string) Map[V] { return Map[V]{table: "map/" + name} }

// NewMerged returns the map of a name whose values are merged when two nodes have written
// a key without knowing of each other, and when one writes what it has read before. merge
// gives the same result in whatever order, and however often, values come: a union, a
// maximum. It is quick and uses nothing of this package or of pubsub, whose lock it holds.
// [Host] has to know the map.
//
// Writes that do not know of each other may make a value larger than one write can. Beyond 3 MiB,
// and where merge panics or returns what cannot be encoded, the newer value is kept, and that is logged.
func NewMerged[V any](name string, merge func(a, b V) V) Map[V] {
	return Map[V]{"merged/" + name, merge}
}

func (m Map[V]) install(t *tables.Tables) error {
	if m.merge == nil {
		return nil
	}
	return t.Merge(m.table, func(a, b string) (string, error) {
		x, errA := decode[V](a)
		y, errB := decode[V](b)
		if errA != nil {
			return b, nil
		}
		if errB != nil {
			return a, nil
		}
		return encode(m.merge(x, y))
	})
}

// At returns the map as a node has it. It costs next to nothing.
func (m Map[V]) At(n *clusterd.Node) MapAt[V] {
	t := tables.Of(n)
	if t == nil {
		return MapAt[V]{err: ErrNotInstalled}
	}
	if m.merge != nil && !t.Merges(m.table) {
		return MapAt[V]{err: fmt.Errorf("%w: a map made by NewMerged has to be among the arguments of Host", ErrNotInstalled)}
	}
	sort, _, _ := strings.Cut(m.table, "/")
	return MapAt[V]{m: m, tables: t, cache: tables.Shared(t, sort, newDecodeCache)}
}

// MapAt is a [Map] as one node has it.
type MapAt[V any] struct {
	m      Map[V]
	tables *tables.Tables
	cache  *decodeCache
	err    error
}

// Set changes a value: here at once, and soon everywhere. Errors: [ErrFull],
// [ErrTooLarge], [ErrNotInstalled], clusterd.ErrStopped, and that of a value which cannot be
// encoded.
func (a MapAt[V]) Set(key string, v V) error {
	text, err := encode(v)
	if err != nil {
		return fmt.Errorf("replicated: value of %q: %w", key, err)
	}
	return a.write(spread.Write{Table: a.m.table, Key: key, Value: text, Merged: a.m.merge != nil})
}

// Delete removes a key. What others have written to it meanwhile, later, stays, unless it was
// merged with what is deleted.
func (a MapAt[V]) Delete(key string) error {
	return a.write(spread.Write{Table: a.m.table, Key: key, Deleted: true, Merged: a.m.merge != nil})
}

func (a MapAt[V]) write(w spread.Write) error {
	if a.err != nil {
		return a.err
	}
	return a.tables.Write(w)
}

// SetAt is [MapAt.Set], and returns once as many members have the value, or a newer one.
// When ctx ends before, the value is not taken back: it still is on its way.
func (a MapAt[V]) SetAt(ctx context.Context, level Level, key string, v V) error {
	return a.await(ctx, level, key, a.Set(key, v))
}

// DeleteAt is [MapAt.Delete] with a level, as [MapAt.SetAt].
func (a MapAt[V]) DeleteAt(ctx context.Context, level Level, key string) error {
	return a.await(ctx, level, key, a.Delete(key))
}

func (a MapAt[V]) await(ctx context.Context, level Level, key string, err error) error {
	if err != nil || level == Here {
		return err
	}
	return a.tables.Await(ctx, a.m.table, key, spread.Level(level))
}

// Get returns the value that this node has. All readers share it: copy what you change.
func (a MapAt[V]) Get(key string) (v V, ok bool) {
	if a.err != nil {
		return v, false
	}
	e, ok := a.tables.Get(a.m.table, key)
	if !ok {
		return v, false
	}
	return read[V](a.cache, a.tables, e)
}

// GetAt asks as many members first, so that the value is the newest that any of them has.
func (a MapAt[V]) GetAt(ctx context.Context, level Level, key string) (v V, ok bool, err error) {
	if err = a.err; err == nil && level != Here {
		err = a.tables.Fetch(ctx, a.m.table, key, spread.Level(level))
	}
	if err != nil {
		return v, false, err
	}
	v, ok = a.Get(key)
	return v, ok, nil
}

// All returns the keys and values of this moment, in no particular order.
func (a MapAt[V]) All() iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		var all []*spread.Entry
		a.tables.Read(func(m *spread.Machine) { m.All(a.m.table, func(e *spread.Entry) { all = append(all, e) }) })
		for _, e := range all {
			if v, err := decode[V](e.Payload()); err == nil && !yield(e.Key, v) {
				return
			}
		}
	}
}

// Change is a new value of a key.
type Change[V any] struct {
	Key     string
	Value   V    // zero if Deleted
	Deleted bool // the key is gone
	// Lost tells that Value was written here and is not in the map: this node was cut off
	// for more than some minutes, and what others deleted meanwhile could not be told from
	// what it had. Write it again if it still matters.
	Lost bool
}

// Changes yields what the map has, then each change, until ctx or the node ends. A slow
// reader gets the newest value of a key and not those before it.
func (a MapAt[V]) Changes(ctx context.Context) iter.Seq[Change[V]] {
	return func(yield func(Change[V]) bool) {
		if a.err != nil {
			return
		}
		f := &feed{byKey: map[string]*item{}, ready: make(chan struct{}, 1)}
		defer a.tables.Watch(a.m.table, &tables.Watcher{Changed: f.handleChange, Lost: f.handleLost})()
		for {
			select {
			case <-f.ready:
			case <-ctx.Done():
				return
			case <-a.tables.Quit:
				return
			}
			var items []*item
			a.tables.Read(func(*spread.Machine) { items = f.drain() })
			for _, e := range items {
				ch := Change[V]{Key: e.key, Lost: e.lost, Deleted: e.entry == nil}
				if e.entry != nil {
					var err error
					if ch.Value, err = decode[V](e.entry.Payload()); err != nil {
						continue
					}
				}
				if ctx.Err() != nil || !yield(ch) {
					return
				}
			}
		}
	}
}
