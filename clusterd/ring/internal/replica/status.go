package replica

import "slices"

// Status counts the ranges and entries of one store.
type Status struct {
	Stores   int // stores of this ring in the view
	Copies   int // ranges assigned to this store
	Filling  int // of these, the ones not filled yet
	Leaving  int // ranges that it still hands off
	NoQuorum int // ranges of the whole ring without a majority of replicas in the view
	Entries  int // tombstones included
	Missing  int // unassigned or unfilled replicas; exactly one store reports each
	DiskFull bool

	Draining bool // see Machine.DrainUntil
}

// Status computes the counts by visiting all ranges.
func (m *Machine) Status() Status {
	s := Status{Stores: len(m.view.Members), DiskFull: m.diskFull, Draining: m.draining()}
	want := 0 // replicas, as far as there are stores for them
	for _, store := range m.view.Members {
		if !store.HandsOff {
			want = min(want+1, m.cfg.Copies)
		}
	}
	for _, r := range m.ranges {
		s.Entries += r.n
		there := m.presentCopies(r)
		s.Missing += m.missingCopies(r, there, want)
		if 2*len(there) <= len(r.copies()) {
			s.NoQuorum++
		}
		switch {
		case m.needsHandOff(r):
			s.Leaving++
		case !m.isCopy(r):
		case m.needsFill(r):
			s.Filling++
			fallthrough
		default:
			s.Copies++
		}
	}
	return s
}

// presentCopies returns the replicas of a range whose stores are members. The caller does not change them.
func (m *Machine) presentCopies(r *keyRange) []string {
	if !slices.ContainsFunc(r.copies(), m.isAway) {
		return r.copies()
	}
	return slices.DeleteFunc(slices.Clone(r.copies()), m.isAway)
}

// missingCopies counts the missing or unfilled replicas of a range, so that only one store reports
// each. The first present replica reports unassigned ones, and the leader reports unfilled ones.
func (m *Machine) missingCopies(r *keyRange, there []string, want int) (n int) {
	if len(there) > 0 && there[0] == m.cfg.Self {
		n = max(want-len(there), 0)
	}
	if m.view.leader() == m.cfg.Self && slices.ContainsFunc(there, func(c string) bool {
		t := m.lead.progress[c]
		return t != nil && (t.Phases[r.id] != r.epoch() || t.States[r.id] < isFilled)
	}) {
		n++ // a range changes one replica at a time
	}
	return n
}
