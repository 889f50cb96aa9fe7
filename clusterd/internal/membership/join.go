package membership

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/gossiper"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// formCluster makes this node the first member: the only member, Up, and view 1 is decided and
// active.
func (e *Engine) formCluster(f Bootstrap) error {
	if !e.id.IsZero() {
		return ErrMember
	}
	if f.ID == (member.ClusterID{}) {
		return malformed("form without a cluster ID")
	}
	e.id = member.Identity{Cluster: f.ID}
	if e.cfg.FinalizeUpgrades {
		e.cfg.Info.Finalized = e.cfg.Info.Speaks()
	}
	view := &memberstate.View{
		Number: 1,
		Term:   memberstate.Term{Counter: 1, Leader: e.self},
		Members: []member.Entry{{
			Node:     e.self,
			Status:   member.Up,
			UpNumber: 1,
			Info:     e.cfg.Info,
		}},
		NextUp: 2,
	}
	view.Open = e.cfg.minimums.Met(view.Members, nil)
	e.views.Promised = view.Term
	e.becomeMember(view, 1, &memberstate.Record{Node: e.self})
	return nil
}

// becomeMember starts the protocols with this node's first view.
func (e *Engine) becomeMember(v *memberstate.View, active uint64, own *memberstate.Record) {
	e.partialView = nil
	e.nextHeartbeatAt = e.now
	e.consensus.Learn(v)
	e.consensus.Activate(active)
	e.mergeRecord(own)
	e.refreshPeers()
	e.updateReachability()
	e.updateOwnRecord(e.markPresent) // whoever welcomed this node tells the others
	e.gossiper.Start()
}

// markPresent fills in the record of a node that has joined.
func (e *Engine) markPresent(o *memberstate.Own) {
	o.Present, o.Info = true, e.cfg.Info
}

func (e *Engine) expectWelcome(x Expect) error {
	if !e.id.IsZero() {
		return ErrMember
	}
	if x.From.Address == "" {
		return malformed("expected welcome has no sender")
	}
	e.welcomeFrom = x.From
	return nil
}

// expectsWelcomeFrom reports whether this node has asked a node to let it in.
func (e *Engine) expectsWelcomeFrom(n member.Node) bool {
	return n.Address == e.welcomeFrom.Address && (e.welcomeFrom.UID == 0 || n.UID == e.welcomeFrom.UID)
}

// onWelcome makes this node a member. A repeated Welcome changes nothing.
func (e *Engine) onWelcome(from member.Node, id member.Identity, w *Welcome) error {
	if id.IsZero() {
		return malformed("welcome without a cluster ID")
	}
	if !e.id.IsZero() {
		if e.id == id {
			return nil
		}
		return ErrMember
	}
	if !e.expectsWelcomeFrom(from) {
		return ErrUnexpected
	}
	if w.Record.Node != e.self || w.View.WasRemoved(e.self) {
		return malformed("welcome of %s to view %d", w.Record.Node, w.View.Number)
	}
	e.id = id
	e.views.InheritAges(w.Ages, e.now)
	e.becomeMember(w.View, w.Active, w.Record)
	e.gossiper.SendFacts(from, factOf(e.ownRecord()))
	return nil
}

// admit accepts a joiner and welcomes it. A joiner that is known already has missed its Welcome and
// gets another.
func (e *Engine) admit(a Admit) error {
	if err := a.Node.Validate(); err != nil {
		return wrapMalformed(err)
	}
	a.Info.Protocol = cmp.Or(a.Info.Protocol, member.Protocol)
	if err := a.Info.Validate(); err != nil {
		return wrapMalformed(err)
	}
	switch {
	case e.views.Decided.Shutdown:
		return ErrShutdown
	case !e.acceptsJoiners():
		return ErrNotAccepting
	}
	if err := e.checkJoiner(a.Node); err != nil {
		return err
	}
	if !e.isMemberOrJoiner(a.Node) {
		if err := e.checkLimit(&a.Info); err != nil {
			return err
		}
		r := &memberstate.Record{
			Node:     a.Node,
			Accepted: e.views.Decided.Number + 1,
			Own:      memberstate.Own{Info: a.Info.Canonical()},
		}
		if !e.mergeRecord(r) {
			return ErrFull
		}
		e.announce(factOf(r))
	}
	e.refreshPeers()
	e.sendWelcome(a.Node)
	return nil
}

// checkLimit refuses a joiner if the cluster has as many members as the strategy allows. Joiners
// count, or more would be accepted than can become Up. Non-voting nodes do not count.
func (e *Engine) checkLimit(joiner *member.Info) error {
	l, ok := e.cfg.Downing.(downing.Limiter)
	if !ok {
		return nil
	}
	if joiner.NonVoting {
		return nil
	}
	taken := 0
	count := func(i *member.Info) {
		if !i.NonVoting {
			taken++
		}
	}
	for m, r := range e.roster().ByAddress() {
		switch {
		case e.roster().IsJoiner(m, r):
			count(&r.Own.Info)
		case m != nil && m.Status.Hosts():
			count(&m.Info)
		}
	}
	if taken >= l.Limit() {
		return &LimitError{Strategy: l.String(), Limit: l.Limit()}
	}
	return nil
}

// acceptsJoiners reports whether this node may let joiners in.
func (e *Engine) acceptsJoiners() bool { return e.lease.Holds() && !e.ownRecord().Own.Leaving }

// checkJoiner refuses a node whose address is in use by another incarnation or
// whose UID is not above all that were there.
func (e *Engine) checkJoiner(n member.Node) error {
	if n.Address == e.self.Address && n != e.self {
		return ErrAddressInUse
	}
	if t := e.roster().Tombstone(n); t.UID != 0 {
		exceed := t.UID
		if r := e.table.Record(n.Address); r != nil {
			exceed = max(exceed, r.UID)
		}
		return &OldUIDError{Exceed: exceed}
	}
	for _, v := range []*memberstate.View{e.views.Decided, e.views.Acked} {
		if m := v.At(n.Address); m != nil && m.UID != n.UID {
			return ErrAddressInUse
		}
	}
	if r := e.table.Record(n.Address); r != nil && r.Live() && r.UID != n.UID {
		return ErrAddressInUse
	}
	return nil
}

// sendWelcome sends a joiner the newest decided view, its own record and then everything that is
// known.
func (e *Engine) sendWelcome(n member.Node) {
	r := e.table.Record(n.Address)
	if r == nil || r.Node != n {
		r = &memberstate.Record{Node: n, Accepted: e.views.Decided.Number + 1}
	}
	if p := e.peers.Find(n); p != nil {
		p.Progress, p.WelcomedHere = gossiper.Progress{}, true
	}
	if e.consensus.SendPages(n, 0, r, member.Identity{}) {
		return // it asks for the facts when it has the view
	}
	e.send(n, &Welcome{View: e.views.Decided, Active: e.views.ActiveNumber(), Record: r, Ages: e.views.Ages(e.now)})
	e.gossiper.SendAll(n)
}
