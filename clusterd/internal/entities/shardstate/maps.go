package shardstate

import (
	"bytes"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// MapIDBytes is the length of a map's id.
const MapIDBytes = 16

// ItemRange selects a page of the items of one map.
type ItemRange struct {
	Map      []byte // the map's id
	From, To []byte // From ≤ key < To; a nil To means no upper bound
	Reverse  bool   // the page begins with the highest key
	// The page ends with the item that reaches one of these limits, which are positive. A page that
	// reaches neither is the last one.
	Limit, MaxBytes int
}

// KeyAfter returns the lowest key above key.
func KeyAfter(key []byte) []byte { return append(slices.Clip(key), 0) }

// Single reports whether From is the only key in the range.
func (r ItemRange) Single() bool {
	return len(r.To) == len(r.From)+1 && r.To[len(r.From)] == 0 && bytes.HasPrefix(r.To, r.From)
}

// Full reports whether a page of count items, whose ItemSize adds up to size, has reached a limit.
func (r ItemRange) Full(count, size int) bool { return count >= r.Limit || size >= r.MaxBytes }

// ItemSize returns the bytes that an item counts for. item may be nil.
func ItemSize(item *durablepb.Item) int { return len(item.GetKey()) + len(item.GetValue()) }

// Map returns the named map, or nil if it is empty. r may be nil.
func (r *Record) Map(name string) *durablepb.MapInfo {
	if r != nil {
		if i, ok := findMap(r.Maps, name); ok {
			return r.Maps[i]
		}
	}
	return nil
}

func findMap(list []*durablepb.MapInfo, name string) (int, bool) {
	return slices.BinarySearchFunc(list, name, func(m *durablepb.MapInfo, name string) int { return strings.Compare(m.Name, name) })
}

// ApplyMaps returns an entity's maps after changes. It does not modify list.
func ApplyMaps(list []*durablepb.MapInfo, changes []*durablepb.MapChange) []*durablepb.MapInfo {
	if len(changes) > 0 {
		list = slices.Clone(list)
	}
	for _, ch := range changes {
		i, found := findMap(list, ch.Map.GetName())
		if found {
			list = slices.Delete(list, i, i+1)
		}
		if ch.Map.GetCount() > 0 {
			list = slices.Insert(list, i, ch.Map)
		}
	}
	return list
}

// addMaps returns the changes that add stored maps to a record.
func addMaps(list []*durablepb.MapInfo) (changes []*durablepb.MapChange) {
	for _, m := range list {
		changes = append(changes, &durablepb.MapChange{Map: m})
	}
	return changes
}

// putsItems reports whether a change does more than delete.
func putsItems(ch *durablepb.MapChange) bool {
	return slices.ContainsFunc(ch.Items, func(item *durablepb.Item) bool { return !item.Deleted })
}
