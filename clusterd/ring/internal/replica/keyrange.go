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
	rangeInfo
	rows rows
	summary
	checks map[int]*check    // by leaf
	scan   *scan             // nil = it is not being read
	sweeps map[string]*sweep // unfinished, by position

	stateBatch  uint64 // the newest batch that changes the state
	changeBatch uint64 // the newest batch that changes the state or an entry

	filledFrom     map[string]bool // the sources pulled in this epoch
	nextFillAt     time.Time       // when to ask the next source for its sums
	peerCursor     int             // which other replica is compared with next
	pull           *pull
	overflowed     bool            // the last pull left out entries for lack of room
	pullPaused     bool            // until resumePulls
	handOffAcks    map[string]bool // the replicas that have taken over what is left here
	handedOffEpoch uint64          // the epoch whose replicas all have what was left here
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

// set puts an entry in the place of an old one, and has that stored. Either may be nil.
func (m *Machine) set(r *keyRange, pos string, old, e *ringpb.Entry) {
	m.assertLoaded()
	r.count(pos, old, -1)
	r.count(pos, e, 1)
	r.changeBatch = m.batches.open
	r.rows.put(pos, e, r.changeBatch)
	m.addRecord(Record{Position: pos, Entry: e, Range: r.id, old: old})
	m.scheduleSweep(r, pos, old, e)
}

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
		r.notePurgeDue(e)
		if r.isScanning(scanPurge) {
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
func (r *keyRange) leafEntries(leaf int, from, to []byte, expect amount) iter.Seq2[string, *ringpb.Entry] {
	end := r.leafStart(leaf + 1)
	if len(to) > 0 {
		end = min(end, string(to))
	}
	return r.rows.find(query{from: max(r.leafStart(leaf), string(from)), to: end, expect: expect})
}

// readForMerge reads everything that merging the entries will read, so that a task can check
// Machine.mustLoad before its first change.
func (r *keyRange) readForMerge(entries ...*ringpb.Entry) {
	hasHeaders := r.headers != 0 || slices.ContainsFunc(entries, func(e *ringpb.Entry) bool { return e.Kind == ringpb.Kind_HEADER })
	lastHeader := ""
	for _, e := range entries {
		pos := PositionOf(e)
		r.rows.get(pos)
		if header, ok := headerPositionOf(pos); ok && hasHeaders && header != lastHeader {
			r.rows.get(header)
			lastHeader = header
		}
	}
}

// merge takes an entry in unless what is held has all of it, and returns what is held then.
func (m *Machine) merge(r *keyRange, e *ringpb.Entry) *ringpb.Entry {
	pos := PositionOf(e)
	return m.mergeAt(r, pos, r.rows.get(pos), e)
}

// mergeAt is merge for a caller that has already read the old entry.
func (m *Machine) mergeAt(r *keyRange, pos string, old, e *ringpb.Entry) *ringpb.Entry {
	m.observe(writeTime(e))
	if writeTime(e) <= r.state.LowWatermark && !r.state.Damaged && !m.cfg.off.floor {
		return old // all replicas had it, or something in its place, which may be a tombstone that went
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

// isCopy reports whether this store is one of the range's replicas, filled or not.
func (m *Machine) isCopy(r *keyRange) bool { return slices.Contains(r.copies(), m.cfg.Self) }

// serves reports whether this store answers requests for the range: it is one of its
// replicas, and has all that was acknowledged in the epochs before.
func (m *Machine) serves(r *keyRange) bool {
	return m.isCopy(r) && (!m.needsFill(r) || m.cfg.off.fill)
}
