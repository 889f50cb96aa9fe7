package replica

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A header or a drop marker deletes many entries with one write. Each replica then sweeps them in
// the background, a page per Tick, which frees their space. Sweeps are not stored: Load schedules
// them again.

// sweep is the remaining work for the header or drop marker at one position.
type sweep struct {
	r       *keyRange
	pos     string
	current span // what the running pass has yet to read
	next    span // what was deleted since that pass began
}

// span is the positions [from, to). The zero value is empty.
type span struct {
	from, to string
	since    int64 // the write time of the oldest deletion in it
}

func (s span) empty() bool { return s == span{} }

func (s span) union(o span) span {
	if s.empty() || o.empty() {
		return cmp.Or(s, o)
	}
	return span{min(s.from, o.from), max(s.to, o.to), min(s.since, o.since)}
}

// DropMarkers returns the entries that drop a table, one for each range. They are purged after
// expires, in nanoseconds since 1970.
func DropMarkers(table string, expires int64) (all []*ringpb.Entry) {
	for prefix := 0; prefix < prefixes; prefix += prefixes / Ranges {
		all = append(all, &ringpb.Entry{Kind: ringpb.Kind_DROP, Table: table, Key: []byte(prefixStart(prefix)), Deleted: true, Expires: expires})
	}
	return all
}

// isDropped reports whether an entry is data of a dropped table.
func (r *keyRange) isDropped(e *ringpb.Entry) bool {
	return e.Kind != ringpb.Kind_DROP && r.dropped[e.Table]
}

// scheduleSweep queues the work, if any, that follows from replacing old with e.
func (m *Machine) scheduleSweep(r *keyRange, pos string, old, e *ringpb.Entry) {
	var deleted span
	switch e.GetKind() {
	case ringpb.Kind_DROP:
		deleted = span{pos + "\x00", r.leafStart(leaves), writeTime(e)}
	case ringpb.Kind_HEADER:
		for _, t := range tombstonesAdded(old, e) {
			from, to := PartitionBounds(e.Table, string(e.Partition), string(t.From), string(t.To))
			deleted = deleted.union(span{from, to, t.WrittenAt})
		}
	}
	if deleted.empty() {
		return
	}
	s := r.sweeps[pos]
	if s == nil {
		if r.sweeps == nil {
			r.sweeps = map[string]*sweep{}
		}
		s = &sweep{r: r, pos: pos}
		r.sweeps[pos], m.waitingSweeps = s, append(m.waitingSweeps, s)
	}
	s.next = s.next.union(deleted)
}

// beginSweeps starts the waiting sweeps. It runs once per round, so that a partition with frequent
// deletions is not read for each of them.
func (m *Machine) beginSweeps() {
	for _, s := range m.waitingSweeps {
		s.current, s.next = s.current.union(s.next), span{}
	}
	m.sweeps, m.waitingSweeps = append(m.sweeps, m.waitingSweeps...), nil
}

// sweepNextPage continues the running sweeps for one page.
func (m *Machine) sweepNextPage() {
	if room := m.cfg.page; len(m.sweeps) > 0 {
		m.startSeries(&m.tasks.sweeping, func() bool {
			room = m.continueSweep(room)
			return room > 0 && len(m.sweeps) > 0
		})
	}
}

// continueSweep advances the first running sweep by about the given weight, and returns the unused weight.
func (m *Machine) continueSweep(room int) int {
	s := m.sweeps[0]
	switch deletion := s.r.rows.get(s.pos); {
	case m.mustLoad():
		return room
	case deletion == nil:
		s.current = span{}
	case m.serves(s.r): // otherwise rows may be stale, and a new stamp would lift them above the low watermark
		room = m.sweepPage(s, deletion, room)
		if !s.current.empty() {
			return room
		}
	}
	m.sweeps = m.sweeps[1:]
	if s.current.empty() && s.next.empty() {
		delete(s.r.sweeps, s.pos)
	} else {
		m.waitingSweeps = append(m.waitingSweeps, s)
	}
	return room - 1
}

// sweepPage sweeps entries of about the given weight, and returns the unused weight.
func (m *Machine) sweepPage(s *sweep, deletion *ringpb.Entry, room int) int {
	page, next, left := s.r.readPage(query{from: s.current.from, to: s.current.to, table: deletion.Table}, room)
	if m.mustLoad() {
		return room
	}
	for _, at := range page {
		if deletion.Kind == ringpb.Kind_DROP {
			m.set(s.r, at.pos, at.entry, nil)
		} else if e := applyHeader(deletion, at.entry); e != at.entry {
			m.set(s.r, at.pos, at.entry, e)
			m.lastRecord().swept = true
		}
	}
	s.current.from = next
	if next == LastPosition {
		s.current = span{}
	}
	return left
}

// sweptUpTo reports whether all deletions written up to a time have been swept. Purging one earlier
// would bring its rows back.
func (r *keyRange) sweptUpTo(time int64) bool {
	for _, s := range r.sweeps { // order: one is enough
		if s.current.union(s.next).since <= time {
			return false
		}
	}
	return true
}
