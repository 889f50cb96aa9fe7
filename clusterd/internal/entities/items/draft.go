package items

import (
	"bytes"
	"context"
	"crypto/rand"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Limits of a page.
const (
	MaxPageItems = 1000
	MaxPageBytes = 1 << 20
)

// maxRecentBytes bounds the items that a draft remembers having read.
const maxRecentBytes = 4 << 20

// Draft is an entity's maps as one turn has left them so far. It is not safe for concurrent use.
type Draft struct {
	before *shardstate.Record
	store  Store
	edits  map[string]*edit // by name
	// recent saves a second read when the turn writes an item that it has read.
	recent itemSet
	// replaced holds the stored items that the turn has changed. It stops growing above maxPreservedBytes.
	replaced itemSet
}

// edit is what a turn has done to one map.
type edit struct {
	info   *durablepb.MapInfo
	isNew  bool // the turn has created or cleared the map, so the store has nothing under its id
	writes layer
	bytes  int // of writes
}

// NewDraft returns a draft without changes. store has the items of the record's maps.
func NewDraft(before *shardstate.Record, store Store) *Draft {
	return &Draft{before: before, store: store, edits: map[string]*edit{}}
}

// Info describes a map, until its next change. It may be nil if the map is empty.
func (d *Draft) Info(name string) *durablepb.MapInfo {
	if e := d.edits[name]; e != nil {
		return e.info
	}
	return d.before.Map(name)
}

// Empty reports whether all maps are empty.
func (d *Draft) Empty() bool {
	for _, e := range d.edits { // order: any match will do
		if e.info.Count > 0 {
			return false
		}
	}
	return !slices.ContainsFunc(d.before.Maps, func(m *durablepb.MapInfo) bool { return d.edits[m.Name] == nil })
}

// Bytes returns the size of the keys and values that the turn writes.
func (d *Draft) Bytes() (size int) {
	for _, e := range d.edits { // order: a sum
		size += e.bytes
	}
	return size
}

// Get returns an item, or nil if there is none.
func (d *Draft) Get(ctx context.Context, name string, key []byte) (*durablepb.Item, error) {
	id := d.Info(name).GetId()
	at := address(id, key)
	item := d.recent.items[at]
	if e := d.edits[name]; e != nil {
		if written, ok := e.writes.Get(at); ok {
			item = written
		}
	}
	if item == nil {
		page, err := d.read(ctx, name, single(id, key))
		if err != nil {
			return nil, err
		}
		item = append(page, &durablepb.Item{Key: key, Deleted: true})[0]
		d.recent.add(id, item)
	}
	if item.Deleted {
		return nil, nil
	}
	return item, nil
}

// Span selects a page.
type Span struct {
	After   []byte // nil: the page begins with the map's first item or, in reverse, with its last one
	Limit   int    // out of range: MaxPageItems
	Reverse bool
}

// Page returns the next items of a map. It exceeds MaxPageBytes only if it has one item.
func (d *Draft) Page(ctx context.Context, name string, s Span) ([]*durablepb.Item, error) {
	r := shardstate.ItemRange{Reverse: s.Reverse, Limit: MaxPageItems}
	if s.Limit > 0 {
		r.Limit = min(s.Limit, MaxPageItems)
	}
	if s.After != nil {
		_, r = split(r, s.After[:min(len(s.After), MaxKeyBytes+1)]) // the rest cannot affect a comparison
	}
	page, err := d.read(ctx, name, r)
	if len(page) > 1 && sizeOf(page) > MaxPageBytes {
		page = page[:len(page)-1]
	}
	for _, item := range page {
		d.recent.add(d.Info(name).Id, item)
	}
	return page, err
}

func (d *Draft) read(ctx context.Context, name string, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	if d.recent.bytes > maxRecentBytes {
		d.recent = itemSet{}
	}
	info, store := d.Info(name), d.store
	if info.GetCount() == 0 || len(r.From) > MaxKeyBytes && r.Single() {
		return nil, nil
	}
	r.Map, r.MaxBytes = info.Id, MaxPageBytes
	if stored := d.before.Map(name); !bytes.Equal(info.Id, stored.GetId()) || bytes.Compare(r.From, stored.HighestKey) > 0 {
		store = nil
	}
	writes := new(layer)
	if e := d.edits[name]; e != nil {
		writes = &e.writes
	}
	return readThrough(ctx, writes.scan, store, r)
}

// Write puts or deletes an item, which it keeps.
func (d *Draft) Write(ctx context.Context, name string, intKeys bool, item *durablepb.Item) error {
	old, err := d.Get(ctx, name, item.Key)
	if err != nil || old == nil && item.Deleted || old != nil && !item.Deleted && bytes.Equal(old.Value, item.Value) {
		return err
	}
	e := d.edit(name)
	e.info.IntKeys = intKeys
	e.write(old, item)
	if old == nil {
		old = &durablepb.Item{Key: item.Key, Deleted: true}
	}
	if !e.isNew && d.replaced.bytes <= maxPreservedBytes {
		d.replaced.add(e.info.Id, old)
	}
	return nil
}

func (d *Draft) edit(name string) *edit {
	switch stored := d.before.Map(name); {
	case d.edits[name] != nil:
	case stored == nil:
		d.Clear(name)
	default:
		d.edits[name] = &edit{info: proto.CloneOf(stored)}
	}
	return d.edits[name]
}

// write replaces old, which may be nil.
func (e *edit) write(old, item *durablepb.Item) {
	m := e.info
	if old != nil {
		m.Count, m.Bytes = m.Count-1, m.Bytes-int64(shardstate.ItemSize(old))
	}
	if !item.Deleted {
		if m.Count == 0 || bytes.Compare(item.Key, m.HighestKey) > 0 {
			m.HighestKey = item.Key
		}
		m.Count, m.Bytes = m.Count+1, m.Bytes+int64(shardstate.ItemSize(item))
	}
	earlier, _ := e.writes.Set(address(m.Id, item.Key), item)
	e.bytes += shardstate.ItemSize(item) - shardstate.ItemSize(earlier)
}

// TrimHighestKey lowers the bound of a map's keys if the turn has deleted the item with that key, so that no
// copy of the key stays. That costs one read.
func (d *Draft) TrimHighestKey(ctx context.Context, name string) error {
	e := d.edits[name]
	if e == nil {
		return nil
	}
	if written, _ := e.writes.Get(address(e.info.Id, e.info.HighestKey)); !written.GetDeleted() {
		return nil
	}
	last, err := d.Page(ctx, name, Span{After: e.info.HighestKey, Limit: 1, Reverse: true})
	if err == nil && len(last) > 0 {
		e.info.HighestKey = last[0].Key
	}
	return err
}

// Clear removes all items of a map, in constant time.
func (d *Draft) Clear(name string) {
	id := make([]byte, shardstate.MapIDBytes)
	rand.Read(id)
	d.edits[name] = &edit{info: &durablepb.MapInfo{Name: name, Id: id}, isNew: true}
}

// ClearAll clears every map that is not empty.
func (d *Draft) ClearAll() {
	maps.DeleteFunc(d.edits, func(_ string, e *edit) bool { return e.info.Count > 0 })
	for _, m := range d.before.Maps {
		if d.edits[m.Name] == nil {
			d.Clear(m.Name)
		}
	}
}

// Changes returns the draft's effect. The draft must not be changed while that is in use.
func (d *Draft) Changes() (all []*durablepb.MapChange) {
	for _, name := range slices.Sorted(maps.Keys(d.edits)) {
		e := d.edits[name]
		ch := &durablepb.MapChange{Map: e.info, Items: e.writes.Values()}
		if e.isNew {
			ch.Dropped, ch.Items = d.before.Map(name), slices.DeleteFunc(ch.Items, (*durablepb.Item).GetDeleted)
		}
		if ch.Dropped != nil || len(ch.Items) > 0 {
			all = append(all, ch)
		}
	}
	return all
}
