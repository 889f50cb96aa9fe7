package typed

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// This file lets operators see and repair maps, including those that the program no longer declares.

// applicationMaps returns the entity's maps without the runtime's own.
func applicationMaps(t *Turn) []*durablepb.MapInfo {
	return slices.DeleteFunc(slices.Clone(t.Record.Maps), func(m *durablepb.MapInfo) bool { return m.Name == sentEntries.Name })
}

// describeMaps adds the entity's maps, with their last items, to its contents.
func describeMaps(c *inspect.Contents, t *Turn) {
	all := applicationMaps(t)
	for _, m := range all {
		page, err := t.Maps().Page(t.Context, m.Name, items.Span{Limit: max(inspect.MaxItems/len(all), 1), Reverse: true})
		if err != nil {
			c.Failf("cannot read the map %s: %v", m.Name, err)
		} else if int64(len(page)) < m.Count {
			c.Notef("only the last %d items of the map %s are shown", len(page), m.Name)
		}
		shown := inspect.Map{Name: m.Name, Count: m.Count, Bytes: m.Bytes}
		for _, item := range slices.Backward(page) {
			shown.Items = append(shown.Items, inspect.Item{Key: items.FormatKey(item.Key, m.IntKeys), Value: formatValue(t.Kind.Maps[m.Name], item.Value)})
		}
		c.Maps = append(c.Maps, shown)
	}
}

// formatValue returns a value of a map, which may be nil, for display.
func formatValue(m *Map, data []byte) inspect.Value {
	if m != nil {
		data = toJSON(m.Editor, data)
	}
	return inspect.Encoded(data, inspect.MaxPayloadBytes)
}

// repairMap deletes one item of a map, or all of them if key is nil.
func repairMap(t *Turn, name string, key *string) *durablepb.Outcome {
	stored := t.Record.Map(name)
	if !slices.Contains(applicationMaps(t), stored) {
		return reject(ConflictCode, "the entity has no items in a map named %q: pandoctl entity lists its maps", name)
	}
	if key == nil {
		t.Maps().Clear(name)
		return OK(fmt.Appendf(nil, "the %d items of the map %s (%d bytes) are deleted", stored.Count, name, stored.Bytes))
	}
	m, item := &Map{Name: name, IntKeys: stored.IntKeys}, &durablepb.Item{Key: []byte(*key), Deleted: true}
	if m.IntKeys {
		n, err := strconv.ParseInt(*key, 10, 64)
		if err != nil {
			return reject(BadCallCode, "the keys of the map %s are integers; got %.40q", name, *key)
		}
		item.Key = items.IntKey(n)
	}
	if m.Get(t, item.Key) == nil {
		return reject(ConflictCode, "%s: there is no such item", m.Describe(item.Key))
	}
	m.Write(t, item)
	return OK(fmt.Appendf(nil, "%s: the item is deleted", m.Describe(item.Key)))
}
