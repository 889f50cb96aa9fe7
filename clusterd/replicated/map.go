package replicated

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// Map is a map with string keys that is replicated to every node. V may be a protobuf message, a
// string, a []byte, or any type that encoding/json can encode and decode. Only the exported fields
// of a struct are replicated. A value with an actor.Ref is refused, because the ref does not outlive its
// actor, unless the ref is inside a type with its own marshaler.
type Map[V any] struct {
	table string
	merge func(a, b V) V
}

// NewMap returns the map with the given name. The last write of a key wins.
func NewMap[V any](name string) Map[V] { return Map[V]{table: "map/" + name} }

// NewMerged returns a map that merges each write with the key's current value and with concurrent
// writes. merge must be commutative, associative and idempotent, like a union or a maximum. It runs
// under a lock, so it must be quick and must not call this package or pubsub. Pass the map to [Host].
//
// Concurrent writes may merge into a value above the limit of one write. If the result exceeds 3 MiB or
// cannot be encoded, or merge panics, the node keeps the newer value and logs that.
func NewMerged[V any](name string, merge func(a, b V) V) Map[V] {
	return Map[V]{"merged/" + name, merge}
}

func (m Map[V]) install(t *tables.Tables) error {
	if m.merge == nil {
		return nil
	}
	return t.RegisterMerge(m.table, func(a, b string) (string, error) {
		x, errA := decode[V](a)
		y, errB := decode[V](b)
		if errA != nil && a == b { // a repeated delivery drops nothing
			return a, nil
		}
		if errA != nil {
			t.ReportUndecodable(m.table, errA)
			return b, nil
		}
		if errB != nil {
			t.ReportUndecodable(m.table, errB)
			return a, nil
		}
		_, _ = bindRefs(t, &x), bindRefs(t, &y) // readers log a failure
		return encode(m.merge(x, y))
	})
}

// At binds the map to a node. It is cheap.
func (m Map[V]) At(n *clusterd.Node) MapAt[V] {
	t := tables.Of(n)
	if t == nil {
		return MapAt[V]{err: ErrNotInstalled}
	}
	if m.merge != nil && !t.HasMerge(m.table) {
		return MapAt[V]{err: fmt.Errorf("%w: a map created by NewMerged must be passed to Host", ErrNotInstalled)}
	}
	sort, _, _ := strings.Cut(m.table, "/")
	return MapAt[V]{m: m, tables: t, cache: tables.SharedView(t, sort, newDecodeCache)}
}

// MapAt is one node's replica of a [Map].
type MapAt[V any] struct {
	m      Map[V]
	tables *tables.Tables
	cache  *decodeCache
	err    error
}

// Set writes a value on this node immediately and replicates it in the background. It may return
// [ErrFull], [ErrTooLarge], [ErrNotInstalled], clusterd.ErrStopped or an encoding error.
func (a MapAt[V]) Set(key string, v V) error {
	text, err := encode(v)
	if err != nil {
		return fmt.Errorf("replicated: value of %q: %w", key, err)
	}
	return a.write(gossipstore.Write{Table: a.m.table, Key: key, Value: text, Merged: a.m.merge != nil})
}

// Delete removes a key. A concurrent write with a later timestamp survives, unless it was merged with
// the deleted value.
func (a MapAt[V]) Delete(key string) error {
	return a.write(gossipstore.Write{Table: a.m.table, Key: key, Deleted: true, Merged: a.m.merge != nil})
}

func (a MapAt[V]) write(w gossipstore.Write) error {
	if a.err != nil {
		return a.err
	}
	return a.tables.Write(w)
}

// SetAt is like [MapAt.Set], but waits until as many members as level requires have the value or a
// newer one. Members that use [StoredIn] must have it on disk. If ctx is done first, the write is
// not undone and continues to replicate.
func (a MapAt[V]) SetAt(ctx context.Context, level Level, key string, v V) error {
	return a.await(ctx, level, key, a.Set(key, v))
}

// DeleteAt is like [MapAt.Delete], but waits for level as [MapAt.SetAt] does.
func (a MapAt[V]) DeleteAt(ctx context.Context, level Level, key string) error {
	return a.await(ctx, level, key, a.Delete(key))
}

func (a MapAt[V]) await(ctx context.Context, level Level, key string, err error) error {
	if err != nil || level == Local {
		return err
	}
	return a.tables.AwaitWrite(ctx, a.m.table, key, gossipstore.Level(level))
}

// Get returns this node's value for key. The value is shared with other readers, so copy it before
// modifying it. If it cannot be decoded as a V, Get logs the error and ok is false. Use
// [MapAt.GetAt] with [Local] to distinguish that from a missing key.
func (a MapAt[V]) Get(key string) (v V, ok bool) {
	v, ok, _ = a.get(key)
	return v, ok
}

func (a MapAt[V]) get(key string) (v V, ok bool, err error) {
	if a.err != nil {
		return v, false, a.err
	}
	e, ok := a.tables.Get(a.m.table, key)
	if !ok {
		return v, false, nil
	}
	v, err = read[V](a.cache, a.tables, e)
	return v, err == nil, err
}

// GetAt reads from enough members for the level, and returns the newest value among them. It returns
// [ErrDecode] if that cannot be decoded as a V.
func (a MapAt[V]) GetAt(ctx context.Context, level Level, key string) (v V, ok bool, err error) {
	if err = a.err; err == nil && level != Local {
		err = a.tables.Fetch(ctx, a.m.table, key, gossipstore.Level(level))
	}
	if err != nil {
		return v, false, err
	}
	return a.get(key)
}

// All iterates over a snapshot of the keys and values, in no particular order. It logs and skips
// values that cannot be decoded.
func (a MapAt[V]) All() iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		var all []*gossipstore.Entry
		a.tables.Read(func(m *gossipstore.Machine) { m.All(a.m.table, func(e *gossipstore.Entry) { all = append(all, e) }) })
		for _, e := range all {
			if v, err := decodeEntry[V](a.tables, e); err == nil && !yield(e.Key, v) {
				return
			}
		}
	}
}

// Change is a new value of a key.
type Change[V any] struct {
	Key     string
	Value   V    // zero if Deleted
	Deleted bool // the key was deleted
	// Lost means that Value was written on this node and later discarded. The node was partitioned
	// for over half of the retention, so its writes could not be distinguished from entries that
	// others had deleted. Write the value again if it is still needed. Deletions are discarded
	// without such a notice, and the old value reappears.
	Lost bool
}

// Changes yields the current entries and then each change, until ctx is done or the node stops. A
// slow reader receives only the newest value of each key. Values that cannot be decoded are logged
// and skipped.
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
			a.tables.Read(func(*gossipstore.Machine) { items = f.drain() })
			for _, e := range items {
				ch := Change[V]{Key: e.key, Lost: e.lost, Deleted: e.entry == nil}
				if e.entry != nil {
					var err error
					if ch.Value, err = decodeEntry[V](a.tables, e.entry); err != nil {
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
