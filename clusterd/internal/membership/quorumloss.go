package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/seedjoin/member"
)

// A cluster can lose its quorum though no link is cut: of two members the older one
// restarts, or of five any three. Their new processes show that the former ones have
// ended, and remember nothing. If every other voter is heard, nobody is left who could
// go on elsewhere, so those who are left need no quorum: they go on under a new branch,
// as after [Recover], with all that they host. The join machine asks the new processes
// first, each of which agrees to one such branch only: see [Standing.Replaced].

// succession is the state of a recovery in which restarted voters agree to a new branch.
type succession struct {
	replaced []member.Node // the voters whose new processes the join machine is to ask
	view     uint64        // number of the view with which this node went on without them; 0 = it never did
}

// replacedVoters returns, sorted, the voters that new processes have replaced, if the cluster waits
// for them alone. That is so when this node leads and hears all other voters, and together they are
// no quorum. The new voters of an acknowledged view must be no quorum either, not counting replaced
// ones: they may know that it is decided.
func (e *Engine) replacedVoters() []member.Node {
	v := e.views.Decided
	if e.external != nil || v.Shutdown || !e.changesPending() || e.reachability.leader != e.self || !v.Hosts(e.self) {
		return nil
	}
	var list []member.Node
	for i := range v.Members {
		m := &v.Members[i]
		switch {
		case e.views.Removes(m.Node) && m.Status.Hosts() && e.survives(m.Node):
			return nil // that view may be active elsewhere, and what m hosts may run there
		case m.Node == e.self:
		case !m.Votes():
			if e.justHeard(m.Node) && e.peers.Find(m.Node).Decided > v.Number {
				return nil // this node has missed a view, and is about to learn it
			}
		case e.roster().RemovalCause(m.Node) == member.CauseReplaced:
			list = append(list, m.Node)
		case !e.isLiveFollower(m.Node):
			return nil
		}
	}
	if len(list) == 0 || e.cfg.Downing.Quorum(v.Members, func(n member.Node) bool { return !slices.Contains(list, n) }) {
		return nil
	}
	if e.lease.Holds() && e.mayActWithout(list) {
		return nil // the lease is from a voter with one strategy, which would not follow; see downSelfWithoutQuorum
	}
	newcomer := func(n member.Node) bool { return !v.Votes(n) && e.roster().RemovalCause(n) != member.CauseReplaced }
	if downing.MayAct(e.cfg.Downing, e.views.Acked.Members, newcomer) {
		return nil
	}
	return list
}

// mayActWithout reports whether some voters are gone, and the others are a quorum under at least one strategy.
func (e *Engine) mayActWithout(gone []member.Node) bool {
	return len(gone) > 0 && downing.MayAct(e.cfg.Downing, e.views.Decided.Members, func(n member.Node) bool { return !slices.Contains(gone, n) })
}

// justHeard reports whether n was just heard. Where a new process took over the address of one that
// lives, that one goes on sending heartbeats.
func (e *Engine) justHeard(n member.Node) bool { return e.detector.JustHeard(e.peers.Link(n)) }

// isLiveFollower reports whether n is alive right now and knows no later view than this node. A
// voter that died with the others must not be counted.
func (e *Engine) isLiveFollower(n member.Node) bool {
	return e.justHeard(n) && e.reachability.reachable(n) && e.roster().RemovalCause(n) == 0 &&
		e.peers.Find(n).Decided <= e.views.Decided.Number
}

// updateSuccession updates [Standing.Replaced] for the join machine.
func (e *Engine) updateSuccession() {
	if e.removed {
		return
	}
	if list := e.replacedVoters(); !slices.Equal(list, e.succession.replaced) {
		e.succession.replaced = list
		e.stale.mark(staleSnapshot)
	}
}

// completeSuccession goes on without the voters that were replaced: their processes have agreed.
func (e *Engine) completeSuccession(s RecoverWithout) error {
	gone := e.replacedVoters()
	if len(gone) == 0 || !slices.Equal(gone, s.Replaced) || slices.ContainsFunc(gone, e.justHeard) {
		return ErrHasQuorum
	}
	if e.views.Acked != e.views.Decided {
		gone = nil // that view may be active elsewhere, so the leases of its new members are waited for
	}
	e.newBranch(gone)
	e.succession.replaced, e.succession.view = nil, e.views.Decided.Number
	return nil
}
