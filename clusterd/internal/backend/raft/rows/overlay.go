package rows

import (
	"github.com/tidwall/btree"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// rowTree holds rows in memory. A nil value is a deletion. Values are never modified.
type rowTree = btree.Map[key, []byte]

// layerTree is a *rowTree. It is an interface so that importers do not compile that type again.
type layerTree interface {
	Get(k key) ([]byte, bool)
	GetAt(index int) (key, []byte, bool)
	Set(k key, value []byte) ([]byte, bool)
	Delete(k key) ([]byte, bool)
	Len() int
	Scan(yield func(key, []byte) bool)
	Ascend(from key, yield func(key, []byte) bool)
}

// copyRows returns a copy-on-write copy.
func copyRows(rows layerTree) *rowTree { return rows.(*rowTree).Copy() }

const (
	treeDegree  = 8  // small nodes are cheap to copy when a write follows a read
	rowOverhead = 80 // the heap of a row in a tree, without its key and value
)

// layer is a set of changed rows.
type layer struct {
	rows  layerTree
	bytes int
	// created has keys of rows that hide no row below the layer, so their deletion needs no record.
	created map[key]bool
}

func newLayer() *layer {
	return &layer{rows: btree.NewMap[key, []byte](treeDegree), created: map[key]bool{}}
}

func (l *layer) set(k key, value []byte) {
	if old, replaced := l.rows.Set(k, value); replaced {
		l.bytes += len(value) - len(old)
	} else {
		l.bytes += rowOverhead + len(k) + len(value)
	}
}

// forget removes the change of a row, and returns its value or nil.
func (l *layer) forget(k key) []byte {
	old, found := l.rows.Delete(k)
	if found {
		l.bytes -= rowOverhead + len(k) + len(old)
	}
	return old
}

func (l *layer) forgetSpan(s span) {
	var keys []key
	l.rows.Ascend(s.from, func(k key, _ []byte) bool {
		if k < s.to {
			keys = append(keys, k)
		}
		return k < s.to
	})
	for _, k := range keys {
		l.forget(k)
	}
}

// overlay holds the rows that have changed since the last checkpoint that was written. It is not safe
// for concurrent use.
type overlay struct {
	active   *layer
	frozen   *layer // the rows of the newest checkpoint until it is written, or nil; never modified
	complete bool   // no rows lie below the overlay, so deletions need no record
}

func (o *overlay) put(k key, value []byte) {
	if value == nil {
		value = []byte{}
	}
	o.active.set(k, value)
}

func (o *overlay) putMessage(k key, m proto.Message) { o.put(k, shardstate.Marshal(m)) }

// create puts a row that does not exist. If it is removed before the next checkpoint, as those of a quick
// task are, the store sees neither the row nor a tombstone.
func (o *overlay) create(k key, value []byte) {
	before := o.active.rows.Len()
	o.put(k, value)
	if o.active.rows.Len() > before && !o.complete { // otherwise it replaces a deletion
		o.active.created[k] = true
	}
}

func (o *overlay) remove(k key) {
	if o.complete || o.active.created[k] {
		delete(o.active.created, k)
		o.active.forget(k)
	} else {
		o.active.set(k, nil)
	}
}

// removeUnique removes a row whose key is written only once, and treats it like one from create.
func (o *overlay) removeUnique(k key) {
	if o.active.forget(k) == nil {
		o.remove(k)
	}
}

// removeNumbered removes the rows from ≤ number < to under a prefix. Their keys must never be used again.
func (o *overlay) removeNumbered(prefix key, from, to uint64) {
	if to > from && to-from > maxPointDeletions {
		o.discard(span{from: prefix.number(from), to: prefix.number(to)})
		return
	}
	for n := from; n < to; n++ {
		o.removeUnique(prefix.number(n))
	}
}

// discard adds a span to the garbage list. Its keys must never be used again.
func (o *overlay) discard(s span) {
	o.active.forgetSpan(s)
	if o.complete {
		return
	}
	if adjacent := o.active.forget(garbageTable + s.from); adjacent != nil {
		s.from = key(adjacent)
	}
	o.put(garbageTable+s.to, []byte(s.from))
}

// freeze moves the active rows to the frozen layer, and returns that.
func (o *overlay) freeze() *layer {
	all := o.active
	if o.frozen != nil {
		all = &layer{rows: copyRows(o.frozen.rows), bytes: o.frozen.bytes}
		o.active.rows.Scan(func(k key, value []byte) bool {
			all.set(k, value)
			if k.table() == garbageTable {
				all.forgetSpan(garbageSpan(k, value))
			}
			return true
		})
	}
	o.active, o.frozen = newLayer(), all
	return all
}

// get returns the newest change of a row. Its value is nil for a deletion.
func (o *overlay) get(k key) (value []byte, found bool) {
	if value, found = o.active.rows.Get(k); !found && o.frozen != nil {
		return o.frozen.rows.Get(k)
	}
	return value, found
}

// over returns the current rows on top of a source. Later changes of the overlay do not affect the result.
func (o *overlay) over(below source) source {
	if o.frozen != nil {
		below = stacked{copyRows(o.frozen.rows), below}
	}
	if o.active.rows.Len() > 0 {
		below = stacked{copyRows(o.active.rows), below}
	}
	return below
}

func (o *overlay) size() int {
	if o.frozen == nil {
		return o.active.bytes
	}
	return o.active.bytes + o.frozen.bytes
}
