package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// A cluster can lose its quorum though no link is cut: of two members the older one
// restarts, or of five any three. Their new processes show that the former ones have
// ended, and remember nothing. If every other voter is heard, nobody is left who could
// go on elsewhere, so those who are left need no quorum: they go on under a new branch,
// as after [Recover], with all that they host. The join machine asks the new processes
// first, each of which agrees to one such branch only: see [Standing.Replaced].

// succession is what became of the voters whose places new processes have taken.
type succession struct {
	waiting []member.Node // for their agreement, as the join machine was told
	view    uint64        // number of the view with which this node went on without them; 0 = it never did
}

// replaced returns the voters whose places new processes have taken, sorted, if the
// cluster waits for them alone: all others are heard by this node, which leads them, and
// are no quorum. Nor may the new voters of an acknowledged view be one, unless they were
// replaced too: they may know that it is decided.
func (e *Engine) replaced() []member.Node {
	v := e.views.Decided
	if e.external != nil || v.Shutdown || !e.busy() || e.reachability.leader != e.self || !v.Hosts(e.self) {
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
			if e.speaks(m.Node) && e.peers.Find(m.Node).Decided > v.Number {
				return nil // this node has missed a view, and is about to learn it
			}
		case e.roster().Wanted(m.Node) == member.CauseReplaced:
			list = append(list, m.Node)
		case !e.follower(m.Node):
			return nil
		}
	}
	if len(list) == 0 || e.cfg.Downing.Quorum(v, func(n member.Node) bool { return !slices.Contains(list, n) }) {
		return nil
	}
	newcomer := func(n member.Node) bool { return !v.Votes(n) && e.roster().Wanted(n) != member.CauseReplaced }
	if downing.MayAct(e.cfg.Downing, e.views.Acked, newcomer) {
		return nil
	}
	return list
}

// speaks reports whether n was just heard. Where a new process took over the address of
// one that lives, that one goes on sending heartbeats.
func (e *Engine) speaks(n member.Node) bool { return e.detector.Speaks(e.peers.Link(n)) }

// follower reports whether n is there at this moment and knows no later view than this
// node: one that died with the others must not be counted on.
func (e *Engine) follower(n member.Node) bool {
	return e.speaks(n) && e.reachability.reachable(n) && e.roster().Wanted(n) == 0 && e.peers.Find(n).Decided <= e.views.Decided.Number
}

// seekSuccession has the join machine told when that has changed.
func (e *Engine) seekSuccession() {
	if e.removed {
		return
	}
	if list := e.replaced(); !slices.Equal(list, e.succession.waiting) {
		e.succession.waiting = list
		e.stale.mark(staleSnapshot)
	}
}

// succeed goes on without the voters that were replaced: their processes have agreed.
func (e *Engine) succeed(s Succeed) error {
	gone := e.replaced()
	if len(gone) == 0 || !slices.Equal(gone, s.Replaced) || slices.ContainsFunc(gone, e.speaks) {
		return ErrHasQuorum
	}
	if e.views.Acked != e.views.Decided {
		gone = nil // that view may be active elsewhere, so the leases of its new members are waited for
	}
	e.newBranch(gone)
	e.succession.waiting, e.succession.view = nil, e.views.Decided.Number
	return nil
}
