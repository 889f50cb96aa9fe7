package membership

import (
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file handles incoming gossip. Package gossiper sends it.

// syncWith sends a digest to a member that this node may not know. Every digest is answered: a
// removed sender learns of its removal, one that is behind gets the view, and both sides find the
// facts that differ.
func (e *Engine) syncWith(h SyncWith) error {
	if err := h.Node.Validate(); err != nil {
		return wrapMalformed(err)
	}
	e.gossiper.SendDigest(h.Node)
	return nil
}

// onDelta merges facts. It refuses those of an unknown sender, unless they include its own valid
// record: the member that accepted it may have died before it told anybody.
func (e *Engine) onDelta(from member.Node, d *Delta) error {
	if !e.isMemberOrJoiner(from) && !e.acceptUnknownJoiner(from, d.Records) {
		e.rejectExpiredJoiner(from, d.Records)
		return ErrStranger
	}
	for _, r := range d.Records {
		if e.mergeRecord(r) && r.Node == from && e.roster().Joining(r) {
			e.forwardJoinerRecord(from)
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
	e.checkOwnRecord()
	return nil
}

// onAside handles a gossip message that carries no facts.
func (e *Engine) onAside(from member.Node, a *Aside) error {
	if !e.isMemberOrJoiner(from) {
		return ErrStranger
	}
	e.gossiper.OnAside(from, a)
	return nil
}

// forwardJoinerRecord sends a joiner's record to the leader and the monitor nodes. Only the node
// that welcomed the joiner also gossips it to everybody.
func (e *Engine) forwardJoinerRecord(joiner member.Node) {
	f := factOf(e.table.Record(joiner.Address))
	if p := e.peers.Find(joiner); p != nil && p.WelcomedHere {
		e.announce(f)
		return
	}
	e.pushToLeaderAndMonitors(f)
}

// acceptUnknownJoiner believes an unknown sender that it was accepted into this cluster, if its
// address is free and its UID is above all earlier ones. Any member would have forwarded the same
// record.
func (e *Engine) acceptUnknownJoiner(from member.Node, records []*memberstate.Record) bool {
	for _, r := range records {
		if r.Node == from && r.Live() && r.Own.Present && e.checkJoiner(from) == nil && e.mergeRecord(r) {
			e.forwardJoinerRecord(from)
			return true
		}
	}
	return false
}

// rejectExpiredJoiner tells an unknown sender to rejoin under a new UID, if it was accepted so long
// ago that its tombstone may have been pruned.
func (e *Engine) rejectExpiredJoiner(from member.Node, records []*memberstate.Record) {
	for _, r := range records {
		if r.Node == from && !e.admissible(r) {
			e.send(from, &Gone{View: e.views.Decided.Floor, Cause: member.CauseUnreachable})
			return
		}
	}
}

// checkOwnRecord reacts to gossip about this node. It terminates if the node was removed or
// replaced, and rewrites a record that says that the node is not present.
func (e *Engine) checkOwnRecord() {
	r := e.ownRecord()
	switch {
	case r.UID > e.self.UID:
		e.terminate(member.CauseReplaced)
	case !r.Live():
		e.terminate(r.Wanted)
	case !r.Own.Present:
		e.updateOwnRecord(e.markPresent)
	}
}
