package replica

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Tombstones go when nobody can bring the old value back. The first replica of a range names
// a time that lies GCGrace behind. Each replica takes no new write up to it from then on, and
// answers with the sum of what it has up to it. If all replicas had the same, tombstones up
// to then go: whatever is as old and not held was deleted, and is refused.

// purgeCycle is one sweep of purge rounds over all ranges. It purges up to the start of the previous
// one.
type purgeCycle struct {
	time   int64
	at     time.Time
	before int64       // the time of the previous cycle; 0 = there was none
	todo   []*keyRange // ranges whose round has not begun
}

// purgeRound collects the replicas' replies to a PreparePurge.
type purgeRound struct {
	time int64
	now  int64 // the slowest wall clock: an entry must have expired on all replicas
	sums map[string]uint64
}

// purgeRows limits the entries of the ranges whose purge begins in one second; the last range may
// exceed it. Each replica reads all of them.
const purgeRows = 4096

// beginPurges starts purge rounds once per GCGrace, a few each second, for the ranges whose first replica
// is this store and has something to purge. An unfinished round keeps its time: a replica may need longer
// than GCGrace to scan, and another time would restart its scan.
func (m *Machine) beginPurges() {
	if len(m.purges.todo) == 0 && (m.now.Sub(m.purges.at) >= m.cfg.GCGrace || m.purges.at.IsZero()) {
		m.purges = purgeCycle{m.stamp(), m.now, m.purges.time, m.ranges}
	}
	for rows := 0; rows < purgeRows && len(m.purges.todo) > 0; m.purges.todo = m.purges.todo[1:] {
		r := m.purges.todo[0]
		if m.purges.before == 0 || r.tombstones == 0 || r.purgeDue > m.wall() || !m.serves(r) || r.copies()[0] != m.cfg.Self {
			continue
		}
		rows += r.n
		upTo := m.purges.before
		if r.purgeRound != nil {
			upTo = r.purgeRound.time
		}
		r.purgeRound = &purgeRound{time: upTo, now: m.wall(), sums: map[string]uint64{}}
		for _, c := range r.copies() {
			m.send(c, r, &ringpb.Packet_PreparePurge{PreparePurge: &ringpb.PreparePurge{Time: upTo}})
		}
	}
}

func (m *Machine) handlePreparePurge(r *keyRange, p *ringpb.Packet, c *ringpb.PreparePurge) {
	if !m.serves(r) || c.Time <= 0 {
		return
	}
	m.observe(c.Time)
	if c.Time > r.state.ClosedUpTo {
		m.updateState(r, func(s *ringpb.State) { s.ClosedUpTo = c.Time })
	}
	if at := r.scan; at == nil || at.purpose == scanChecksum && at.upTo != c.Time {
		m.beginScan(r, &scan{purpose: scanChecksum, upTo: c.Time, request: p})
	} else if at.purpose == scanChecksum && at.next == LastPosition {
		m.finishScan(r, at) // it answers again
	}
}

func (m *Machine) handlePurgeVote(r *keyRange, p *ringpb.Packet, c *ringpb.PurgeVote) {
	a := r.purgeRound
	if a == nil || a.time != c.Time || !slices.Contains(r.copies(), p.From) {
		return
	}
	a.sums[p.From], a.now = c.Sum, min(a.now, c.Now)
	if len(a.sums) < len(r.copies()) && !m.cfg.off.allAlike {
		return
	}
	r.purgeRound = nil
	for _, sum := range a.sums { // order: all have to be the same
		if sum != c.Sum {
			return
		}
	}
	for _, to := range r.copies() {
		m.send(to, r, &ringpb.Packet_Purge{Purge: &ringpb.Purge{Time: c.Time, Sum: c.Sum, Now: a.now}})
	}
}

// handlePurge drops the tombstones that all replicas have, unless this one has taken
// something in since it was asked. The low watermark rises before the first one goes: from then on it
// is what keeps their values out.
func (m *Machine) handlePurge(r *keyRange, f *ringpb.Purge) {
	if !m.serves(r) || f.Time <= r.state.LowWatermark {
		return
	}
	if p := r.scan; !r.isScanning(scanChecksum) || p.next != LastPosition || p.upTo != f.Time || p.scanned.sum != f.Sum {
		return
	}
	m.updateState(r, func(s *ringpb.State) { s.LowWatermark = f.Time })
	m.beginScan(r, &scan{purpose: scanPurge, upTo: f.Time, now: f.Now})
}
