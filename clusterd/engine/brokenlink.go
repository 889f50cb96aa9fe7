package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/internal/brokenlink"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/reach"
)

// broken returns the broken links. They are collected where they are asked for,
// which every beat does: while many join, rows change with nearly every message.
func (e *Engine) broken() brokenlink.Links {
	r := &e.reachability
	if e.stale.take(staleLinks) {
		former := r.brokenLinks
		r.brokenLinks = former.Update(e.now, r.rows, e.heeds)
		if !r.brokenLinks.Same(former) {
			e.stale.mark(staleSnapshot)
		}
	}
	return r.brokenLinks
}

// heeds reports whether the one who wrote a row of the table counts or is listed.
// The table has rows of live records only, so that it is unless it was removed.
func (e *Engine) heeds(observer member.Node) bool {
	if observer == e.self {
		return e.counts(observer)
	}
	return !e.views.Decided.Buries(observer)
}

// removeBrokenLinks has the leader want those out who keep a link broken for too long.
// While somebody is unreachable it waits for that to be decided first, at most twice as
// long: with the unreachable the links to them may go as well.
func (e *Engine) removeBrokenLinks() {
	patience, broken := e.cfg.Timing.Mend, e.broken()
	if len(broken) == 0 || patience == 0 || !e.consensus.Leads() || !e.lease.HeldFor(e.cfg.Timing.Accuse) {
		return
	}
	if e.anyUnreachable() {
		patience *= 2
	}
	for _, n := range broken.Cost(e.now, patience, e.views.Decided, e.cfg.Downing, e.stands) {
		e.want(n, member.CauseUnreachable)
	}
}

// stands reports whether n is a member that nobody has found lost yet.
func (e *Engine) stands(n member.Node) bool {
	return e.views.Decided.Find(n) != nil && e.reachability.reachable(n) && e.roster().Wanted(n) == 0
}

// suspecting returns the rows that say something against somebody, of which there
// are few.
func (e *Engine) suspecting() []*reach.Row {
	return slices.DeleteFunc(e.table.Rows(), (*reach.Row).Empty)
}
