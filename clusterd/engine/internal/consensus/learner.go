package consensus

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// How a node learns that a view is decided or active, and tells others.

// Burst is how many pages of a view answer one question.
const Burst = 4

// Learn takes a view that is known to be decided. What it removes is
// gone for good.
func (c *Consensus) Learn(v *member.View) {
	if !c.views.Learn(v, c.now(), c.cfg.Tombstones) {
		return
	}
	c.lead.ballot.Decided(v)
	c.lead.resend = time.Time{} // a prepare round for this view need not wait for that of the last
	c.changed = c.now()
	c.node.Decided(v)
}

// Activate takes the newest decided view as active if it has that number.
func (c *Consensus) Activate(number uint64) {
	if !c.views.Activate(number) {
		return
	}
	c.ended = nil
	c.lead.rest = time.Time{} // whoever was at work is done
	c.changed = c.now()
	c.node.Activated(c.views.Active)
}

// onCommit learns a decided view, and answers while the sender still has to
// find out who knows it.
func (c *Consensus) onCommit(from member.Node, m *message.Commit) error {
	view, err := c.committed(m)
	if err != nil {
		return err
	}
	if view == nil {
		if i := slices.IndexFunc(m.Change.Removed, func(t member.Tombstone) bool { return t.Node == c.cfg.Self }); i >= 0 {
			c.node.End(m.Change.Removed[i].Cause) // whoever told it may be the last one, and end now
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
		c.passOn(from, broadcastID{commitBroadcast, view.Term, view.Number}, m, m.Leg)
	} else if m.Active < view.Number && view.Number <= c.views.Decided.Number {
		c.node.Answer(from)
	}
	c.resume()
	return nil
}

// committed returns the view of a commit; nil where this node lacks what it is
// the difference to.
func (c *Consensus) committed(m *message.Commit) (view *member.View, err error) {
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
		c.views.Keep(m.Change)
	}
	if view != nil && m.Active > view.Number {
		return nil, fmt.Errorf("view %d active before it is decided", m.Active)
	}
	return view, nil
}

// commit tells of the newest decided view to those who most likely know the one
// before it.
func (c *Consensus) commit() *message.Commit {
	return c.commitOf(c.views.Decided)
}

func (c *Consensus) commitOf(v *member.View) *message.Commit {
	if p := c.views.Kept(v); p != nil {
		return &message.Commit{Change: p, Active: c.views.ActiveNumber()}
	}
	if len(message.Pages(v, 0, c.cfg.MaxMessage, 2)) <= 1 {
		return &message.Commit{View: v, Active: c.views.ActiveNumber()}
	}
	// It does not fit into a message. A difference to no view that anybody has
	// names it all the same: who knows it needs no more, who does not asks.
	name := &member.Patch{Base: v.Number - 1, Head: *v}
	name.Head.Members, name.Head.Removed = nil, nil
	return &message.Commit{Change: name, Active: c.views.ActiveNumber()}
}

// sendCommit tells one node of the newest decided view.
func (c *Consensus) sendCommit(to member.Node) {
	if c.views.Kept(c.views.Decided) != nil {
		c.node.Send(to, c.commit())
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

// SendPages sends a node a burst of pages of the newest decided view, as they
// follow on what it has. It sends nothing, and reports false, if all of a view
// fits into one message. The pages carry the record of a joiner, or the identity from
// which a recovery leads, if these are not zero.
func (c *Consensus) SendPages(to member.Node, first int, r *member.Record, from member.Identity) bool {
	list := message.Pages(c.views.Decided, first, c.cfg.MaxMessage, Burst)
	if first == 0 && len(list) <= 1 {
		return false
	}
	for _, p := range list {
		p.Active, p.Record, p.From = c.views.ActiveNumber(), r, from
		if r != nil {
			p.Ages = c.views.Ages(c.now())
		}
		c.node.Send(to, p)
	}
	return true
}

// onLack sends the newest decided view in full to who cannot make it of what it
// has, or what it lacks of it.
func (c *Consensus) onLack(from member.Node, l *message.Lack) {
	switch v := c.views.Decided; {
	case l.Number > v.Number:
	case l.First > 0 && l.Number == v.Number && l.Term == v.Term:
		c.SendPages(from, int(l.First), nil, member.Identity{})
	default:
		c.SendView(from)
	}
}

// CompareViews takes what a peer says of the newest views that it knows decided and active.
// It sends the peer what that lacks, and reports whether this node is the one that is behind.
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
		c.node.Send(from, c.commit())
		return false, again
	}
	return view > decided || active > mine, again
}
