package engine

import (
	"github.com/pando-go/pando/clusterd/engine/member"
)

// What this node makes of the gossip that comes in. Package gossiper sends it.

// contact sends a digest to a member that this node may not know. A digest is
// answered to anybody: who was removed is told so, who is behind gets the view,
// and both find the facts that differ.
func (e *Engine) contact(h Hail) error {
	if err := h.Node.Validate(); err != nil {
		return faulty(err)
	}
	e.gossiper.SendDigest(h.Node)
	return nil
}

// onDelta merges facts. Those of a stranger are not merged, but for what it
// says of itself: whoever accepted it may have died before it told anybody.
func (e *Engine) onDelta(from member.Node, d *Delta) error {
	if !e.known(from) && !e.meet(from, d.Records) {
		e.sendOff(from, d.Records)
		return ErrStranger
	}
	for _, r := range d.Records {
		if e.merge(r) && r.Node == from && e.roster().Joining(r) {
			e.passOn(from)
		}
	}
	for _, row := range d.Rows {
		if row.Observer != e.self {
			e.mergeRow(row)
		}
	}
	e.gossiper.OnDelta(from, d)
	if e.compareViews(from, d.View, d.Active) {
		e.gossiper.CompareWith(from)
	}
	e.checkOwn()
	return nil
}

// onAside reads what gossip says without facts.
func (e *Engine) onAside(from member.Node, a *Aside) error {
	if !e.known(from) {
		return ErrStranger
	}
	e.gossiper.OnAside(from, a)
	return nil
}

// passOn brings what a joiner says of itself to the leader and the monitor nodes,
// and, where it was welcomed, to everybody: one node does that, not all who
// hear it from the joiner.
func (e *Engine) passOn(joiner member.Node) {
	f := factOf(e.table.Record(joiner.Address))
	if p := e.peers.Find(joiner); p != nil && p.Welcomed {
		e.announce(f)
		return
	}
	e.push(f)
}

// meet takes a stranger's word that it was accepted into this cluster, where its
// address is free and its UID is above all that were there. Its own record is
// what any member would have passed on.
func (e *Engine) meet(from member.Node, records []*member.Record) bool {
	for _, r := range records {
		if r.Node == from && r.Live() && r.Own.Present && e.checkJoiner(from) == nil && e.merge(r) {
			e.passOn(from)
			return true
		}
	}
	return false
}

// sendOff tells a stranger to come back anew whose acceptance is so old that
// its tombstone may have been pruned.
func (e *Engine) sendOff(from member.Node, records []*member.Record) {
	for _, r := range records {
		if r.Node == from && !e.admissible(r) {
			e.send(from, &Gone{View: e.views.Decided.Floor, Cause: member.CauseUnreachable})
			return
		}
	}
}

// checkOwn looks at what others have said of this node: that it was removed,
// or something that only it may say, which it then says anew.
func (e *Engine) checkOwn() {
	r := e.own()
	switch {
	case r.UID > e.self.UID:
		e.end(member.CauseReplaced)
	case !r.Live():
		e.end(r.Wanted)
	case !r.Own.Present:
		e.restate(e.introduce)
	}
}
