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
	free      int64 // as last measured, less an estimate of what was written since
	reserve   int64 // 0 = the store has no limit
	unwritten int64 // the part of that estimate that belongs to the open batch
	cursor    int   // the range whose pull was resumed last

	noRoomUntil time.Time // see ReportNoRoom
}

// SetSpace reports the used and free bytes of the disk, measured after the latest write. No write may
// be in flight.
func (m *Machine) SetSpace(now time.Time, used, free int64) {
	m.now = now
	s, wasFull := &m.space, m.diskFull
	s.free, s.reserve = free, min(used/reservePart+free/reservePart, maxReserve)
	if now.Before(s.noRoomUntil) {
		s.free = min(free, s.reserve/4)
	}
	m.diskFull = s.free < s.reserve || wasFull && s.free < s.reserve+s.reserve/4
	s.free -= s.unwritten
	if m.diskFull != wasFull && m.ID() != 0 {
		for _, n := range m.view.Members {
			m.sendProgress(n.Store, false)
		}
		m.deliverLocal()
	}
}

// noRoomFor is how long a disk that has refused a batch takes no values, whatever it reports.
const noRoomFor = 5 * time.Second

// ReportNoRoom reports that the write in flight was abandoned because it does not fit, which starts a
// stall. It undoes the changes that add data, none of which was acknowledged, and returns the other
// records of that batch and of the open one. The caller must store these instead, atomically per range.
// The next batch writes the old entries back, in case the failed write has left its own.
func (m *Machine) ReportNoRoom(now time.Time) (rest []Record) {
	m.now, m.space.noRoomUntil = now, now.Add(noRoomFor)
	m.ReportStall()
	records := slices.Concat(m.batches.inflight, m.sealBatch())
	newState := map[int]bool{} // it may vouch for the entries, as when a replica is filled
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

// takeSpace reports whether there is room to merge e with old, and counts that room as used.
func (m *Machine) takeSpace(r *keyRange, old, e *ringpb.Entry) bool {
	s := &m.space
	if s.reserve == 0 {
		return true
	}
	keep := s.reserve / 2
	switch {
	case e.Deleted:
		keep = s.reserve / 16
	case r.state.FilledPhase < r.epoch() && !slices.Contains(r.state.Copies.Previous, m.cfg.Self):
		keep = s.reserve // a new replica
	}
	cost := writeAmplification * int64(proto.Size(e))
	if s.free < max(keep, 3*cost) { // deleting it may cost as much again, in one piece
		return !grows(old, join(old, e, r.state.LowWatermark))
	}
	s.free, s.unwritten = s.free-cost, s.unwritten+cost
	return true
}

// resumePulls lets ranges that did not fit be pulled again: all of them once there is room, else one
// at a time. Such a pull fetches much in vain, but brings the deletions that the replica has missed.
func (m *Machine) resumePulls() {
	if !m.diskFull {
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
