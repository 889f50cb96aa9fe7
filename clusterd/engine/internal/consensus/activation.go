package consensus

import (
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// activate sees the decided view become active: when all its voters know it.
// Whoever led it does so, and the leader of the day if that one is gone.
func (c *Consensus) activate() {
	l := &c.lead
	v := c.views.Decided
	mine := l.ballot.Proposal != nil && l.ballot.Proposal.Number == v.Number
	if c.views.Settled() || !mine && !c.Leads() {
		return
	}
	if patience := c.changed.Add(c.cfg.Retry); !mine && c.now().Before(patience) {
		c.DriveAt(patience) // whoever led it is likely at work
		return
	}
	missing := c.missing(v, mine)
	if len(missing) == 0 {
		if from := c.fenced(mine); c.now().Before(from) {
			c.DriveAt(from)
			return
		}
		c.Activate(v.Number)
		l.ballot.Done()
		c.launch(broadcastID{commitBroadcast, v.Term, v.Number}, c.commit(), c.otherMembers())
		c.node.Led()
		return
	}
	if !c.now().Before(l.remind) {
		l.remind = c.now().Add(c.cfg.Retry)
		for _, n := range missing {
			c.inform(n)
		}
		c.poll(missing)
	}
	c.DriveAt(l.remind)
}

// inform tells the decided view to who does not know it. Who has not come along since a
// recovery is in the branch before it, and would refuse a plain Commit.
func (c *Consensus) inform(n member.Node) {
	r, p := c.lead.recovery, c.cfg.Peers.Link(n)
	switch {
	case r == nil || p != nil && p.Decided >= r.View.Number:
		c.sendCommit(n)
	case !c.SendPages(n, 0, nil, r.From):
		c.node.Send(n, &message.Recovered{From: r.From, View: c.views.Decided})
	}
}

// missing returns who may host by the decided view, voter or not, and has not shown
// that it knows it.
func (c *Consensus) missing(v *member.View, mine bool) []member.Node {
	var missing []member.Node
	if c.without(rules.V4All) {
		return nil
	}
	for i := range v.Members {
		m := &v.Members[i]
		if !m.Status.Hosts() || m.Node == c.cfg.Self || mine && c.lead.ballot.Acked(m.Node) {
			continue
		}
		if p := c.cfg.Peers.Link(m.Node); p == nil || p.Decided < v.Number {
			missing = append(missing, m.Node)
		}
	}
	return missing
}

// helpers is how many others are asked about those who do not answer.
const helpers = 3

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
		if member.Among(missing, n) || !c.node.Reachable(n) {
			continue
		}
		c.node.Send(n, &message.Poll{View: c.views.Decided.Number, Nodes: missing})
		if asked++; asked == helpers {
			return
		}
	}
}

// onPoll vouches for those that are known to know the view and passes it on to
// the others.
func (c *Consensus) onPoll(from member.Node, q *message.Poll) {
	if q.View > c.views.Decided.Number {
		c.node.Behind(from)
		return
	}
	var vouched []member.Node
	for _, n := range q.Nodes {
		switch p := c.cfg.Peers.Link(n); {
		case p == nil:
		case p.Decided >= q.View:
			vouched = append(vouched, n)
		default:
			c.sendCommit(n)
		}
	}
	if len(vouched) > 0 {
		c.node.Send(from, &message.Vouch{View: q.View, Nodes: vouched})
	}
}

// onVouch believes what a helper has heard.
func (c *Consensus) onVouch(v *message.Vouch) {
	for _, n := range v.Nodes {
		if p := c.cfg.Peers.Link(n); p != nil && v.View > p.Decided && v.View <= c.views.Decided.Number {
			p.Decided = v.View
			c.news = true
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
