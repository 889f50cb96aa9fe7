package engine

import (
	"iter"
	"slices"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Standing returns what the join machine needs to know.
func (e *Engine) Standing() Standing {
	e.show()
	return e.shown.standing
}

// nowhere is the standing of who is no member.
func nowhere() Standing { return Standing{Members: member.Nodes(nil), Voters: member.Nodes(nil)} }

func (e *Engine) stand() Standing {
	return Standing{
		Identity:     e.id,
		View:         e.views.Decided.Number,
		Lease:        e.lease.Holds(),
		Leaving:      e.own().Own.Leaving || e.views.Decided.Shutdown,
		Steward:      slices.Contains(e.reachability.monitors, e.self),
		OtherSteward: e.otherMonitor(),
		Change:       e.peers.Changes(),
		Members:      inUse{e},
		Voters:       voters{e},
		Finalized:    e.views.Decided.Finalized(),
		Protocol:     e.views.Decided.Protocol(),
		Replaced:     e.succession.waiting,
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

// inUse is the roll of every address in use, as the engine knows them when it is
// asked: Joining to Down.
type inUse struct{ e *Engine }

// Len implements [member.Roll].
func (u inUse) Len() int { return u.e.peers.Listed() + 1 }

// Find implements [member.Roll].
func (u inUse) Find(address string) (member.Node, bool) {
	if m := u.e.views.Decided.At(address); m != nil {
		return m.Node, true
	}
	if r := u.e.table.Record(address); r != nil && r.Live() {
		return r.Node, true
	}
	return member.Node{}, false
}

// All implements [member.Roll].
func (u inUse) All() iter.Seq[member.Node] {
	return func(yield func(member.Node) bool) {
		for m, r := range u.e.roster().Places() {
			if m != nil && !yield(m.Node) || m == nil && r.Live() && !yield(r.Node) {
				return
			}
		}
	}
}

// voters is the roll of those of the newest decided view.
type voters struct{ e *Engine }

// Len implements [member.Roll].
func (v voters) Len() int { return v.e.views.Decided.Voters() }

// Find implements [member.Roll].
func (v voters) Find(address string) (member.Node, bool) {
	if m := v.e.views.Decided.At(address); m != nil && m.Votes() {
		return m.Node, true
	}
	return member.Node{}, false
}

// All implements [member.Roll].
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
