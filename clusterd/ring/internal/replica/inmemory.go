package replica

import (
	"iter"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// rows are the entries of a range in the order of their positions. Callers keep within the range.
type rows interface {
	get(pos string) *ringpb.Entry
	set(pos string, e *ringpb.Entry) // nil: there is none any more
	between(from, to string, back bool) iter.Seq2[string, *ringpb.Entry]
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
