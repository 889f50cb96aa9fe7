package replicated

import (
	"cmp"
	"encoding/binary"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/spread"
	"github.com/pando-go/pando/clusterd/internal/spread/tables"
)

// Counter is a number that every node adds to, without losing what others add meanwhile.
// A node that was cut off for more than half an hour may lose what it added in that time, and
// logs that: by then the others have added its part to another one. That takes a node which
// reads or counts, and is the oldest of those for half an hour. Until there is one, each run that
// counts leaves its part.
type Counter struct{ table string }

// NewCounter returns the counter of a name.
func NewCounter(name string) Counter { return Counter{"counter/" + name} }

// At returns the counter as a node has it.
func (c Counter) At(n *clusterd.Node) CounterAt {
	return CounterAt{table: c.table, tables: tables.Of(n)}.follow(false)
}

// CounterAt is a [Counter] as one node has it.
type CounterAt struct {
	table  string
	tables *tables.Tables
	sum    *sum // nil if nobody had counted
}

// follow returns a with its sum. That stays for good, so a name that is only read gets none.
func (a CounterAt) follow(adds bool) CounterAt {
	if a.sum != nil || a.tables == nil {
		return a
	}
	if a.sum, _ = tables.Existing[*sum](a.tables, a.table); a.sum != nil {
		return a
	}
	counted := false
	a.tables.Read(func(m *spread.Machine) { m.All(a.table, func(*spread.Entry) { counted = true }) })
	if counted || adds {
		a.sum = tables.Shared(a.tables, a.table, func() (*sum, *tables.Watcher) { return newSum(a.table) })
	}
	return a
}

// Add adds a number, which may be negative: here at once, and soon everywhere. Errors as
// those of [MapAt.Set].
func (a CounterAt) Add(n int64) error {
	a.follow(true) // the sum must hear if the part is lost in a long cut
	// Each run of a node has a part of its own, which nobody else writes.
	return a.tables.Update(func(m *spread.Machine) []spread.Write {
		key := partKey(m.Self())
		if old, ok := m.Get(a.table, key); ok {
			n += readPart(old).n
		}
		return []spread.Write{{Table: a.table, Key: key, Value: part{n: n}.text()}}
	})
}

// Value returns the sum that this node knows.
func (a CounterAt) Value() (total int64) {
	if s := a.follow(false).sum; s != nil {
		a.tables.Read(func(*spread.Machine) { total = s.total })
	}
	return total
}

// part is one row of a counter: what a run of a node has counted, or what it has taken
// over from those that are gone.
type part struct {
	n    int64
	over map[string]int64 // by key: rows that no longer count, since this one has their numbers
}

func partKey(uid uint64) string { return string(binary.BigEndian.AppendUint64(nil, uid)) }

// uidOf is who writes a row.
func uidOf(key string) uint64 {
	if len(key) < 8 {
		return 0
	}
	return binary.BigEndian.Uint64([]byte(key[:8]))
}

func (p part) text() string {
	b := binary.AppendVarint(nil, p.n)
	for _, key := range sortedKeys(p.over) {
		b = append(binary.AppendUvarint(b, uint64(len(key))), key...)
		b = binary.AppendVarint(b, p.over[key])
	}
	return string(b)
}

func readPart(e *spread.Entry) (p part) {
	b := []byte(e.Value)
	n, size := binary.Varint(b)
	p.n = n
	for b = b[max(size, 0):]; len(b) > 0; b = b[size:] {
		length, begin := binary.Uvarint(b)
		if begin <= 0 || length > uint64(len(b)-begin) {
			break
		}
		key := string(b[begin : begin+int(length)])
		b = b[begin+int(length):]
		if n, size = binary.Varint(b); size <= 0 {
			break
		}
		if p.over == nil {
			p.over = map[string]int64{}
		}
		p.over[key] = n
	}
	return p
}

// sum is kept by a watcher of the table.
type sum struct {
	table string
	parts map[string]part
	over  map[string]int64 // by key: the rows that some part has taken over
	total int64
	owed  int64  // counted here while this node was cut off for long, and to be added again
	owing string // the key and value of the part that has it, while that is being written
}

func newSum(table string) (*sum, *tables.Watcher) {
	s := &sum{table: table, parts: map[string]part{}}
	return s, &tables.Watcher{Changed: s.changed, Lost: s.lost, Tidy: s.tidy}
}

// lost takes note of a part of this node that was given up after a long cut. As long as
// the others have the part as it was before, what it has counted since is known. What it had
// taken over counts at the others as it did before.
func (s *sum) lost(l spread.Lost) {
	e := l.Entry
	if e.Key != partKey(uidOf(e.Key)) {
		return
	}
	before, known := s.parts[e.Key]
	for _, p := range s.parts { // order: who has taken over the same has the same number
		if n, listed := p.over[e.Key]; listed {
			before.n, known = n, true
		}
	}
	if known || l.Keeps < takeOverKeeps { // else they may have added it to another part
		s.owed += readPart(e).n - before.n
	}
}

// tidy adds what is owed, then makes the table smaller.
func (s *sum) tidy(m *spread.Machine) []spread.Write {
	if s.owed == 0 {
		return s.takeOver(m)
	}
	key := partKey(m.Self())
	own := part{n: s.parts[key].n + s.owed}.text()
	s.owing = key + own
	return []spread.Write{{Table: s.table, Key: key, Value: own}}
}

func (s *sum) changed(old, new *spread.Entry) {
	key := cmp.Or(new, old).Key
	before, next := s.parts[key], part{}
	if new != nil {
		next = readPart(new)
		s.parts[key] = next
		if key+new.Value == s.owing {
			s.owed, s.owing = 0, ""
		}
	} else {
		delete(s.parts, key)
	}
	if before.over != nil || next.over != nil {
		s.count()
	} else if _, gone := s.over[key]; !gone {
		s.total += next.n - before.n
	}
}

// count adds up all parts, each number once.
func (s *sum) count() {
	s.total, s.over = 0, s.listedBesides("")
	for key, p := range s.parts {
		if _, gone := s.over[key]; !gone {
			s.total += p.n
		}
	}
	for _, n := range s.over {
		s.total += n
	}
}
