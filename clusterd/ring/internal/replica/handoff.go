package replica

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store that is no copy of a range any more hands over what it has: it may be the only
// one with a write at One, and the next copies may need it to be filled.

// handsOff reports whether this store has lost a range and still has to hand it over.
func (m *Machine) handsOff(r *keyRange) bool {
	was := r.leaves != nil || slices.Contains(r.state.Copies.Before, m.cfg.Self)
	return was && !m.cfg.off.leftover && r.handed != r.phase() && !m.isCopy(r)
}

// handedOff begins to delete what is left once all copies have it. They are filled then, so
// nobody needs it for that either. The low watermark goes first: it would keep these entries out
// if the store is given the range again.
func (m *Machine) handedOff(r *keyRange, p *ringpb.Packet, t *ringpb.Taken) {
	if t.Sum != r.sum || !m.handsOff(r) || r.reads(toRecount) {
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

// Awaited yields the stores for which this one waits before its node may stop, once for each range. The leader
// stands for copies that have yet to be replaced. With handsOver this store is about to lose what it has.
func (m *Machine) Awaited(handsOver bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		switch {
		case !handsOver:
		case m.identity == nil || m.view.leader() == "":
			return // nobody is left who could take over
		case !m.identity.Open:
			yield(m.view.leader()) // it may be among the first copies
			return
		}
		for _, r := range m.ranges {
			for _, c := range r.copies() {
				waits := handsOver && m.untaken(r, c) || (m.untold(r, c) || !handsOver && m.needed(r, c)) && m.decides(r)
				if waits && (c == m.cfg.Self || m.isAway(c)) {
					c = m.view.leader()
				}
				if waits && !yield(c) {
					return
				}
			}
		}
	}
}

// Spare reports whether this store waits for nobody before its node stops.
func (m *Machine) Spare(handsOver bool) bool {
	for range m.Awaited(handsOver) {
		return false
	}
	return true
}

// untaken reports whether a copy of a range is this store, or a member that has yet to take over what this one had.
func (m *Machine) untaken(r *keyRange, c string) bool {
	return c == m.cfg.Self || m.handsOff(r) && !r.taken[c] && !m.isAway(c)
}

// needed reports whether a copy of a range is being made or could be, so that the range cannot do without this
// store, which keeps what it has. Else it may take along what most copies have acknowledged. A former copy is
// needed to fill the next ones. Of stores that stop together, each counts those before it as gone.
func (m *Machine) needed(r *keyRange, c string) bool {
	holds := m.isCopy(r)
	switch t := m.heard[c]; {
	case !holds && !m.handsOff(r):
		return false
	case c == m.cfg.Self:
		return len(r.copies()) < m.cfg.Copies && m.freeFor(r) != ""
	case m.isAway(c) || holds && m.goesFirst(c):
		return holds && m.freeFor(r) != ""
	default:
		return t == nil || t.Phases[r.id] != r.phase() || t.States[r.id] != isFilled
	}
}

// decides reports whether enough copies of a range are there to decide who the next ones are.
func (m *Machine) decides(r *keyRange) bool {
	_, need := m.quorum(r.copies())
	return len(m.present(r)) >= need
}

// untold reports whether a copy may know that its range counts on this store, or may come to. Each member has
// to say, after it has learned that this node stops, that it knows no later phase and no proposal with
// this store. From then on it accepts only from leaders who know that, too.
func (m *Machine) untold(r *keyRange, c string) bool {
	switch t := m.heard[c]; {
	case m.isAway(c):
		return false
	case c == m.cfg.Self:
		return slices.Contains(r.state.Proposal.GetStores(), c)
	default:
		return t == nil || t.View < m.stopping || t.Phases[r.id] > r.phase() || t.Phases[r.id] == r.phase() && t.Proposals[r.id] == namesReceiver
	}
}

// goesFirst reports whether the node of another store that keeps what it has stops before this one. Each
// tells in which view it learned that it stops, so all find one order, whichever views they have skipped.
// One that has yet to tell may be the first.
func (m *Machine) goesFirst(store string) bool {
	n := m.members[store]
	return n.Ending && !n.Leaving && cmp.Or(cmp.Compare(m.heard[store].GetEnding(), m.stopping), cmp.Compare(store, m.cfg.Self)) < 0
}
