package replica

import (
	"iter"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// rows are the entries of a range in the order of their places. Callers keep within the range.
type rows interface {
	get(place string) *ringpb.Entry
	set(place string, e *ringpb.Entry) // nil: there is none any more
	between(from, to string, back bool) iter.Seq2[string, *ringpb.Entry]
}

type row struct {
	place string
	entry *ringpb.Entry
}

// memoryRows is rows in memory.
type memoryRows struct {
	tree btree.Map[string, *ringpb.Entry]
}

func (s *memoryRows) get(place string) *ringpb.Entry {
	e, _ := s.tree.Get(place)
	return e
}

// set puts an entry in its place; nil means that there is none.
func (s *memoryRows) set(place string, e *ringpb.Entry) {
	if e == nil {
		s.tree.Delete(place)
	} else {
		s.tree.Set(place, e)
	}
}

// between yields what is in the places from one up to another, or the last one first. Nothing may
// be set meanwhile.
func (s *memoryRows) between(from, to string, back bool) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		if back {
			s.tree.Descend(to, func(place string, e *ringpb.Entry) bool {
				return place == to || place >= from && yield(place, e)
			})
			return
		}
		s.tree.Ascend(from, func(place string, e *ringpb.Entry) bool { return place < to && yield(place, e) })
	}
}
