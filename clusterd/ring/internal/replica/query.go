package replica

import (
	"iter"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// query selects the entries at the positions [from, to).
type query struct {
	from, to string
	// back selects descending order.
	back bool
	// table restricts an ascending query to one table, unless it is empty.
	table string
	// expect is how much the caller will probably consume. It sizes disk reads, and does not affect
	// the result. It is zero in the lookup of a single position.
	expect amount
}

// amount is a quantity of entries, which is reached when either of its fields is.
type amount struct{ rows, bytes int }

// ofWeight returns an amount that has at least the given weight.
func ofWeight(w int) amount { return amount{w, w << 10} }

func (q query) isLookup() bool { return q.expect == amount{} }

func (q query) matches(pos string) bool {
	return q.from <= pos && pos < q.to && (q.table == "" || InTable(pos, q.table))
}

// selectFrom runs the query on a sorted source. It seeks past the entries of other tables.
func (q query) selectFrom(between func(from, to string, back bool) iter.Seq2[string, *ringpb.Entry]) iter.Seq2[string, *ringpb.Entry] {
	if q.table == "" {
		return between(q.from, q.to, q.back)
	}
	return func(yield func(string, *ringpb.Entry) bool) {
		for at := TableFrom(q.from, q.table); at < q.to; {
			next := q.to
			for pos, e := range between(at, q.to, false) {
				if e.Table != q.table {
					next = TableFrom(pos, q.table)
					break
				}
				if !yield(pos, e) {
					return
				}
			}
			at = next
		}
	}
}
