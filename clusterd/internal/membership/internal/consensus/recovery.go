package consensus

import (
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// A cluster that has lost its quorum goes on with a view that no quorum has decided, under
// a new identity. Whether it may is for the caller to say.

// RecoveryTerm returns the term for a recovery view, higher than all that this node has seen.
func (c *Consensus) RecoveryTerm() memberstate.Term {
	return memberstate.Term{Counter: max(c.views.Promised.Counter, c.proposer.highestCounter) + 1, Leader: c.cfg.Self}
}

// Adopt takes a recovery view as decided, and drops any proposal in flight. from is the former
// identity.
func (c *Consensus) Adopt(from member.Identity, v *memberstate.View) {
	c.proposer, c.recovery = proposer{}, &message.Recovered{From: from, View: v}
	c.views.Promised, c.views.Ballot, c.views.Acked = v.Term, memberstate.Term{}, nil
	c.Learn(v)
}

// LeadRecovery makes this node activate the adopted view. It does not wait for the leases of the
// nodes in ended.
func (c *Consensus) LeadRecovery(ended []member.Node) {
	c.ended = map[member.Node]bool{}
	for _, n := range ended {
		c.ended[n] = true
	}
	c.proposer.ballot.Propose(c.views.Decided, nil, c.cfg.Self, false)
}

// Recovery returns the message that announces the last recovery that this node led or followed;
// nil = none. Followers pass it on, because its leader may lack a link to a survivor.
func (c *Consensus) Recovery() *message.Recovered { return c.recovery }
