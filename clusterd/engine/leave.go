package engine

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// leave tells everybody that this node wants to leave. The view makes it
// Leaving, later Exiting, then removes it.
func (e *Engine) leave() {
	if !e.own().Own.Leaving {
		e.restate(func(o *member.Own) { o.Leaving = true })
	}
}

// drained tells everybody that this node has nothing left to hand over.
func (e *Engine) drained() error {
	own := e.own()
	if !own.Own.Leaving {
		return ErrNotLeaving
	}
	if !own.Own.Drained {
		e.restate(func(o *member.Own) { o.Drained = true })
	}
	return nil
}

// overdue wants those out who asked to leave and have not drained by the deadline,
// which is their own if that is later: handing over must not hang for ever, and what
// they still run is fenced as that of any other. The monitor nodes see to it, so that
// a leader who hangs itself is seen to as well.
func (e *Engine) overdue() {
	if !e.oversees() || !e.busy() {
		return
	}
	for _, p := range e.peers.All() {
		if p.Leaving.IsZero() {
			continue
		}
		limit, r := e.cfg.Timing.Leave, e.roster().Of(p.Node)
		if r != nil {
			limit = max(limit, r.Own.Info.Leaving)
		}
		if e.now.Sub(p.Leaving) > limit && !(r != nil && r.Own.Drained) {
			e.want(p.Node, member.CauseOverdue)
		}
	}
}

// down wants the member at an address out.
func (e *Engine) down(d Down) error {
	if m := e.views.Decided.At(d.Address); m != nil {
		e.want(m.Node, member.CauseDown)
		return nil
	}
	if r := e.table.Record(d.Address); r != nil && r.Live() {
		e.want(r.Node, member.CauseDown)
		return nil
	}
	return ErrUnknown
}

// replace wants an incarnation out whose address a newer one asks for.
func (e *Engine) replace(r Replace) error {
	if err := r.Old.Validate(); err != nil {
		return faulty(err)
	}
	if e.roster().Tombstone(r.Old).UID != 0 {
		return nil
	}
	if r.Old == e.self || !e.known(r.Old) {
		return ErrUnknown
	}
	e.want(r.Old, member.CauseReplaced)
	e.seekSuccession()
	return nil
}

// departAlone ends a node that wants to go, or is wanted out, and is the only
// one left: nobody is there to remove it. While joiners wait it lets them in
// first.
func (e *Engine) departAlone() {
	if e.removed || !e.views.Converged() || len(e.views.Decided.Members) != 1 || e.peers.Listed() != 0 {
		return
	}
	own := e.own()
	switch {
	case own.Wanted != 0:
		e.end(own.Wanted)
	case own.Own.Leaving:
		e.end(member.CauseLeft)
	}
}

// end is the end of this incarnation: it says so once and falls silent.
func (e *Engine) end(cause member.Cause) {
	if e.removed {
		return
	}
	e.finish(cause.String())
	e.farewell()
}

func (e *Engine) finish(cause string) {
	e.removed = true
	e.lease.End()
	e.shown.changes++
	e.shown.standing = nowhere()
	e.releaseLease()
	e.shown.end = &SelfRemoved{Cause: cause}
}

// farewell tells whoever may be waiting that this incarnation begins nothing
// any more. It is sent after the lease is gone: see [Ready].
func (e *Engine) farewell() {
	if e.views.Decided == nil {
		return
	}
	told := append([]member.Node{e.views.Acked.Term.Leader, e.reachability.leader}, e.reachability.monitors...)
	slices.SortFunc(told, member.Node.Compare)
	for _, n := range slices.Compact(told) {
		if n.Validate() == nil { // the term of a view comes from outside
			e.send(n, &Ended{View: e.views.Decided.Number})
		}
	}
}
