package replicated

import (
	"cmp"
	"encoding/binary"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// Counter is an integer to which all nodes can add concurrently. Each node process adds to its own
// partial sum, of about 150 bytes. The oldest node that uses the counter merges the partial sums of
// former processes once it has run for three times the retention: see the package documentation.
//
// A node that is partitioned for more than twice the retention may lose the additions it made during
// that time, and logs the loss.
type Counter struct{ table string }

// NewCounter returns the counter with the given name.
func NewCounter(name string) Counter { return Counter{counterPrefix + name} }

const counterPrefix = "counter/"

// At binds the counter to a node.
func (c Counter) At(n *clusterd.Node) CounterAt {
	return CounterAt{table: c.table, tables: tables.Of(n)}.withSum(false)
}

// CounterAt is one node's replica of a [Counter].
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
	a.sum, _ = tables.LookupView[*sum](a.tables, a.table)
	if a.sum != nil {
		return a
	}
	counted := false
	a.tables.Read(func(m *gossipstore.Machine) { m.All(a.table, func(*gossipstore.Entry) { counted = true }) })
	if counted || adds {
		a.sum = tables.SharedView(a.tables, a.table, func() (*sum, *tables.Watcher) { return newSum(a.table) })
	}
	return a
}

// Add adds n, which may be negative. It replicates and fails as [MapAt.Set] does.
func (a CounterAt) Add(n int64) error {
	a.withSum(true) // the sum must hear if the part is lost in a long cut
	// Each run of a node has a part of its own, which nobody else writes.
	return a.tables.Update(func(m *gossipstore.Machine) []gossipstore.Write {
		key := partKey(m.Self())
		if old, ok := m.Get(a.table, key); ok {
			n += decodePart(old).n
		}
		return []gossipstore.Write{{Table: a.table, Key: key, Value: part{n: n}.encode()}}
	})
}

// Value returns the sum that this node knows.
func (a CounterAt) Value() (total int64) {
	if s := a.withSum(false).sum; s != nil {
		a.tables.Read(func(*gossipstore.Machine) { total = s.total })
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

func decodePart(e *gossipstore.Entry) (p part) {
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
		n, size = binary.Varint(b)
		if size <= 0 {
			break
		}
		b = b[size:]
		var time int64
		time, size = binary.Varint(b)
		if size <= 0 {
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
	return s, &tables.Watcher{Changed: s.handleChange, Lost: s.handleLost, Compact: s.takeOver, Garbage: s.garbage}
}

// handleLost restores a part that this node discarded after a long partition. It writes the whole
// number under the same key, since members may hold any earlier value. Parts that this node had taken
// over still count on the other members.
func (s *sum) handleLost(m *gossipstore.Machine, l gossipstore.WriteLost) []gossipstore.Write {
	e, steps := l.Entry, takeOverSteps
	if e.Key == listKey(uidOf(e.Key)) {
		return nil
	}
	if e.Stamp.Node != uidOf(e.Key) { // it was brought back before, perhaps when the first step was made
		steps--
	}
	row, held := m.Get(s.table, e.Key)
	switch _, listed := s.takenOver[e.Key]; {
	case held && row.Stamp.Compare(e.Stamp) > 0: // a store had missed the last changes
		return nil
	case listed:
		return s.writeRemainder(m, e)
	case !held && l.Steps >= steps: // they may have added it to another part
		return nil
	}
	return []gossipstore.Write{{Table: s.table, Key: e.Key, Value: e.Value}}
}

// writeRemainder returns a write for what a part has gained since it was taken over. The remainder
// has its own key, so it counts once, whoever writes it and however often. An older row comes from a
// stale store and is ignored.
func (s *sum) writeRemainder(m *gossipstore.Machine, e *gossipstore.Entry) []gossipstore.Write {
	listed := s.takenOver[e.Key]
	n, key := decodePart(e).n-listed.n, e.Key+"-"
	if row, _ := m.Get(s.table, key); n == 0 || row != nil || e.Stamp.Time <= listed.time {
		return nil
	}
	return []gossipstore.Write{{Table: s.table, Key: key, Value: part{n: n}.encode()}}
}

func (s *sum) handleChange(old, new *gossipstore.Entry) {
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
