package replicated

import (
	"cmp"
	"encoding/binary"
	"iter"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// Set is an observed-remove set of strings that is replicated to every node. An addition wins over
// a concurrent removal.
type Set struct{ table string }

// NewSet returns the set with the given name.
func NewSet(name string) Set { return Set{"set/" + name} }

// At binds the set to a node.
func (s Set) At(n *clusterd.Node) SetAt {
	t := tables.Of(n)
	return SetAt{s.table, t, tables.SharedView(t, "set", newIndex)}
}

// SetAt is one node's replica of a [Set].
type SetAt struct {
	table  string
	tables *tables.Tables
	index  *index
}

// Add adds an element. It replicates and fails as [MapAt.Set] does.
func (a SetAt) Add(element string) error { return a.replace(element, true) }

// Remove removes an element.
func (a SetAt) Remove(element string) error { return a.replace(element, false) }

// dotSize is how many bytes a row has behind its element: who added it, and a number. Each
// addition has a row of its own, and a removal deletes those that it knows of.
const dotSize = 16

func (a SetAt) replace(element string, add bool) error {
	return a.tables.Update(func(m *gossipstore.Machine) (changes []gossipstore.Write) {
		if add {
			a.index.number++
			dot := binary.BigEndian.AppendUint64([]byte(element), m.Self())
			changes = append(changes, gossipstore.Write{Table: a.table, Key: string(binary.BigEndian.AppendUint64(dot, a.index.number)), Suffix: dotSize})
		}
		for _, key := range a.index.rows[a.table][element] {
			changes = append(changes, gossipstore.Write{Table: a.table, Key: key, Deleted: true, Suffix: dotSize})
		}
		return changes
	})
}

// Has reports whether the set has an element, as far as this node knows.
func (a SetAt) Has(element string) (has bool) {
	a.tables.Read(func(*gossipstore.Machine) { has = len(a.index.rows[a.table][element]) > 0 })
	return has
}

// Len returns how many elements there are.
func (a SetAt) Len() (n int) {
	a.tables.Read(func(*gossipstore.Machine) { n = len(a.index.rows[a.table]) })
	return n
}

// All iterates over a snapshot of the elements in sorted order.
func (a SetAt) All() iter.Seq[string] {
	var all []string
	a.tables.Read(func(*gossipstore.Machine) { all = slices.Sorted(maps.Keys(a.index.rows[a.table])) })
	return slices.Values(all)
}

// index is kept by a watcher of all sets.
type index struct {
	rows   map[string]map[string][]string // by table and element
	number uint64                         // of additions here
}

func newIndex() (*index, *tables.Watcher) {
	x := &index{rows: map[string]map[string][]string{}}
	return x, &tables.Watcher{Changed: x.handleChange}
}

func (x *index) handleChange(old, new *gossipstore.Entry) {
	e := cmp.Or(new, old)
	element, ok := elementOf(e.Key)
	if !ok {
		return
	}
	rows := x.rows[e.Table]
	if rows == nil {
		rows = map[string][]string{}
		x.rows[e.Table] = rows
	}
	rows[element] = slices.DeleteFunc(rows[element], func(key string) bool { return key == e.Key })
	if new != nil {
		rows[element] = append(rows[element], e.Key)
	}
	if len(rows[element]) == 0 {
		delete(rows, element)
	}
	if len(rows) == 0 {
		delete(x.rows, e.Table)
	}
}

func elementOf(key string) (string, bool) {
	if len(key) < dotSize {
		return "", false
	}
	return key[:len(key)-dotSize], true
}
