package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/internal/brokenlink"
	"github.com/pando-go/pando/clusterd/engine/internal/leader"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/reach"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// reachability is what this node concludes from everybody's suspicions.
type reachability struct {
	unreachable []member.Node    // sorted
	leader      member.Node      // zero = none
	monitors    []member.Node    // the three lowest reachable Up voters
	rows        []*reach.Row     // that say something against somebody; collected when rows or members change
	brokenLinks brokenlink.Links // see broken
}

// reachable reports whether n is reachable; this node always is.
func (v *reachability) reachable(n member.Node) bool { return !member.Among(v.unreachable, n) }

// updateReachability works out anew who is unreachable, and so who leads. Time
// alone changes whom this node hears and so who is unreachable; the leader and
// the monitor nodes follow from that, the views and the facts.
func (e *Engine) updateReachability() {
	stale := e.stale.take(staleReachability | staleRows)
	if stale {
		e.reachability.rows = e.suspecting()
		e.stale.mark(staleLinks)
	}
	unreachable := e.findUnreachable()
	e.timers.Update(e.now, unreachable)
	if !stale && slices.Equal(unreachable, e.reachability.unreachable) {
		return
	}
	former := e.reachability
	e.reachability.unreachable = unreachable
	candidates := e.candidates()
	e.reachability.leader, e.reachability.monitors = candidates.Leader(), candidates.Monitors()
	if !slices.Equal(former.monitors, e.reachability.monitors) || e.reachability.leader == e.self && !e.peers.Full() {
		e.chooseTargets()
	}
	if former.leader != e.reachability.leader || !slices.Equal(former.unreachable, unreachable) {
		e.stale.mark(staleLead | staleSnapshot | staleMembers)
	}
}

// findUnreachable returns, sorted, who has enough suspecting members.
func (e *Engine) findUnreachable() []member.Node {
	if len(e.reachability.rows) == 0 {
		return nil
	}
	o := reach.Observers{
		Counts: e.counts,
		Hears:  func(n member.Node) bool { return e.detector.Hears(e.peers.Link(n)) },
		Needed: func() int { return reach.Needed(e.heard()) },
	}
	if e.without(rules.Accusers) {
		o.Needed = func() int { return 1 }
	}
	return o.Unreachable(e.reachability.rows, func(n member.Node) bool {
		who, present := e.roster().At(n.Address)
		return n != e.self && who == n && present
	})
}

// counts reports whether n is listened to. This node always listens to itself:
// while its own removal is not decided it may be the one who must finish that.
func (e *Engine) counts(n member.Node) bool {
	return e.views.Decided.Find(n) != nil && (n == e.self || !e.views.Removes(n))
}

// heard returns how many members answered recently. Whom this node suspects although
// it answers, because it does not act, is none of those who could join in the
// suspicion.
func (e *Engine) heard() int {
	count := 0
	for _, p := range e.peers.All() {
		if !p.Suspected && e.counts(p.Node) && e.detector.Hears(&p.Link) {
			count++
		}
	}
	return count
}

// candidates are those who may lead, as this node sees them.
func (e *Engine) candidates() *leader.Candidates {
	return &leader.Candidates{View: e.views.Decided, Reachable: e.reachability.reachable, Going: e.going, Removed: e.views.Removes}
}

// going reports whether n is wanted out, or an acknowledged view removes it.
func (e *Engine) going(n member.Node) bool { return e.roster().Wanted(n) != 0 || e.views.Removes(n) }

// lost returns, sorted, who has been unreachable for long enough to be
// removed. While this node had no lease it may have been the one that was cut
// off: what it then held against others counts no more. They have T_acc from
// the return of the lease to be heard, and silence before that is no news.
func (e *Engine) lost() []member.Node {
	if !e.lease.HeldFor(e.cfg.Timing.Accuse) {
		return nil
	}
	stable := downing.StableAfter(e.cfg.Timing.StableAfter, len(e.views.Decided.Members))
	return e.timers.Due(e.now, stable, e.cfg.Timing.Accuse/2)
}

// doubts reports whether n is better not relied on to pass something on. A tree
// asks this of everybody in turn, so nothing is remembered of whoever is asked about.
func (e *Engine) doubts(n member.Node) bool {
	p := e.peers.Known(n)
	return p != nil && (p.Suspected || e.detector.Indirect(&p.Link)) || !e.reachability.reachable(n)
}
