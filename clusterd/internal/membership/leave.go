package membership

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// leave tells everybody that this node wants to leave. The view makes it
// Leaving, later Exiting, then removes it.
func (e *Engine) leave() {
	if !e.ownRecord().Own.Leaving {
		e.updateOwnRecord(func(o *memberstate.Own) { o.Leaving = true })
	}
}

// markDrained tells everybody that this node has nothing left to hand off.
func (e *Engine) markDrained() error {
	own := e.ownRecord()
	if !own.Own.Leaving {
		return ErrNotLeaving
	}
	if !own.Own.Drained {
		e.updateOwnRecord(func(o *memberstate.Own) { o.Drained = true })
	}
	return nil
}

// removeOverdueLeavers requests the removal of leaving members that have not drained by the
// deadline, or by their own if that is later. A hand-off must not hang for ever; what they still
// run is fenced as after any removal. The monitor nodes check too, in case the leader itself hangs.
func (e *Engine) removeOverdueLeavers() {
	if !e.isLeaderOrMonitor() || !e.changesPending() {
		return
	}
	for _, p := range e.peers.All() {
		if p.LeavingSince.IsZero() {
			continue
		}
		limit, r := e.cfg.Timing.Leave, e.roster().Record(p.Node)
		if r != nil {
			limit = max(limit, r.Own.Info.Leaving)
		}
		if e.now.Sub(p.LeavingSince) > limit && !(r != nil && r.Own.Drained) {
			e.requestRemoval(p.Node, member.CauseOverdue)
		}
	}
}

// down requests the removal of the member at an address.
func (e *Engine) down(d Down) error {
	if m := e.views.Decided.At(d.Address); m != nil {
		e.requestRemoval(m.Node, member.CauseDown)
		return nil
	}
	if r := e.table.Record(d.Address); r != nil && r.Live() {
		e.requestRemoval(r.Node, member.CauseDown)
		return nil
	}
	return ErrUnknown
}

// replace requests the removal of an incarnation whose address a newer one asks for.
func (e *Engine) replace(r Replace) error {
	if err := r.Old.Validate(); err != nil {
		return wrapMalformed(err)
	}
	if e.roster().Tombstone(r.Old).UID != 0 {
		return nil
	}
	if r.Old == e.self || !e.isMemberOrJoiner(r.Old) {
		return ErrUnknown
	}
	e.requestRemoval(r.Old, member.CauseReplaced)
	e.updateSuccession()
	return nil
}

// leaveIfLastMember terminates the last member if it is leaving or marked for removal, since no
// other node could remove it. If joiners are waiting, it admits them first.
func (e *Engine) leaveIfLastMember() {
	if e.removed || !e.views.Converged() || len(e.views.Decided.Members) != 1 || e.peers.Len() != 0 {
		return
	}
	own := e.ownRecord()
	switch {
	case own.Wanted != 0:
		e.terminate(own.Wanted)
	case own.Own.Leaving:
		e.terminate(member.CauseLeft)
	}
}

// terminate ends this incarnation and notifies the nodes that may be waiting for that.
func (e *Engine) terminate(cause member.Cause) {
	if e.removed {
		return
	}
	e.markRemoved(cause.String())
	e.sendEnded()
}

func (e *Engine) markRemoved(cause string) {
	e.removed = true
	e.lease.End()
	e.published.changes++
	e.published.standing = nonMemberStanding()
	e.releaseExternalLease()
	e.published.selfRemoved = &engine.SelfRemoved{Cause: cause}
}

// sendEnded tells the leader and the monitor nodes that this incarnation starts no more work. The
// messages are sent after the lease is gone: see [Ready].
func (e *Engine) sendEnded() {
	if e.views.Decided == nil {
		return
	}
	recipients := append([]member.Node{e.views.Acked.Term.Leader, e.reachability.leader}, e.reachability.monitors...)
	slices.SortFunc(recipients, member.Node.Compare)
	for _, n := range slices.Compact(recipients) {
		if n.Validate() == nil { // the term of a view comes from outside
			e.send(n, &Ended{View: e.views.Decided.Number})
		}
	}
}
