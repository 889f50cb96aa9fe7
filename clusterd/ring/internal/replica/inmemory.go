package replica

import (
	"iter"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// rows holds the entries of a range in the order of their positions. Callers stay within the range.
// Only a task may read, and it must check Machine.mustLoad before it acts on what it has read.
type rows interface {
	get(pos string) *ringpb.Entry
	// find yields the entries that match a query. Nothing may be put in the meantime.
	find(q query) iter.Seq2[string, *ringpb.Entry]
	// put replaces an entry, or removes it if e is nil, as a part of the given batch.
	put(pos string, e *ringpb.Entry, batch uint64)
}

type row struct {
	pos   string
	entry *ringpb.Entry
}

// memoryRows is rows in memory.
type memoryRows struct {
	tree btree.Map[string, *ringpb.Entry]
}

func (s *memoryRows) get(pos string) *ringpb.Entry {
	e, _ := s.tree.Get(pos)
	return e
}

func (s *memoryRows) find(q query) iter.Seq2[string, *ringpb.Entry] { return q.selectFrom(s.between) }

func (s *memoryRows) put(pos string, e *ringpb.Entry, _ uint64) { s.set(pos, e) }

// set puts an entry in its place; nil means that there is none.
func (s *memoryRows) set(pos string, e *ringpb.Entry) {
	if e == nil {
		s.tree.Delete(pos)
	} else {
		s.tree.Set(pos, e)
	}
}

// between yields what is in the positions from one up to another, or the last one first. Nothing may
// be set meanwhile.
func (s *memoryRows) between(from, to string, back bool) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		if back {
			s.tree.Descend(to, func(pos string, e *ringpb.Entry) bool {
				return pos == to || pos >= from && yield(pos, e)
			})
			return
		}
		s.tree.Ascend(from, func(pos string, e *ringpb.Entry) bool { return pos < to && yield(pos, e) })
	}
}
