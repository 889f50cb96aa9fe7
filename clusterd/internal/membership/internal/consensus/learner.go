package consensus

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// How a node learns that a view is decided or active, and tells others.

// PagesPerRequest is how many pages of a view answer one request.
const PagesPerRequest = 4

// Learn takes a view that is known to be decided. What it removes is
// gone for good.
func (c *Consensus) Learn(v *memberstate.View) {
	if !c.views.Learn(v, c.now(), c.cfg.Tombstones) {
		return
	}
	c.proposer.ballot.Decided(v)
	c.proposer.resendAt = time.Time{} // a prepare round for this view need not wait for that of the last
	c.changedAt = c.now()
	c.node.Decided(v)
}

// Activate takes the newest decided view as active if it has that number.
func (c *Consensus) Activate(number uint64) {
	if !c.views.Activate(number) {
		return
	}
	c.ended = nil
	c.proposer.backoffUntil = time.Time{} // any rival leader has finished
	c.changedAt = c.now()
	c.node.Activated(c.views.Active)
}

// onCommit learns a decided view, and answers while the sender still has to
// find out who knows it.
func (c *Consensus) onCommit(from member.Node, m *message.Commit) error {
	view, err := c.resolveCommit(m)
	if err != nil {
		return err
	}
	if view == nil {
		if i := slices.IndexFunc(m.Change.Removed, func(t memberstate.Tombstone) bool { return t.Node == c.cfg.Self }); i >= 0 {
			c.node.Terminate(m.Change.Removed[i].Cause) // the sender may be the last member, and terminate now
			return nil
		}
		c.node.Send(from, &message.Lack{Number: m.Change.Head.Number})
		return nil
	}
	if m.Active == c.views.Decided.Number {
		c.Activate(m.Active)
	}
	c.Learn(view)
	if c.node.Removed() {
		return nil
	}
	if view.Number == c.views.Decided.Number {
		c.Activate(m.Active)
	}
	if m.Ticket != 0 {
		c.forward(from, broadcastID{commitBroadcast, view.Term, view.Number}, m, m.Leg)
	} else if m.Active < view.Number && view.Number <= c.views.Decided.Number {
		c.node.SendHeartbeatReply(from)
	}
	c.resumeDeferredAccept()
	return nil
}

// resolveCommit returns the view of a commit; nil if this node lacks the base of its patch.
func (c *Consensus) resolveCommit(m *message.Commit) (view *memberstate.View, err error) {
	switch decided := c.views.Decided; {
	case m.View != nil:
		view = m.View
	case m.Change.Names(decided) || m.Change.Head.Number < decided.Number:
		view = decided
	case m.Change.Names(c.views.Acked): // the very content that is decided now
		view = c.views.Acked
	default:
		if view, _, err = c.views.Resolve(m.Change); err != nil {
			return nil, err
		}
		c.views.CachePatch(m.Change)
	}
	if view != nil && m.Active > view.Number {
		return nil, fmt.Errorf("view %d active before it is decided", m.Active)
	}
	return view, nil
}

// decidedCommit returns a Commit of the newest decided view, for nodes that probably know the view
// before it.
func (c *Consensus) decidedCommit() *message.Commit {
	return c.commitOf(c.views.Decided)
}

func (c *Consensus) commitOf(v *memberstate.View) *message.Commit {
	if p := c.views.CachedPatch(v); p != nil {
		return &message.Commit{Change: p, Active: c.views.ActiveNumber()}
	}
	if len(message.Pages(v, 0, c.cfg.MaxMessage, 2)) <= 1 {
		return &message.Commit{View: v, Active: c.views.ActiveNumber()}
	}
	// The view does not fit into a message. A patch that applies to no view still identifies it: a
	// node that has the view needs no more, and the others ask for it.
	name := &memberstate.Patch{Base: v.Number - 1, Head: *v}
	name.Head.Members, name.Head.Removed = nil, nil
	return &message.Commit{Change: name, Active: c.views.ActiveNumber()}
}

// sendCommit tells one node of the newest decided view.
func (c *Consensus) sendCommit(to member.Node) {
	if c.views.CachedPatch(c.views.Decided) != nil {
		c.node.Send(to, c.decidedCommit())
		return
	}
	c.SendView(to)
}

// SendView sends the newest decided view in full.
func (c *Consensus) SendView(to member.Node) {
	if !c.SendPages(to, 0, nil, member.Identity{}) {
		c.node.Send(to, &message.Commit{View: c.views.Decided, Active: c.views.ActiveNumber()})
	}
}

// SendPages sends a burst of pages of the newest decided view, starting at entry first. If the
// whole view fits into one message, it sends nothing and reports false. The pages carry a joiner's
// record r and the identity before a recovery, unless these are zero.
func (c *Consensus) SendPages(to member.Node, first int, r *memberstate.Record, from member.Identity) bool {
	list := message.Pages(c.views.Decided, first, c.cfg.MaxMessage, PagesPerRequest)
	if first == 0 && len(list) <= 1 {
		return false
	}
	c.sendPages(to, list, r, from)
	return true
}

func (c *Consensus) sendPages(to member.Node, list []*message.Page, r *memberstate.Record, from member.Identity) {
	for _, p := range list {
		p.Active, p.Record, p.From = c.views.ActiveNumber(), r, from
		if r != nil {
			p.Ages = c.views.Ages(c.now())
		}
		c.node.Send(to, p)
	}
}

// onLack sends the newest decided view, or its remaining pages, to a node that asks for it.
func (c *Consensus) onLack(from member.Node, l *message.Lack) {
	switch v := c.views.Decided; {
	case l.Number > v.Number:
	case l.Term == memberstate.Term{}:
		c.SendView(from)
	case l.First > 0 && l.Number == v.Number && l.Term == v.Term:
		c.SendPages(from, int(l.First), nil, member.Identity{})
	default: // in pages even if one is enough: a node that joins or follows a recovery refuses a Commit
		c.sendPages(from, message.Pages(v, 0, c.cfg.MaxMessage, PagesPerRequest), nil, member.Identity{})
	}
}

// CompareViews handles the numbers of a peer's newest decided and active views. It sends what the
// peer lacks, and reports whether this node is behind.
func (c *Consensus) CompareViews(from member.Node, view, active uint64) (behind, again bool) {
	decided, mine := c.views.Decided.Number, c.views.ActiveNumber()
	if p := c.cfg.Peers.Link(from); p != nil && view > p.Decided {
		p.Decided, again = view, true
	}
	switch {
	case view+1 < decided:
		c.SendView(from)
		return false, again
	case view < decided, view == decided && active < mine: // most have the view from its broadcast; else they ask
		c.node.Send(from, c.decidedCommit())
		return false, again
	}
	return view > decided || active > mine, again
}
