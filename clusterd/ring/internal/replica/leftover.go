package replica

import (
	"cmp"
	"math"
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

// leftTaken begins to delete what is left once all copies have it. They are filled then, so
// nobody needs it for that either. The floor goes first: it would keep these entries out
// if the store is given the range again.
func (m *Machine) leftTaken(r *keyRange, p *ringpb.Packet, t *ringpb.Taken) {
	if t.Sum != r.sum || !m.owes(r) || r.reads(toRecount) {
		return // it began before the last write was kept here, or before damage was counted
	}
	if r.taken == nil {
		r.taken = map[string]bool{}
	}
	r.taken[p.From] = true
	if slices.ContainsFunc(r.copies(), func(c string) bool { return !r.taken[c] }) {
		return
	}
	m.change(r, func(s *ringpb.State) { s.Closed, s.Floor = 0, 0 })
	m.beginPass(r, &pass{goal: toClear, upTo: math.MaxInt64})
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
	return m.informed()
}

// Spare reports whether this store, which keeps what it has, may be away: no other copy of its ranges
// is being made or could be. Else it may take along what most copies have acknowledged. Of stores
// that stop together, each counts those before it as gone.
func (m *Machine) Spare() bool {
	return m.informed() && !slices.ContainsFunc(m.ranges, m.needed)
}

// needed reports whether a range cannot do without this store yet. A former copy is needed to fill the next ones.
func (m *Machine) needed(r *keyRange) bool {
	holds := slices.Contains(r.copies(), m.cfg.Self)
	if !holds && !m.owes(r) || !m.decides(r) {
		return false
	}
	replaces := holds && m.freeFor(r) != ""
	if replaces && len(r.copies()) < m.cfg.Copies {
		return true
	}
	return slices.ContainsFunc(r.copies(), func(c string) bool {
		switch t := m.heard[c]; {
		case c == m.cfg.Self:
			return false
		case m.isAway(c) || holds && m.goesFirst(c):
			return replaces
		default:
			return t == nil || t.Phases[r.id] != r.phase() || t.States[r.id] != isFilled
		}
	})
}

// decides reports whether enough copies of a range are there to decide who the next ones are.
func (m *Machine) decides(r *keyRange) bool {
	_, need := m.quorum(r.copies())
	return len(m.present(r)) >= need
}

// informed reports whether this store knows all ranges that count on it, or may come to. Their copies have
// to say, after they have learned that its node stops, that they know no later phase and no proposal with
// this store. From then on they accept only from leaders who know that, too.
func (m *Machine) informed() bool {
	for i, r := range m.ranges {
		if m.decides(r) && slices.ContainsFunc(m.present(r), func(c string) bool {
			if c == m.cfg.Self {
				return slices.Contains(r.state.Proposal.GetStores(), c)
			}
			t := m.heard[c]
			return t == nil || t.View < m.stopping || t.Phases[i] > r.phase() || t.Phases[i] == r.phase() && t.Proposals[i] == namesReceiver
		}) {
			return false
		}
	}
	return true
}

// goesFirst reports whether the node of another store that keeps what it has stops before this one. Each
// tells in which view it learned that it stops, so all find one order, whichever views they have skipped.
// One that has yet to tell may be the first.
func (m *Machine) goesFirst(store string) bool {
	n := m.members[store]
	return n.Ending && !n.Leaving && cmp.Or(cmp.Compare(m.heard[store].GetEnding(), m.stopping), cmp.Compare(store, m.cfg.Self)) < 0
}
