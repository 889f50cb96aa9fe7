package replica

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Tombstones go when nobody can bring the old value back. The first copy of a range names
// a time that lies Keep behind. Each copy takes no new write up to it from then on, and
// answers with the sum of what it has up to it. If all copies had the same, tombstones up
// to then go: whatever is as old and not held was deleted, and is refused.

// purgeCycle is a time of the cluster's clock, and when it was that.
type purgeCycle struct {
	time   int64
	at     time.Time
	before int64       // the time of the mark before this one; 0 = there was none
	todo   []*keyRange // for which no agreement on that was begun yet
}

// closing is an agreement under way.
type closing struct {
	time int64
	now  int64 // by the wall clock that is most behind: what has expired by one alone stays
	sums map[string]uint64
}

// closeRows is how many entries the ranges have whose agreements begin in one round, and one
// range more. Each copy reads all of them.
const closeRows = 4096

// beginPurges begins agreements once in Keep, a few in each round, for ranges that this store is
// the first copy of. One that lacks an answer keeps its time: a copy may need longer than Keep to read,
// and would begin anew for another time.
func (m *Machine) beginPurges() {
	if len(m.purges.todo) == 0 && (m.now.Sub(m.purges.at) >= m.cfg.Keep || m.purges.at.IsZero()) {
		m.purges = purgeCycle{m.stamp(), m.now, m.purges.time, m.ranges}
	}
	for rows := 0; rows < closeRows && len(m.purges.todo) > 0; m.purges.todo = m.purges.todo[1:] {
		r := m.purges.todo[0]
		if m.purges.before == 0 || r.tombstones == 0 || !m.serves(r) || r.copies()[0] != m.cfg.Self {
			continue
		}
		rows += r.n
		upTo := m.purges.before
		if r.closing != nil {
			upTo = r.closing.time
		}
		r.closing = &closing{time: upTo, now: m.wall(), sums: map[string]uint64{}}
		for _, c := range r.copies() {
			m.send(c, r, &ringpb.Packet_Close{Close: &ringpb.Close{Time: upTo}})
		}
	}
}

func (m *Machine) close(r *keyRange, p *ringpb.Packet, c *ringpb.Close) {
	if !m.serves(r) || c.Time <= 0 {
		return
	}
	m.observe(c.Time)
	if c.Time > r.state.Closed {
		m.change(r, func(s *ringpb.State) { s.Closed = c.Time })
	}
	if at := r.pass; at == nil || at.goal == toAnswer && at.upTo != c.Time {
		m.beginPass(r, &pass{goal: toAnswer, upTo: c.Time, asked: p})
	} else if at.goal == toAnswer && at.next == LastPlace {
		m.endPass(r, at) // it answers again
	}
}

func (m *Machine) closed(r *keyRange, p *ringpb.Packet, c *ringpb.Closed) {
	a := r.closing
	if a == nil || a.time != c.Time || !slices.Contains(r.copies(), p.From) {
		return
	}
	a.sums[p.From], a.now = c.Sum, min(a.now, c.Now)
	if len(a.sums) < len(r.copies()) && !m.cfg.off.allAlike {
		return
	}
	r.closing = nil
	for _, sum := range a.sums { // order: all have to be the same
		if sum != c.Sum {
			return
		}
	}
	for _, to := range r.copies() {
		m.send(to, r, &ringpb.Packet_Floor{Floor: &ringpb.Floor{Time: c.Time, Sum: c.Sum, Now: a.now}})
	}
}

// raiseWatermark drops the tombstones that all copies have, unless this one has taken
// something in since it was asked. The low watermark rises before the first one goes: from then on it
// is what keeps their values out.
func (m *Machine) raiseWatermark(r *keyRange, f *ringpb.Floor) {
	if !m.serves(r) || f.Time <= r.state.Floor {
		return
	}
	if p := r.pass; !r.reads(toAnswer) || p.next != LastPlace || p.upTo != f.Time || p.seen.sum != f.Sum {
		return
	}
	m.change(r, func(s *ringpb.State) { s.Floor = f.Time })
	m.beginPass(r, &pass{goal: toDrop, upTo: f.Time, now: f.Now})
}
