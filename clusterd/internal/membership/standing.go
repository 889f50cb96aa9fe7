package membership

import (
	"iter"
	"slices"

	"github.com/pando-go/pando/seedjoin/member"
)

// Standing returns what the join machine needs to know.
func (e *Engine) Standing() Standing {
	e.refreshSnapshot()
	return e.published.standing
}

func nonMemberStanding() Standing {
	return Standing{Members: member.Nodes(nil), Voters: member.Nodes(nil)}
}

func (e *Engine) computeStanding() Standing {
	return Standing{
		Identity:      e.id,
		View:          e.views.Decided.Number,
		Lease:         e.lease.Holds(),
		Leaving:       e.ownRecord().Own.Leaving || e.views.Decided.Shutdown,
		Steward:       slices.Contains(e.reachability.monitors, e.self),
		OtherSteward:  e.otherMonitor(),
		Change:        e.peers.Changes(),
		Members:       addressesInUse{e},
		Voters:        voters{e},
		Finalized:     e.views.Decided.Finalized(),
		Protocol:      e.views.Decided.Protocol(),
		Replaced:      e.succession.replaced,
		PartialQuorum: e.mayActWithout(e.succession.replaced),
	}
}

// otherMonitor returns the lowest monitor node that is not this node; zero = none.
func (e *Engine) otherMonitor() member.Node {
	for _, n := range e.reachability.monitors {
		if n != e.self {
			return n
		}
	}
	return member.Node{}
}

// addressesInUse is a [member.NodeList] of all nodes from Joining to Down. It reads the engine's
// current state.
type addressesInUse struct{ e *Engine }

// Len implements [member.NodeList].
func (u addressesInUse) Len() int { return u.e.peers.Len() + 1 }

// Find implements [member.NodeList].
func (u addressesInUse) Find(address string) (member.Node, bool) {
	if m := u.e.views.Decided.At(address); m != nil {
		return m.Node, true
	}
	if r := u.e.table.Record(address); r != nil && r.Live() {
		return r.Node, true
	}
	return member.Node{}, false
}

// All implements [member.NodeList].
func (u addressesInUse) All() iter.Seq[member.Node] {
	return func(yield func(member.Node) bool) {
		for m, r := range u.e.roster().ByAddress() {
			if m != nil && !yield(m.Node) || m == nil && r.Live() && !yield(r.Node) {
				return
			}
		}
	}
}

// voters is a [member.NodeList] of the voters of the newest decided view.
type voters struct{ e *Engine }

// Len implements [member.NodeList].
func (v voters) Len() int { return v.e.views.Decided.Voters() }

// Find implements [member.NodeList].
func (v voters) Find(address string) (member.Node, bool) {
	if m := v.e.views.Decided.At(address); m != nil && m.Votes() {
		return m.Node, true
	}
	return member.Node{}, false
}

// All implements [member.NodeList].
func (v voters) All() iter.Seq[member.Node] {
	return func(yield func(member.Node) bool) {
		members := v.e.views.Decided.Members
		for i := range members {
			if members[i].Votes() && !yield(members[i].Node) {
				return
			}
		}
	}
}
