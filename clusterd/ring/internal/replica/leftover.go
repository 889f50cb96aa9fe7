package replica

import (
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store that is no copy of a range any more hands over what it has: it may be the only
// one with a write at One, and the next copies may need it to be filled.

// owes reports whether this store has lost a range and still has to hand it over.
func (m *Machine) owes(r *keyRange) bool {
	was := r.leaves != nil || slices.Contains(r.state.Copies.Before, m.cfg.Self)
	return was && !m.cfg.off.leftover && r.handed != r.phase() && !slices.Contains(r.copies(), m.cfg.Self)
}

// leftTaken forgets what is left once all copies have it. They are filled then, so
// nobody needs it for that either.
func (m *Machine) leftTaken(r *keyRange, p *ringpb.Packet, t *ringpb.Taken) {
	if t.Sum != r.sum || !m.owes(r) {
		return // it began before the last write was kept here
	}
	if r.taken == nil {
		r.taken = map[string]bool{}
	}
	r.taken[p.From] = true
	if slices.ContainsFunc(r.copies(), func(c string) bool { return !r.taken[c] }) {
		return
	}
	r.handed = r.phase()
	r.rows.clear()
	r.forget()
	m.out.Records = append(m.out.Records, Record{Range: r.id})
	m.change(r, func(s *ringpb.State) { s.Closed, s.Floor, s.Damaged = 0, 0, false })
}

// Idle reports whether this store is free to go: no range counts on it, all who are there
// have taken over what it had, or nobody is left who could.
func (m *Machine) Idle() bool {
	if m.identity == nil || m.view.leader() == "" {
		return true
	}
	if !m.identity.Open {
		return false // it may be among the first copies
	}
	for _, r := range m.ranges {
		if slices.Contains(r.copies(), m.cfg.Self) || m.owes(r) && slices.ContainsFunc(r.copies(), func(c string) bool {
			_, member := m.members[c]
			return member && !r.taken[c]
		}) {
			return false
		}
	}
	return true
}

// Spare reports whether this store, which keeps what it has, may be away: no other copy of its ranges
// is being made or could be. Else it may take along what most copies have acknowledged. Of stores
// that stop together, each counts those before it as gone.
func (m *Machine) Spare() bool {
	before := m.leavers[:max(slices.Index(m.leavers, m.cfg.Self), 0)]
	for i, r := range m.ranges {
		if _, need := m.quorum(r.copies()); !slices.Contains(r.copies(), m.cfg.Self) || len(m.present(r)) < need {
			continue
		}
		free := slices.ContainsFunc(m.view.Members, func(n Member) bool { // for another copy
			return !n.Ending && !slices.Contains(r.copies(), n.Store)
		})
		if free && len(r.copies()) < m.cfg.Copies {
			return false
		}
		for _, c := range r.copies() {
			n, member := m.members[c]
			member = member && (n.Leaving || !slices.Contains(before, c))
			t := m.heard[c]
			switch {
			case c == m.cfg.Self:
			case member && (t == nil || t.Phases[i] != r.phase() || t.States[i] != isFilled), !member && free:
				return false
			}
		}
	}
	return true
}
