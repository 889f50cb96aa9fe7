package viewchain

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Chain is the newest part of the chain. Once a node is a member, Decided and Acked are
// set and
//
//	Active.Number <= Decided.Number <= Acked.Number <= Decided.Number+1
//
// because a proposal comes with the decided view before it.
type Chain struct {
	Promised      memberstate.Term  // no lower term is acknowledged
	Ballot        memberstate.Term  // under which Acked was acknowledged, while it is undecided
	Acked         *memberstate.View // the newest view acknowledged or known decided
	Decided       *memberstate.View // the newest view known decided
	Active        *memberstate.View // the newest view known active; nil = none yet
	DecidedAt     time.Time         // when this node learnt that Decided is decided
	PrevDecidedAt time.Time         // the same for the decided view before it

	cachedPatch *memberstate.Patch // the last difference between two views that came in or went out; nil = none
	ages        []age              // when views were learnt to be decided, oldest first
}

// ActiveNumber returns the number of the newest active view, 0 for none.
func (c *Chain) ActiveNumber() uint64 {
	if c.Active == nil {
		return 0
	}
	return c.Active.Number
}

// Converged reports whether the newest view known here is active.
func (c *Chain) Converged() bool { return c.Active != nil && c.Active == c.Acked }

// DecidedIsActive reports whether the newest decided view is active.
func (c *Chain) DecidedIsActive() bool { return c.Active == c.Decided }

// Removes reports whether a view that this node acknowledged removes n: its
// heartbeats are echoed no more, even before the view is decided.
func (c *Chain) Removes(n member.Node) bool {
	return c.Acked != c.Decided && c.Decided.Find(n) != nil && c.Acked.Find(n) == nil
}

// Compare orders the newest view here and the one that another node acknowledged under a
// ballot. Until a number is decided it may have several contents, which their ballots order.
func (c *Chain) Compare(number uint64, ballot memberstate.Term) int {
	if c.Acked.Number != number || c.Acked == c.Decided {
		return cmp.Compare(c.Acked.Number, number)
	}
	return c.Ballot.Compare(ballot)
}

// Acknowledge takes a proposal as the newest view, and reports whether it is another one.
func (c *Chain) Acknowledge(v *memberstate.View, ballot memberstate.Term) bool {
	c.Promised, c.Ballot = ballot, ballot
	former := c.Acked
	c.Acked = v
	return v != former
}

// Learn takes a view that is known to be decided, and reports whether it is a newer one. keep is
// the lifetime of tombstones, and so of the view's age.
func (c *Chain) Learn(v *memberstate.View, now time.Time, keep time.Duration) bool {
	if c.Decided != nil && v.Number <= c.Decided.Number {
		return false
	}
	c.Decided = v
	c.PrevDecidedAt, c.DecidedAt = c.DecidedAt, now
	if c.Acked == nil || c.Acked.Number <= v.Number {
		c.Acked, c.Ballot = v, memberstate.Term{}
	}
	c.recordAge(v.Number, now, keep)
	return true
}

// Activate takes the newest decided view as active if it has that number, and reports
// whether it was not before.
func (c *Chain) Activate(number uint64) bool {
	if number < c.Decided.Number || c.DecidedIsActive() {
		return false
	}
	c.Active = c.Decided
	return true
}
