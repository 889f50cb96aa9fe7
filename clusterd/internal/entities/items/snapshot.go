package items

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// maxPreservedBytes bounds the replaced items that one snapshot keeps.
const maxPreservedBytes = 16 << 20

// ErrChanged means that a snapshot can no longer be read. A new one can.
var ErrChanged = errors.New("the map was cleared or has changed too much since the handler began")

// Snapshot is the items of one entity at one moment. It is safe for concurrent use.
type Snapshot struct {
	store   Store
	created []creation // the maps that need no store

	mu             sync.Mutex
	known          layer
	preservedBytes int
	dropped        map[string][]byte // by name, the ids of the snapshot's maps that were cleared later
	invalid        bool
}

// Items implements [Store].
func (s *Snapshot) Items(ctx context.Context, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	store := s.store
	if slices.ContainsFunc(s.created, func(c creation) bool { return bytes.Equal(c.mapID, r.Map) }) {
		store = nil
	}
	page, err := readThrough(ctx, s.scan, store, r)
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := s.invalid
	for _, id := range s.dropped { // order: any match will do
		changed = changed || store != nil && bytes.Equal(id, r.Map)
	}
	if changed {
		return nil, ErrChanged
	}
	return page, err
}

func (s *Snapshot) scan(r shardstate.ItemRange) iter.Seq[*durablepb.Item] {
	return func(yield func(*durablepb.Item) bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.known.scan(r)(yield)
	}
}

// preserve hides later changes from the snapshot, and returns false if that takes too much memory.
func (s *Snapshot) preserve(replaced *itemSet, changes []*durablepb.MapChange) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dropped == nil {
		s.dropped = map[string][]byte{}
	}
	for _, ch := range changes {
		if m := ch.Dropped; m != nil && s.dropped[m.Name] == nil {
			s.dropped[m.Name] = m.Id
		}
	}
	for at, item := range replaced.items { // order: into a tree
		if _, ok := s.known.Get(at); !ok {
			s.known.Set(at, item)
			s.preservedBytes += heapBytes(item)
		}
	}
	return max(s.preservedBytes, replaced.bytes) <= maxPreservedBytes
}

func (s *Snapshot) invalidate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.known, s.invalid = layer{}, true
}

// itemSet holds the first item or deletion that was added for each address. The zero value is empty.
type itemSet struct {
	items map[string]*durablepb.Item
	bytes int
}

func (s *itemSet) add(mapID []byte, item *durablepb.Item) {
	if s.items == nil {
		s.items = map[string]*durablepb.Item{}
	}
	if at := address(mapID, item.Key); s.items[at] == nil {
		s.items[at], s.bytes = item, s.bytes+heapBytes(item)
	}
}
