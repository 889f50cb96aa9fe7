package replica

import "slices"

// Status is how far one store is.
type Status struct {
	Stores   int // members of the ring that are there
	Copies   int // ranges that this store is to have a copy of
	Filling  int // of these, those that it does not have whole yet
	Leaving  int // ranges that it still hands over
	NoQuorum int // ranges, of the whole ring, of which no majority of the copies is there
	Entries  int // tombstones included
	Missing  int // copies that are yet to be made or not whole: all stores together tell of each once
}

// Status looks at all ranges.
func (m *Machine) Status() Status {
	s := Status{Stores: len(m.view.Members), Missing: m.missing()}
	for _, r := range m.ranges {
		s.Entries += r.n
		if 2*len(m.present(r)) <= len(r.copies()) {
			s.NoQuorum++
		}
		switch {
		case m.owes(r):
			s.Leaving++
		case !m.isCopy(r):
		case m.lacks(r):
			s.Filling++
			fallthrough
		default:
			s.Copies++
		}
	}
	return s
}

// present returns the copies of a range whose stores are members.
func (m *Machine) present(r *keyRange) []string {
	return slices.DeleteFunc(slices.Clone(r.copies()), m.isAway)
}

// missing counts copies that nobody can rely on, as far as there are stores for them. Of those that
// are yet to be given to one, the first copy of the range that is there tells; of those that are not
// whole, the leader.
func (m *Machine) missing() (n int) {
	want := 0
	for _, store := range m.view.Members {
		if !store.Leaving {
			want = min(want+1, m.cfg.Copies)
		}
	}
	leads := m.view.leader() == m.cfg.Self
	for i, r := range m.ranges {
		there := m.present(r)
		if len(there) > 0 && there[0] == m.cfg.Self {
			n += max(want-len(there), 0)
		}
		if leads && slices.ContainsFunc(there, func(c string) bool {
			t := m.lead.tables[c]
			return t != nil && (t.Phases[i] != r.phase() || t.States[i] < isFilled)
		}) {
			n++ // a range changes one copy at a time
		}
	}
	return n
}
