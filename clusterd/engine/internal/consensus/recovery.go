package consensus

import (
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// A cluster that has lost its quorum goes on with a view that no quorum has decided, under
// a new identity. Whether it may is for the caller to say.

// RecoveryTerm returns the term of such a view: above all that this node has heard of.
func (c *Consensus) RecoveryTerm() member.Term {
	return member.Term{Counter: max(c.views.Promised.Counter, c.proposer.highestCounter) + 1, Leader: c.cfg.Self}
}

// Adopt takes such a view as decided. What was in flight is void.
func (c *Consensus) Adopt(v *member.View) {
	c.proposer = proposer{}
	c.views.Promised, c.views.Ballot, c.views.Acked = v.Term, member.Term{}, nil
	c.Learn(v)
}

// LeadRecovery has this node see to it that the adopted view becomes active. from is the former
// identity. Nobody has to wait for the leases of the nodes in ended.
func (c *Consensus) LeadRecovery(from member.Identity, ended []member.Node) {
	c.ended = map[member.Node]bool{}
	for _, n := range ended {
		c.ended[n] = true
	}
	c.proposer.ballot.Propose(c.views.Decided, nil, c.cfg.Self, false)
	c.proposer.recovery = &message.Recovered{From: from, View: c.views.Decided}
}

// Recovery returns what tells others of the recovery that this node led; nil = it led none.
func (c *Consensus) Recovery() *message.Recovered { return c.proposer.recovery }
