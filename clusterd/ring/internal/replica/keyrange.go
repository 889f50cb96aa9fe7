package replica

import (
	"iter"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

const (
	// Ranges is the number of equal token ranges. All nodes must agree on it, so it never changes. With
	// fewer, a hundred nodes would have unequal shares.
	Ranges = 512
	// leaves is how many parts of a range have a sum of their own.
	leaves = 128
)

// keyRange is one part of the ring, with what this store has of it.
type keyRange struct {
	id         int
	rangeCount int
	state      *ringpb.State // immutable: see Machine.updateState
	rows       rows
	summary
	checks map[int]*check    // by leaf
	scan   *scan             // nil = it is not being read
	sweeps map[string]*sweep // unfinished, by position

	filledFrom     map[string]bool // the sources pulled in this epoch
	nextFillAt     time.Time       // when to ask the next source for its sums
	peerCursor     int             // which other copy is compared with next
	pull           *pull
	overflowed     bool            // the last pull left out entries for lack of room
	pullPaused     bool            // until resumePulls
	handOffAcks    map[string]bool // the copies that have taken over what is left here
	handedOffEpoch uint64          // the epoch whose copies all have what was left here
	purgeRound     *purgeRound
	ballots        map[string]promise // by position
	promisedUpTo   int64              // no conditional write up to this time is taken
}

// summary is the hash tree of a range, with two levels, and its counts.
type summary struct {
	leaves     *[leaves]uint64 // the sums of what is in them; nil = it never had anything
	sum        uint64          // of all leaves
	n          int             // entries
	tombstones int             // those that are tombstones, or will expire
	purgeDue   int64           // by the wall clock: none of these can go earlier; 0 = there was none
	headers    int             // entries that are headers of partitions
	dropped    map[string]bool // the tables with a drop marker
}

// notePurgeDue lowers purgeDue to the time from which an entry can go. Only a purge raises it again.
func (s *summary) notePurgeDue(e *ringpb.Entry) {
	due := purgeTime(e)
	for _, t := range e.Tombstones {
		due = min(due, max(t.KeepUntil, 1))
	}
	if due != 0 && (s.purgeDue == 0 || due < s.purgeDue) {
		s.purgeDue = due
	}
}

// rangeOf returns the range of a position.
func (m *Machine) rangeOf(pos string) *keyRange {
	return m.ranges[prefixOf(pos)/(prefixes/len(m.ranges))]
}

// leafStart returns the first position of a leaf. That of the last one and one more is the
// range's end.
func (r *keyRange) leafStart(leaf int) string {
	return prefixStart(r.id*(prefixes/r.rangeCount) + leaf*(prefixes/r.rangeCount/leaves))
}

func (r *keyRange) epoch() uint64 { return r.state.Copies.Phase }

func (r *keyRange) copies() []string { return r.state.Copies.Stores }

// set puts an entry in the place of an old one, and has that stored. Either may be nil.
func (m *Machine) set(r *keyRange, pos string, old, e *ringpb.Entry) {
	r.count(pos, old, -1)
	r.count(pos, e, 1)
	r.rows.set(pos, e)
	m.out.Records = append(m.out.Records, Record{Position: pos, Entry: e, Range: r.id, old: old})
	m.changedBytes += ValueBytes(old) + ValueBytes(e)
	m.scheduleSweep(r, pos, old, e)
}

// lastRecord returns the record of the latest call of set.
func (m *Machine) lastRecord() *Record { return &m.out.Records[len(m.out.Records)-1] }

// count adds an entry to the sums, or takes it out.
func (r *keyRange) count(pos string, e *ringpb.Entry, sign int) {
	if e == nil {
		return
	}
	if r.leaves == nil {
		r.leaves = new([leaves]uint64)
	}
	sum := mix(hashOf(pos), sumOf(e)) * uint64(sign)
	leaf := prefixOf(pos) % (prefixes / r.rangeCount) / (prefixes / r.rangeCount / leaves)
	if c := r.checks[leaf]; c != nil && pos < string(c.next) {
		c.sum += sum
	}
	if p := r.scan; p != nil && p.counts() && pos < p.next {
		p.scanned.count(pos, writtenUpTo(e, p.upTo), sign)
	}
	r.leaves[leaf] += sum
	r.sum += sum
	r.n += sign
	switch {
	case e.Kind == ringpb.Kind_HEADER:
		r.headers += sign
	case e.Kind != ringpb.Kind_DROP:
	case sign < 0:
		delete(r.dropped, e.Table)
	case r.dropped == nil:
		r.dropped = map[string]bool{e.Table: true}
	default:
		r.dropped[e.Table] = true
	}
	if e.Deleted || e.Expires != 0 {
		r.tombstones += sign
	}
	if sign > 0 {
		if r.notePurgeDue(e); r.isScanning(scanPurge) {
			r.scan.scanned.notePurgeDue(e)
		}
	}
}

// leafSum returns the sum of what is in a leaf.
func (r *keyRange) leafSum(id int) uint64 {
	if r.leaves == nil {
		return 0
	}
	return r.leaves[id]
}

// leafEntries yields what a leaf has from one position up to another. An empty one is no bound.
func (r *keyRange) leafEntries(leaf int, from, to []byte) iter.Seq2[string, *ringpb.Entry] {
	end := r.leafStart(leaf + 1)
	if len(to) > 0 {
		end = min(end, string(to))
	}
	return r.rows.between(max(r.leafStart(leaf), string(from)), end, false)
}

// tableEntries yields the entries of a table in [from, to). It seeks past those of other tables.
func (r *keyRange) tableEntries(table, from, to string) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		for at := TableFrom(from, table); at < to; {
			next := to
			for pos, e := range r.rows.between(at, to, false) {
				if e.Table != table {
					next = TableFrom(pos, table)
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

// merge takes an entry in unless what is held has all of it, and returns what is held then.
func (m *Machine) merge(r *keyRange, e *ringpb.Entry) *ringpb.Entry {
	m.observe(writeTime(e))
	pos := PositionOf(e)
	old := r.rows.get(pos)
	if writeTime(e) <= r.state.LowWatermark && !r.state.Damaged && !m.cfg.off.floor {
		return old // all copies had it, or something in its place, which may be a tombstone that went
	}
	if r.isDropped(e) {
		return old
	}
	both := applyHeader(r.headerAt(pos), join(old, e, r.state.LowWatermark))
	if both != old {
		m.set(r, pos, old, both)
	}
	return both
}

// valid reports whether an entry of another store is one of this range.
func (m *Machine) valid(r *keyRange, e *ringpb.Entry) bool {
	switch e.GetKind() {
	case ringpb.Kind_VALUE, ringpb.Kind_ROW:
		return m.inRange(r, e)
	case ringpb.Kind_HEADER:
		return m.inRange(r, e) && sumOf(e) == sumOf(newHeader(e, e.Tombstones))
	case ringpb.Kind_DROP:
		return m.inRange(r, e) && string(e.Key) == r.leafStart(0)
	}
	return false
}

// inRange reports whether an entry has a stamp and a position in this range.
func (m *Machine) inRange(r *keyRange, e *ringpb.Entry) bool {
	return e != nil && writeTime(e) > 0 && len(e.Key)+len(e.Partition) > 0 && m.rangeOf(PositionOf(e)) == r
}

// isCopy reports whether this store is one of the range's copies, filled or not.
func (m *Machine) isCopy(r *keyRange) bool { return slices.Contains(r.copies(), m.cfg.Self) }

// serves reports whether this store answers requests for the range: it is one of its
// copies, and has all that was acknowledged in the epochs before.
func (m *Machine) serves(r *keyRange) bool {
	return m.isCopy(r) && (!m.needsFill(r) || m.cfg.off.fill)
}
