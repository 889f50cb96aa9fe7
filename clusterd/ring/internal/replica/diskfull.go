package replica

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store that cannot write answers nothing, not even deletions, and the disks of a ring fill up
// together. So each store keeps a reserve. protocol.md says who may use which part of it.

// The reserve is an eighth of the space that the store can have, and at most maxReserve.
const (
	reservePart = 8
	maxReserve  = 1 << 30
)

// writeAmplification is how many times its size an entry is assumed to take until the next
// measurement: a copy-on-write tree rewrites the entry's neighbours too.
const writeAmplification = 4

// space is what is known of the room on this store's disk.
type space struct {
	free    int64 // as last measured, less an estimate of what was written since
	reserve int64 // 0 = the store has no limit
	full    bool  // only the reserve is left
	cursor  int   // the range whose pull was resumed last

	noRoomUntil time.Time // see ReportNoRoom
}

// SetSpace reports the used and free bytes of the disk, with all records stored.
func (m *Machine) SetSpace(now time.Time, used, free int64) {
	m.now = now
	s, wasFull := &m.space, m.space.full
	s.free, s.reserve = free, min(used/reservePart+free/reservePart, maxReserve)
	if now.Before(s.noRoomUntil) {
		s.free = min(free, s.reserve/4)
	}
	s.full = s.free < s.reserve || wasFull && s.free < s.reserve+s.reserve/4
	if s.full != wasFull && m.ID() != 0 {
		for _, n := range m.view.Members {
			m.sendProgress(n.Store, false)
		}
		m.deliverLocal()
	}
}

// noRoomFor is how long a disk that has refused a batch takes no values, whatever it reports.
const noRoomFor = 5 * time.Second

// ReportNoRoom reports that the records of a stall do not fit. It undoes those that add data, which
// nobody was told of, and returns the rest. The caller may store either list: the next Ready writes
// the old entries back.
func (m *Machine) ReportNoRoom(now time.Time, records []Record) (rest []Record) {
	m.now, m.space.noRoomUntil = now, now.Add(noRoomFor)
	newState := map[int]bool{} // it may vouch for the entries, as when a copy is filled
	for _, id := range m.dirty {
		newState[id] = true
	}
	kept := map[string]bool{}
	mustStay := func(rec Record) bool {
		return rec.Entry == nil || rec.swept || newState[rec.Range] || kept[rec.Position]
	}
	addsData := func(rec Record) bool { return grows(rec.old, rec.Entry) }
	for len(records) > 0 { // backward, so states come first
		first := len(records) - 1
		for records[first].continues {
			first--
		}
		unit := records[first:] // a mutation is undone as a whole
		records = records[:first]
		undo := !slices.ContainsFunc(unit, mustStay) && slices.ContainsFunc(unit, addsData)
		for _, rec := range slices.Backward(unit) {
			newState[rec.Range] = newState[rec.Range] || rec.State != nil && !m.cfg.off.undo
			if !undo {
				rest, kept[rec.Position] = append(rest, rec), true
				continue
			}
			r := m.ranges[rec.Range]
			m.set(r, rec.Position, rec.Entry, rec.old)
			m.endPull(r)
			r.filledFrom, r.purgeRound = nil, nil // they may count on the entry
		}
	}
	slices.Reverse(rest)
	return rest
}

// isFull reports whether a store has only its reserve left, as far as this one knows.
func (m *Machine) isFull(store string) bool {
	if store == m.cfg.Self {
		return m.space.full
	}
	return m.peerProgress[store].GetDiskFull()
}

// needsFullCopy reports whether a request cannot reach its level without a copy whose disk is full.
func (m *Machine) needsFullCopy(op *operation) bool {
	if !slices.ContainsFunc(op.r.copies(), m.isFull) {
		return false
	}
	need, have := m.tally(op.Level, op.r, func(c string) bool { return m.isReachable(c) && !m.isFull(c) })
	return have < need
}

// agreedRows replaces each row with what enough copies hold alike, which may be nothing. A read that
// had asked only those copies would return the same, and needs no room for a repair.
func (m *Machine) agreedRows(op *operation, newest []row) (agreed []row, ok bool) {
	for _, at := range newest {
		i := slices.IndexFunc(op.r.copies(), func(holder string) bool {
			need, have := m.tally(op.Level, op.r, func(c string) bool {
				a, b := op.replies[holder], op.replies[c]
				return a != nil && b != nil && sumOf(a.rows[at.pos]) == sumOf(b.rows[at.pos])
			})
			return have >= need
		})
		if i < 0 {
			return nil, false
		}
		if e := op.replies[op.r.copies()[i]].rows[at.pos]; e != nil {
			agreed = append(agreed, row{at.pos, e})
		}
	}
	return agreed, true
}

// addsData reports whether a request writes a value that may be larger than the one that it replaces.
func (op *operation) addsData() bool {
	return op.Write != nil && !op.Write.Deleted && grows(op.Replaces, op.Write)
}

// grows reports whether e takes more room than old, which may be nil.
func grows(old, e *ringpb.Entry) bool {
	return old == nil || old.Deleted && !e.Deleted || ValueBytes(e) > ValueBytes(old)
}

// ValueBytes is the size of an entry's value, or of all its siblings, rows and range tombstones.
func ValueBytes(e *ringpb.Entry) int {
	n := len(e.GetValue())
	for _, row := range e.GetRows() {
		n += len(row.Key) + len(row.Value)
	}
	for _, t := range e.GetTombstones() {
		n += proto.Size(t)
	}
	for _, v := range e.GetSiblings().GetVersions() {
		n += len(v.Value)
	}
	return n
}

// takeSpace reports whether there is room to merge e into a range, and counts that room as used.
func (m *Machine) takeSpace(r *keyRange, e *ringpb.Entry) bool {
	s := &m.space
	if s.reserve == 0 {
		return true
	}
	keep := s.reserve / 2
	switch {
	case e.Deleted:
		keep = s.reserve / 16
	case r.state.FilledPhase < r.epoch() && !slices.Contains(r.state.Copies.Previous, m.cfg.Self):
		keep = s.reserve // a new copy
	}
	cost := writeAmplification * int64(proto.Size(e))
	if s.free < max(keep, 3*cost) { // deleting it may cost as much again, in one piece
		old := r.rows.get(PositionOf(e))
		return !grows(old, join(old, e, r.state.LowWatermark))
	}
	s.free -= cost
	return true
}

// resumePulls lets ranges that did not fit be pulled again: all of them once there is room, else one
// at a time. Such a pull fetches much in vain, but brings the deletions that the copy has missed.
func (m *Machine) resumePulls() {
	if !m.space.full {
		for _, r := range m.ranges {
			r.overflowed, r.pullPaused = false, false
		}
		return
	}
	if m.ranges[m.space.cursor].pull != nil {
		return
	}
	for range m.ranges {
		m.space.cursor = (m.space.cursor + 1) % len(m.ranges)
		if r := m.ranges[m.space.cursor]; r.pullPaused {
			r.pullPaused = false
			return
		}
	}
}
