package membership

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/proposal"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// nextView returns the next view, or nil when there is nothing to decide yet. Its
// term is left to the caller.
func (e *Engine) nextView(builder *proposal.Builder) *memberstate.View {
	lost := e.dueForDowning()
	if len(lost) == 0 && !e.changesPending() && !e.views.Prunable(e.now, e.cfg.Timing.Tombstones) {
		builder.ResetBatch()
		return nil
	}
	next, due := builder.Next(&proposal.Config{
		Self: e.self, Downing: e.cfg.Downing, Minimums: e.cfg.minimums, MaxMessage: e.cfg.MaxMessage,
		Tombstones: e.cfg.Timing.Tombstones, BatchWindow: e.cfg.Timing.Gossip, Without: e.cfg.Without,
	}, &proposal.Situation{
		Roster: e.roster(), Now: e.now, Views: &e.views, RosterSize: e.peers.Len() + 1,
		AllReachable: !e.anyUnreachable(), DueForDowning: lost, CanBecomeUp: e.canBecomeUp,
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

// addressReuseWindow is for how long after a failure a joiner at the same address must answer for a
// while before it becomes Up.
const addressReuseWindow = time.Minute

// canBecomeUp reports whether a joiner may become Up. It must have been welcomed, be reachable and
// have no broken link to a member. It must have answered a heartbeat and have just been heard, so
// that its vote does not cost the others their lease. If an incarnation at its address has just
// failed, it must have answered for a while, except after a succession, which needs it at once.
func (e *Engine) canBecomeUp(r *memberstate.Record) bool {
	if !r.Own.Present {
		return false
	}
	p := e.peers.Find(r.Node)
	if p == nil || p.AnsweringSince.IsZero() || !e.justHeard(r.Node) || p.Suspected ||
		!e.reachability.reachable(r.Node) || e.brokenLinks().BlocksJoiner(r.Node, e.views.Decided) ||
		e.views.Decided.At(r.Address) != nil {
		return false
	}
	t := e.views.Decided.Tombstone(r.Address)
	if t == nil || t.Cause == member.CauseLeft || t.View == e.succession.view ||
		e.now.Sub(e.views.LearntAt(t.View)) > addressReuseWindow {
		return true
	}
	readyAt := p.AnsweringSince.Add(e.cfg.Timing.Accuse)
	if e.now.Before(readyAt) {
		e.consensus.DriveAt(readyAt)
		return false
	}
	return true
}

// removeFailedJoiners requests the removal of joiners that stayed unreachable, or that were
// accepted and never confirmed their Welcome.
func (e *Engine) removeFailedJoiners() {
	if !e.consensus.Leads() {
		return
	}
	due := e.dueForDowning()
	joinTimeout := e.cfg.Timing.Found + 2*e.cfg.Timing.Accuse
	for _, p := range e.peers.All() {
		if e.views.Decided.Find(p.Node) != nil {
			continue
		}
		if member.Contains(due, p.Node) || !p.Present && e.now.Sub(p.Since) > joinTimeout {
			e.requestRemoval(p.Node, member.CauseUnreachable)
		}
	}
}

// downSelfWithoutQuorum requests this node's removal if it leads and has lacked a quorum for
// T_giveup, though others may have one. While a cluster changes its strategy, a node that needs a
// quorum by both can live on the lease of one that needs less. Nothing is decided then, and nobody
// gives the cluster up.
func (e *Engine) downSelfWithoutQuorum() {
	if !e.consensus.Leads() || len(e.dueForDowning()) == 0 {
		return
	}
	s, v, reachable := e.cfg.Downing, e.views.Decided, e.reachability.reachable
	if !s.Quorum(v.Members, reachable) && downing.MayAct(s, v.Members, reachable) && len(e.downingTimers.Due(e.now, e.cfg.Timing.GiveUp, 0)) > 0 {
		e.requestRemoval(e.self, member.CauseDown)
	}
}
