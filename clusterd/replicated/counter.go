package replicated

import (
	"cmp"
	"encoding/binary"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/spread"
	"github.com/pando-go/pando/clusterd/internal/spread/tables"
)

// Counter is a number that every node adds to, without losing what others add meanwhile.
// A node that was cut off for more than half an hour, or for 20 minutes right after another long cut,
// may lose what it added in that time, and logs that: by then the others have added its part to
// another one. That takes a node which reads or counts, and is the oldest of those for half an
// hour. Until there is one, each run that counts leaves its part.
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
	over map[string]taken // by key: rows that do not count, since this one has their numbers
}

// taken is the number of a row that was taken over, with the time of that row.
type taken struct{ n, time int64 }

func partKey(uid uint64) string { return string(binary.BigEndian.AppendUint64(nil, uid)) }

// listKey is that of the row with what a member has taken over.
func listKey(uid uint64) string { return partKey(uid) + "+" }

// uidOf is the member that a row belongs to.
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
		b = binary.AppendVarint(binary.AppendVarint(b, p.over[key].n), p.over[key].time)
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
		b = b[size:]
		var time int64
		if time, size = binary.Varint(b); size <= 0 {
			break
		}
		if p.over == nil {
			p.over = map[string]taken{}
		}
		p.over[key] = taken{n, time}
	}
	return p
}

// sum is kept by a watcher of the table.
type sum struct {
	table string
	parts map[string]part
	over  map[string]taken // by key: the rows that some part has taken over
	total int64
}

func newSum(table string) (*sum, *tables.Watcher) {
	s := &sum{table: table, parts: map[string]part{}}
	return s, &tables.Watcher{Changed: s.changed, Lost: s.lost, Tidy: s.takeOver}
}

// lost brings back a part that this node gave up after a long cut. It writes the whole number under
// the same key, since any member may have any earlier one. What this node had taken over counts at
// the others as it did before.
func (s *sum) lost(m *spread.Machine, l spread.Lost) []spread.Write {
	e, keeps := l.Entry, takeOverKeeps
	if e.Key == listKey(uidOf(e.Key)) {
		return nil
	}
	if e.Stamp.Node != uidOf(e.Key) { // it was brought back before, perhaps when the first step was made
		keeps--
	}
	row, held := m.Get(s.table, e.Key)
	switch _, listed := s.over[e.Key]; {
	case held && row.Stamp.Compare(e.Stamp) > 0: // a store had missed the last changes
		return nil
	case listed:
		return s.rest(m, e)
	case !held && l.Keeps >= keeps: // they may have added it to another part
		return nil
	}
	return []spread.Write{{Table: s.table, Key: e.Key, Value: e.Value}}
}

// rest writes what a part has beyond the number that it was taken over with. That is a part with a
// key of its own, so it counts once, whoever writes it and however often. An older row is from a
// store that had missed the last changes.
func (s *sum) rest(m *spread.Machine, e *spread.Entry) []spread.Write {
	listed := s.over[e.Key]
	n, key := readPart(e).n-listed.n, e.Key+"-"
	if row, _ := m.Get(s.table, key); n == 0 || row != nil || e.Stamp.Time <= listed.time {
		return nil
	}
	return []spread.Write{{Table: s.table, Key: key, Value: part{n: n}.text()}}
}

func (s *sum) changed(old, new *spread.Entry) {
	key := cmp.Or(new, old).Key
	before, next := s.parts[key], part{}
	if new != nil {
		next = readPart(new)
		s.parts[key] = next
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
	for _, t := range s.over {
		s.total += t.n
	}
}
