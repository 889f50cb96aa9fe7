package replica

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A range may be larger than memory, and requests wait while a store reads. So whatever needs all
// of a range reads one page in each Tick. Nothing of a pass is stored: after a start, Load has counted
// everything, the next agreement finds the tombstones that are left, and a lost range is handed over again.

// pageRows is the weight of a page.
const pageRows = 4096

// weight is how many small entries take as long to read as this one.
func weight(e *ringpb.Entry) int { return 1 + proto.Size(e)>>10 }

// goal is what a pass is for.
type goal int

const (
	toAnswer  goal = iota // a Close
	toDrop                // tombstones up to the low watermark
	toRecount             // what damage has left
	toClear               // what was handed over
)

// pass is the reading of a range, from its first place to its last.
type pass struct {
	goal  goal
	upTo  int64          // newer entries are left out
	now   int64          // toDrop: what has expired by then goes too
	asked *ringpb.Packet // toAnswer
	next  string         // the place where to go on; LastPlace = it is through
	seen  keyRange       // the sums of what is before it, changes since included
}

// counts reports whether a pass sums entries up, instead of deleting some.
func (p *pass) counts() bool { return p.goal == toAnswer || p.goal == toRecount }

// beginPass has a range read, instead of what it was read for. A range that waits keeps its turn;
// else a recount goes first, since its range is not served meanwhile.
func (m *Machine) beginPass(r *keyRange, p *pass) {
	p.next, p.seen = r.leafPlace(0), keyRange{id: r.id, of: r.of}
	r.pass = p
	switch {
	case slices.Contains(m.passes, r):
	case p.goal == toRecount:
		m.passes = slices.Insert(m.passes, 0, r)
	default:
		m.passes = append(m.passes, r)
	}
}

// reads reports whether the range has a pass with a goal.
func (r *keyRange) reads(g goal) bool { return r.pass != nil && r.pass.goal == g }

// readOn reads a page: of the first range that waits, and of further ones if that has too little.
func (m *Machine) readOn() {
	for room := m.cfg.page; room > 0 && len(m.passes) > 0; m.passes = m.passes[1:] {
		r := m.passes[0]
		p, next := r.pass, LastPlace
		if p == nil {
			continue
		}
		var page []row
		for place, e := range r.rows.between(p.next, r.leafPlace(leaves), false) {
			if room <= 0 {
				next = place
				break
			}
			if room -= weight(e); when(e) <= p.upTo {
				page = append(page, row{place, e})
			}
		}
		if m.newlyDamaged(r) {
			return // repairDamage comes first
		}
		for _, at := range page {
			if p.counts() {
				p.seen.count(at.place, at.entry, 1)
			} else if e := at.entry; p.goal == toClear || e.Deleted || e.Expires != 0 && e.Expires <= p.now {
				m.set(r, at.place, e, nil)
			}
		}
		if p.next = next; next != LastPlace {
			return
		}
		m.endPass(r, p)
	}
}

// endPass does what a range was read for.
func (m *Machine) endPass(r *keyRange, p *pass) {
	switch p.goal {
	case toAnswer: // the pass stays: raiseWatermark needs its sum
		m.answer(p.asked, r, &ringpb.Packet_Closed{Closed: &ringpb.Closed{Time: p.upTo, Sum: p.seen.sum, Now: m.wall()}})
	case toDrop:
		r.pass = nil
	case toRecount:
		r.summary, r.checks, r.pass = p.seen.summary, nil, nil
	case toClear:
		r.summary, r.checks, r.pass = summary{}, nil, nil
		r.handed = r.phase()
		m.change(r, func(s *ringpb.State) { s.Damaged = false })
	}
}
