package consensus

import (
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// maybeActivate activates the decided view once all its Up and Leaving members know it. The
// proposer of the view does that, or the current leader if the proposer is gone.
func (c *Consensus) maybeActivate() {
	l := &c.proposer
	v := c.views.Decided
	proposedHere := l.ballot.Proposal != nil && l.ballot.Proposal.Number == v.Number
	if c.views.DecidedIsActive() || !proposedHere && !c.Leads() {
		return
	}
	if takeOverAt := c.changedAt.Add(c.cfg.Retry); !proposedHere && c.now().Before(takeOverAt) {
		c.DriveAt(takeOverAt) // its proposer is probably still working on it
		return
	}
	missing := c.unconfirmedMembers(v, proposedHere)
	if len(missing) == 0 {
		if from := c.fencingDeadline(proposedHere); c.now().Before(from) {
			c.DriveAt(from)
			return
		}
		c.Activate(v.Number)
		l.ballot.ClearProposal()
		c.broadcast(broadcastID{commitBroadcast, v.Term, v.Number}, c.decidedCommit(), c.otherMembers())
		c.node.ActivatedAsLeader()
		return
	}
	if !c.now().Before(l.resendCommitAt) {
		l.resendCommitAt = c.now().Add(c.cfg.Retry)
		for _, n := range missing {
			c.sendDecided(n)
		}
		c.poll(missing)
	}
	c.DriveAt(l.resendCommitAt)
}

// sendDecided sends the decided view to a node that does not know it. A node that has not followed
// a recovery yet is on the former branch, and would refuse a plain Commit.
func (c *Consensus) sendDecided(n member.Node) {
	r, p := c.recovery, c.cfg.Peers.Link(n)
	switch {
	case r == nil || p != nil && p.Decided >= r.View.Number:
		c.sendCommit(n)
	case !c.SendPages(n, 0, nil, r.From):
		c.node.Send(n, &message.Recovered{From: r.From, View: c.views.Decided})
	}
}

// unconfirmedMembers returns the Up and Leaving members of v, voters or not, that have not shown
// that they know it.
func (c *Consensus) unconfirmedMembers(v *memberstate.View, proposedHere bool) []member.Node {
	var missing []member.Node
	if c.without(rules.V4All) {
		return nil
	}
	for i := range v.Members {
		m := &v.Members[i]
		if !m.Status.Hosts() || m.Node == c.cfg.Self || proposedHere && c.proposer.ballot.Acked(m.Node) {
			continue
		}
		if p := c.cfg.Peers.Link(m.Node); p == nil || p.Decided < v.Number {
			missing = append(missing, m.Node)
		}
	}
	return missing
}

// pollHelpers is how many others are asked about those who do not answer.
const pollHelpers = 3

// poll asks some others about those who do not answer: they may have a link
// that this node lacks.
func (c *Consensus) poll(missing []member.Node) {
	nodes := c.otherMembers()
	if len(missing) >= len(nodes) {
		return
	}
	asked := 0
	first := c.cfg.Rand.IntN(len(nodes))
	for i := range nodes {
		n := nodes[(first+i)%len(nodes)]
		if member.Contains(missing, n) || !c.node.Reachable(n) {
			continue
		}
		c.node.Send(n, &message.Poll{View: c.views.Decided.Number, Nodes: missing})
		asked++
		if asked == pollHelpers {
			return
		}
	}
}

// onPoll vouches for those that are known to know the view and passes it on to
// the others.
func (c *Consensus) onPoll(from member.Node, q *message.Poll) {
	if q.View > c.views.Decided.Number {
		c.node.CatchUpFrom(from)
		return
	}
	var vouched []member.Node
	for _, n := range q.Nodes {
		switch p := c.cfg.Peers.Link(n); {
		case p == nil:
		case p.Decided >= q.View:
			vouched = append(vouched, n)
		default:
			c.sendDecided(n)
		}
	}
	if len(vouched) > 0 {
		c.node.Send(from, &message.Vouch{View: q.View, Nodes: vouched})
	}
}

// onVouch records which nodes know the view according to a helper.
func (c *Consensus) onVouch(v *message.Vouch) {
	for _, n := range v.Nodes {
		if p := c.cfg.Peers.Link(n); p != nil && v.View > p.Decided && v.View <= c.views.Decided.Number {
			p.Decided = v.View
			c.driveDue = true
		}
	}
}

// otherMembers returns all others that know the cluster, sorted by address.
func (c *Consensus) otherMembers() []member.Node {
	list := make([]member.Node, 0, len(c.views.Decided.Members))
	for n, present := range c.cfg.Peers.Others {
		if present {
			list = append(list, n)
		}
	}
	return list
}
