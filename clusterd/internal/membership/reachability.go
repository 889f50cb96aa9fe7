package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/brokenlink"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/leader"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/removal"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// reachability is what this node concludes from everybody's suspicions.
type reachability struct {
	unreachable []member.Node    // sorted
	leader      member.Node      // zero = none
	monitors    []member.Node    // the three lowest reachable Up voters
	unconfirmed []member.Node    // see findUnconfirmed
	rows        []*reach.Row     // the non-empty rows; collected when rows or members change
	brokenLinks brokenlink.Links // see Engine.brokenLinks
}

// reachable reports whether n is reachable; this node always is.
func (v *reachability) reachable(n member.Node) bool { return !member.Contains(v.unreachable, n) }

// updateReachability works out anew who is unreachable, and so who leads. Time
// alone changes whom this node hears and so who is unreachable; the leader and
// the monitor nodes follow from that, the views and the facts.
func (e *Engine) updateReachability() {
	stale := e.stale.testAndClear(staleReachability | staleRows)
	if stale {
		e.reachability.rows = e.nonEmptyRows()
		e.stale.mark(staleLinks)
	}
	unreachable := e.findUnreachable()
	e.downingTimers.Update(e.now, unreachable)
	if !stale && slices.Equal(unreachable, e.reachability.unreachable) {
		return
	}
	former := e.reachability
	e.reachability.unreachable = unreachable
	candidates := e.candidates()
	e.reachability.leader, e.reachability.monitors = candidates.Leader(), candidates.Monitors()
	e.reachability.unconfirmed = e.findUnconfirmed()
	if !slices.Equal(former.monitors, e.reachability.monitors) || !slices.Equal(former.unconfirmed, e.reachability.unconfirmed) ||
		e.reachability.leader == e.self && !e.peers.TracksAll() {
		e.chooseTargets()
	}
	if former.leader != e.reachability.leader || !slices.Equal(former.unreachable, unreachable) {
		e.stale.mark(staleLeaderActions | staleSnapshot | staleMembers)
	}
}

// findUnreachable returns, sorted, the nodes that enough members suspect.
func (e *Engine) findUnreachable() []member.Node {
	if len(e.reachability.rows) == 0 {
		return nil
	}
	o := reach.Observers{
		Counts: e.countsAsObserver,
		Hears:  func(n member.Node) bool { return e.detector.Responsive(e.peers.Link(n)) },
		Needed: func() int { return reach.Needed(e.countResponsive()) },
	}
	if e.without(rules.Accusers) {
		o.Needed = func() int { return 1 }
	}
	return o.Unreachable(e.reachability.rows, func(n member.Node) bool {
		who, present := e.roster().At(n.Address)
		return n != e.self && who == n && present
	})
}

// maxUnconfirmed bounds the heartbeats that a monitor node causes by suspecting everybody.
const maxUnconfirmed = 5

// findUnconfirmed returns members that this one watches because a monitor node suspects them. Their
// ring predecessors may be joiners, whose suspicions do not count. With fewer than three monitor
// nodes a crashed member would then never become unreachable, and would block those joiners.
func (e *Engine) findUnconfirmed() (nodes []member.Node) {
	r, present := &e.reachability, e.peers.NumPresent()+1
	if len(r.monitors) >= leader.Monitors || present <= reach.All || !e.countsAsObserver(e.self) {
		return nil
	}
	for _, row := range r.rows {
		if !slices.Contains(r.monitors, row.Observer) {
			continue
		}
		for _, n := range row.Accused {
			if len(nodes) < maxUnconfirmed && n != e.self && r.reachable(n) && e.countsAsObserver(n) {
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}

// countsAsObserver reports whether the suspicions of n count. This node's own count until its
// removal is decided, because it may have to finish that view.
func (e *Engine) countsAsObserver(n member.Node) bool {
	return e.views.Decided.Find(n) != nil && (n == e.self || !e.views.Removes(n))
}

// countResponsive returns how many members answered recently. It omits members that answer but are
// suspected for making no progress, since they cannot confirm a suspicion.
func (e *Engine) countResponsive() int {
	count := 0
	for _, p := range e.peers.All() {
		if !p.Suspected && e.countsAsObserver(p.Node) && e.detector.Responsive(&p.Link) {
			count++
		}
	}
	return count
}

// candidates are those who may lead, as this node sees them.
func (e *Engine) candidates() *leader.Candidates {
	return &leader.Candidates{
		View: e.views.Decided, Reachable: e.reachability.reachable,
		RemovalPending: e.removalPending, Removed: e.views.Removes,
	}
}

// removalPending reports whether n is marked for removal, or an acknowledged view removes it.
func (e *Engine) removalPending(n member.Node) bool {
	return e.roster().RemovalCause(n) != 0 || e.views.Removes(n)
}

// dueForDowning returns, sorted, the nodes that have been unreachable for long enough to be
// removed. While this node had no lease it may have been cut off itself, so its suspicions from
// that time prove nothing. The others get T_acc from the return of the lease to answer.
func (e *Engine) dueForDowning() []member.Node {
	if !e.lease.HeldFor(e.cfg.Timing.Accuse) {
		return nil
	}
	stable := removal.StableAfter(e.cfg.Timing.StableAfter, len(e.views.Decided.Members))
	return e.downingTimers.Due(e.now, stable, e.cfg.Timing.Accuse/2)
}

// isUnreliable reports whether n should not be used as a relay. A tree asks this about every node,
// so it creates no peer entry.
func (e *Engine) isUnreliable(n member.Node) bool {
	p := e.peers.Peek(n)
	return p != nil && (p.Suspected || e.detector.IndirectOnly(&p.Link)) || !e.reachability.reachable(n)
}
