package engine

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/internal/proposal"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// nextView returns the next view, or nil when there is nothing to decide yet. Its
// term is left to the caller.
func (e *Engine) nextView(drafts *proposal.Drafts) *member.View {
	lost := e.lost()
	if len(lost) == 0 && !e.busy() && !e.views.Prunable(e.now, e.cfg.Timing.Tombstones) {
		drafts.Rest()
		return nil
	}
	next, due := drafts.Next(&proposal.Config{
		Self: e.self, Downing: e.cfg.Downing, Minimums: e.cfg.minimums, MaxMessage: e.cfg.MaxMessage,
		Tombstones: e.cfg.Timing.Tombstones, Gather: e.cfg.Timing.Gossip, Without: e.cfg.Without,
	}, &proposal.Situation{
		Roster: e.roster(), Now: e.now, Views: &e.views, Count: e.peers.Listed() + 1,
		Whole: !e.anyUnreachable(), Lost: lost, Fit: e.fit,
	})
	e.consensus.DriveAt(due)
	return next
}

// anyUnreachable reports whether a member of the decided view is unreachable.
func (e *Engine) anyUnreachable() bool {
	return slices.ContainsFunc(e.reachability.unreachable, func(n member.Node) bool {
		return e.views.Decided.Find(n) != nil
	})
}

// reuse is for how long after a failure a newcomer at the same address must
// prove itself before it becomes Up.
const reuse = time.Minute

// fit reports whether a joiner may become Up: it has been welcomed, has answered
// a heartbeat and was just heard, so that its vote does not cost the others their
// lease, is reachable, has no broken link to a member and, where another incarnation at its
// address has just failed, has answered for a while. Those without whom this node went
// on are needed at once.
func (e *Engine) fit(r *member.Record) bool {
	if !r.Own.Present {
		return false
	}
	p := e.peers.Find(r.Node)
	if p == nil || p.Answered.IsZero() || !e.speaks(r.Node) || p.Suspected || !e.reachability.reachable(r.Node) || e.broken().Bar(r.Node, e.views.Decided) || e.views.Decided.At(r.Address) != nil {
		return false
	}
	t := e.views.Decided.Tombstone(r.Address)
	if t == nil || t.Cause == member.CauseLeft || t.View == e.succession.view || e.now.Sub(e.views.LearntAt(t.View)) > reuse {
		return true
	}
	fit := p.Answered.Add(e.cfg.Timing.Accuse)
	if e.now.Before(fit) {
		e.consensus.DriveAt(fit)
		return false
	}
	return true
}

// cull raises the wish to have joiners out that vanished before they were Up:
// lost ones, and ghosts that were accepted but never came.
func (e *Engine) cull() {
	if !e.consensus.Leads() {
		return
	}
	lost := e.lost()
	ghost := e.cfg.Timing.Found + 2*e.cfg.Timing.Accuse
	for _, p := range e.peers.All() {
		if e.views.Decided.Find(p.Node) != nil {
			continue
		}
		if member.Among(lost, p.Node) || !p.Present && e.now.Sub(p.Since) > ghost {
			e.want(p.Node, member.CauseUnreachable)
		}
	}
}

// giveWay wants this node out if it leads and has lacked a quorum for T_giveup, though others may
// have one. While a cluster changes its strategy, a node that needs a quorum by both can live on
// the lease of one that needs less. Nothing is decided then, and nobody gives the cluster up.
func (e *Engine) giveWay() {
	if !e.consensus.Leads() || len(e.lost()) == 0 {
		return
	}
	s, v, there := e.cfg.Downing, e.views.Decided, e.reachability.reachable
	if !s.Quorum(v, there) && downing.MayAct(s, v, there) && len(e.timers.Due(e.now, e.cfg.Timing.GiveUp, 0)) > 0 {
		e.want(e.self, member.CauseDown)
	}
}
