package consensus

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// onPrepare promises to acknowledge no lower term and tells the newest view.
func (c *Consensus) onPrepare(from member.Node, w *message.Prepare) {
	leader := w.Term.Leader
	if leader == c.cfg.Self || c.refuseLowerTerm(w.Term) {
		return
	}
	c.promise(w.Term)
	if sum := &c.relay.promise; sum.Term != w.Term || sum.Base < w.Base {
		c.relay.promise = c.ownPromise(w)
	} else if sum.Base > w.Base {
		return // the leader has asked about a later view since, and that sum must stay
	}
	if c.relay.promise.Newer != 0 {
		c.SendView(leader)
	}
	c.forward(from, broadcastID{prepareBroadcast, w.Term, w.Base}, w, w.Leg)
	if w.Base > c.views.Decided.Number {
		c.node.CatchUpFrom(leader)
	}
}

// refuseLowerTerm sends a Refusal if this node has promised a term above t, and reports whether it
// did.
func (c *Consensus) refuseLowerTerm(t memberstate.Term) bool {
	if t.Compare(c.views.Promised) >= 0 || c.without(rules.V3Promise) {
		return false
	}
	c.node.Send(t.Leader, &message.Refusal{Term: t, Highest: c.views.Promised})
	return true
}

// promise binds this node to a term.
func (c *Consensus) promise(t memberstate.Term) {
	if c.views.Promised != t {
		c.views.Promised = t
		c.proposer.stepDown(c.now().Add(c.cfg.Retry))
		c.abortLowerTerms()
	}
}

// ownPromise is this node's own part of the promise.
func (c *Consensus) ownPromise(w *message.Prepare) message.Promise {
	p := message.Promise{Term: w.Term, Base: w.Base}
	switch {
	case c.views.Decided.Number > w.Base:
		p.Newer = c.views.Decided.Number
	case c.views.Decided.Number == w.Base && c.views.Acked != c.views.Decided:
		p.Acked, p.Ballot = memberstate.Diff(c.views.Decided, c.views.Acked), c.views.Ballot
	}
	return p
}

// onAccept acknowledges a proposal that no promise forbids.
func (c *Consensus) onAccept(from member.Node, w *message.Accept) error {
	leader := w.Term.Leader
	if leader == c.cfg.Self || c.refuseLowerTerm(w.Term) {
		return nil
	}
	if w.Change.Head.Number < c.views.Acked.Number {
		// An acknowledgement would count as a promise, and hide the later view.
		c.SendView(leader)
		return nil
	}
	if w.Change.Head.Number > c.views.Decided.Number {
		if known, err := c.accept(from, w); !known {
			return err
		}
	}
	c.promise(w.Term)
	c.forward(from, broadcastID{acceptBroadcast, w.Term, w.Change.Head.Number}, w, w.Leg)
	return nil
}

// accept takes the proposal of a broadcast as the newest view. Where its base is not known here, it
// asks for that and reports false. It also reports false if the base shows that this node was
// removed.
func (c *Consensus) accept(from member.Node, w *message.Accept) (known bool, err error) {
	view, base, err := c.views.Resolve(w.Change)
	switch {
	case err != nil:
		return false, err
	case view == nil:
		c.relay.deferred = &deferredAccept{from, w}
		c.node.Send(from, &message.Lack{Number: w.Change.Base})
		return false, nil
	}
	if n := newVoters(base, view); n > base.Voters() && !c.without(rules.V3Size) {
		return false, fmt.Errorf("view %d adds %d voters to %d", view.Number, n, base.Voters())
	}
	c.Learn(base)
	if c.node.Removed() {
		return false, nil
	}
	c.promise(w.Term)
	c.views.CachePatch(w.Change)
	if id := (broadcastID{acceptBroadcast, w.Term, view.Number}); c.relay.acceptID != id {
		// Reset only for a new broadcast: a retransmission must not erase what the subtree has
		// reported.
		c.relay.acceptID, c.relay.notQuiet = id, !c.isQuiet(view)
	}
	c.acknowledge(view, w.Term)
	return true, nil
}

// newVoters returns how many voters of a view were none in its base. More than
// the base had could outvote it, and nobody could drop them if they vanish (rule V3).
func newVoters(base, v *memberstate.View) int {
	count := 0
	for was, is := range memberstate.Beside(base, v) {
		if is != nil && is.Votes() && (was == nil || was.UID != is.UID || !was.Votes()) {
			count++
		}
	}
	return count
}

// MaybeSendPending sends an undecided view to a voter that has no lease and has not seen that view.
// Its proposer may be gone. Nodes that acknowledged it support no node that did not, so the next
// leader would never get a lease to finish it. It reports whether it sent anything; once in two
// retry intervals is enough.
func (c *Consensus) MaybeSendPending(to member.Node, h *message.Heartbeat) bool {
	v := c.views
	if v.Acked == v.Decided || v.Compare(h.View, h.Ballot) <= 0 || h.Decided != v.Decided.Number || h.Lease > 0 ||
		v.Removes(to) || c.now().Sub(c.changedAt) < c.cfg.Retry {
		return false
	}
	c.node.Send(to, &message.Pending{Ballot: v.Ballot, Change: v.PatchTo(v.Acked)})
	return true
}

// onPending adopts a view that another node acknowledged, with its removals. No leader counts this
// as an acknowledgement, and it breaks no promise. A later promise shows the view under its
// original ballot, so a decided view is still found. A lease may come to depend on it, so this node
// accepts no lower term afterwards.
func (c *Consensus) onPending(q *message.Pending) error {
	view, base, err := c.views.Resolve(q.Change)
	if err != nil || view == nil {
		return err
	}
	c.Learn(base)
	v := c.views
	if c.node.Removed() || view.Number != v.Decided.Number+1 || v.Compare(view.Number, q.Ballot) >= 0 {
		return nil
	}
	if q.Ballot.Compare(v.Promised) > 0 {
		c.promise(q.Ballot)
	}
	v.Acked, v.Ballot, c.changedAt = view, q.Ballot, c.now()
	c.node.Acknowledged()
	return nil
}

// acknowledge takes a proposal as the newest view.
func (c *Consensus) acknowledge(v *memberstate.View, ballot memberstate.Term) {
	if c.views.Acknowledge(v, ballot) {
		c.changedAt = c.now()
		c.node.Acknowledged()
	}
}
