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
	return CounterAt{table: c.table, tables: tables.Of(n)}.withSum(false)
}

// CounterAt is a [Counter] as one node has it.
type CounterAt struct {
	table  string
	tables *tables.Tables
	sum    *sum // nil if nobody had counted
}

// withSum returns a with its sum attached. A sum is never freed, so an empty counter that is only
// read gets none.
func (a CounterAt) withSum(adds bool) CounterAt {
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
	a.withSum(true) // the sum must hear if the part is lost in a long cut
	// Each run of a node has a part of its own, which nobody else writes.
	return a.tables.Update(func(m *spread.Machine) []spread.Write {
		key := partKey(m.Self())
		if old, ok := m.Get(a.table, key); ok {
			n += decodePart(old).n
		}
		return []spread.Write{{Table: a.table, Key: key, Value: part{n: n}.encode()}}
	})
}

// Value returns the sum that this node knows.
func (a CounterAt) Value() (total int64) {
	if s := a.withSum(false).sum; s != nil {
		a.tables.Read(func(*spread.Machine) { total = s.total })
	}
	return total
}

// part is one row of a counter: what a run of a node has counted, or what it has taken
// over from those that are gone.
type part struct {
	n         int64
	takenOver map[string]takenPart // by key: rows that do not count, since this one has their numbers
}

// takenPart is the number of a row that was taken over, with the time of that row.
type takenPart struct{ n, time int64 }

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

func (p part) encode() string {
	b := binary.AppendVarint(nil, p.n)
	for _, key := range sortedKeys(p.takenOver) {
		b = append(binary.AppendUvarint(b, uint64(len(key))), key...)
		b = binary.AppendVarint(binary.AppendVarint(b, p.takenOver[key].n), p.takenOver[key].time)
	}
	return string(b)
}

func decodePart(e *spread.Entry) (p part) {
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
		if p.takenOver == nil {
			p.takenOver = map[string]takenPart{}
		}
		p.takenOver[key] = takenPart{n, time}
	}
	return p
}

// sum is kept by a watcher of the table.
type sum struct {
	table     string
	parts     map[string]part
	takenOver map[string]takenPart // by key: the rows that some part has taken over
	total     int64
}

func newSum(table string) (*sum, *tables.Watcher) {
	s := &sum{table: table, parts: map[string]part{}}
	return s, &tables.Watcher{Changed: s.handleChange, Lost: s.handleLost, Tidy: s.takeOver}
}

// handleLost restores a part that this node discarded after a long partition. It writes the whole
// number under the same key, since members may hold any earlier value. Parts that this node had taken
// over still count on the other members.
func (s *sum) handleLost(m *spread.Machine, l spread.Lost) []spread.Write {
	e, keeps := l.Entry, takeOverKeeps
	if e.Key == listKey(uidOf(e.Key)) {
		return nil
	}
	if e.Stamp.Node != uidOf(e.Key) { // it was brought back before, perhaps when the first step was made
		keeps--
	}
	row, held := m.Get(s.table, e.Key)
	switch _, listed := s.takenOver[e.Key]; {
	case held && row.Stamp.Compare(e.Stamp) > 0: // a store had missed the last changes
		return nil
	case listed:
		return s.writeRemainder(m, e)
	case !held && l.Keeps >= keeps: // they may have added it to another part
		return nil
	}
	return []spread.Write{{Table: s.table, Key: e.Key, Value: e.Value}}
}

// writeRemainder returns a write for what a part has gained since it was taken over. The remainder
// has its own key, so it counts once, whoever writes it and however often. An older row comes from a
// stale store and is ignored.
func (s *sum) writeRemainder(m *spread.Machine, e *spread.Entry) []spread.Write {
	listed := s.takenOver[e.Key]
	n, key := decodePart(e).n-listed.n, e.Key+"-"
	if row, _ := m.Get(s.table, key); n == 0 || row != nil || e.Stamp.Time <= listed.time {
		return nil
	}
	return []spread.Write{{Table: s.table, Key: key, Value: part{n: n}.encode()}}
}

func (s *sum) handleChange(old, new *spread.Entry) {
	key := cmp.Or(new, old).Key
	before, next := s.parts[key], part{}
	if new != nil {
		next = decodePart(new)
		s.parts[key] = next
	} else {
		delete(s.parts, key)
	}
	if before.takenOver != nil || next.takenOver != nil {
		s.recount()
	} else if _, gone := s.takenOver[key]; !gone {
		s.total += next.n - before.n
	}
}

// recount adds up all parts, each number once.
func (s *sum) recount() {
	s.total, s.takenOver = 0, s.listedBesides("")
	for key, p := range s.parts {
		if _, gone := s.takenOver[key]; !gone {
			s.total += p.n
		}
	}
	for _, t := range s.takenOver {
		s.total += t.n
	}
}
