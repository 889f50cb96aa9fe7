package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/brokenlink"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// brokenLinks returns the broken links. It collects them on demand, which happens at each heartbeat
// tick, because rows change with nearly every message while many nodes join.
func (e *Engine) brokenLinks() brokenlink.Links {
	r := &e.reachability
	if e.stale.testAndClear(staleLinks) {
		former := r.brokenLinks
		r.brokenLinks = former.Update(e.now, r.rows, e.trustsObserver)
		if !r.brokenLinks.Equal(former) {
			e.stale.mark(staleSnapshot)
		}
	}
	return r.brokenLinks
}

// trustsObserver reports whether the broken links in an observer's row count. The table has rows of
// live records only, so they count unless the observer was removed.
func (e *Engine) trustsObserver(observer member.Node) bool {
	if observer == e.self {
		return e.countsAsObserver(observer)
	}
	return !e.views.Decided.WasRemoved(observer)
}

// removeBrokenLinks makes the leader request the removal of members whose links stay broken for too
// long. While a member is unreachable it waits twice as long, because the broken links may go away
// when that member is removed.
func (e *Engine) removeBrokenLinks() {
	timeout, broken := e.cfg.Timing.Mend, e.brokenLinks()
	if len(broken) == 0 || timeout == 0 || !e.consensus.Leads() || !e.lease.HeldFor(e.cfg.Timing.Accuse) {
		return
	}
	if e.anyUnreachable() {
		timeout *= 2
	}
	for _, n := range broken.MembersToRemove(e.now, timeout, e.views.Decided, e.cfg.Downing, e.isHealthyMember) {
		e.requestRemoval(n, member.CauseUnreachable)
	}
}

// isHealthyMember reports whether n is a reachable member whose removal nobody has requested.
func (e *Engine) isHealthyMember(n member.Node) bool {
	return e.views.Decided.Find(n) != nil && e.reachability.reachable(n) && e.roster().RemovalCause(n) == 0
}

// nonEmptyRows returns the rows that list a suspicion or a broken link. There are few.
func (e *Engine) nonEmptyRows() []*reach.Row {
	return slices.DeleteFunc(e.table.Rows(), (*reach.Row).Empty)
}
