package consensus

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Fencing by waiting (rule V4). A view that removes somebody is active, and what the removed hosted
// may start elsewhere, only when no lease of theirs can hold any more. From the moment when all
// voters have acknowledged the view none of them answers the removed, so the last lease that rests
// on an answer ends T_f later by the clock of its holder. The leader waits for T_w by its own,
// which is as long at the worst rates of the two: see [quorumlease.Lease.FencingDelay].
//
// Mostly it need not wait. A node that crashed or was cut off has been silent
// for longer than that when it is removed, and every acknowledgement says so.

// needsFencing reports whether a member that may hold a lease was removed since the newest view
// known to be active. A member that left has drained and holds none, nor does one that has sent
// Ended.
func (c *Consensus) needsFencing() bool {
	since := c.views.ActiveNumber()
	return !c.without(rules.V4Wait) && slices.ContainsFunc(c.views.Decided.Removed, func(t memberstate.Tombstone) bool {
		return t.View > since && t.Cause != member.CauseLeft && !c.ended[t.Node]
	})
}

// fencingDeadline returns from when on the decided view may be active, now that all its voters know
// it; a time long past means at once.
func (c *Consensus) fencingDeadline(proposedHere bool) time.Time {
	if !c.needsFencing() {
		return time.Time{}
	}
	l := &c.proposer
	if l.confirmedView != c.views.Decided.Number {
		l.confirmedView, l.confirmedAt = c.views.Decided.Number, c.now()
	}
	from := l.confirmedAt
	if since := c.quietSince(); proposedHere && since.Before(from) && c.allQuiet() {
		from = since
	}
	return from.Add(c.cfg.Lease.FencingDelay())
}

// quietSince returns the time after which no removed node can have got a lease, provided that all
// members are quiet. That is when the previous view was decided. The acks say nothing about nodes
// which that view removed, and a node that missed it may rely on former voters. With an external
// lease, a removed node may have relied on the former holder alone.
func (c *Consensus) quietSince() time.Time {
	switch {
	case c.without(rules.V4Base):
		return time.Time{}
	case c.cfg.External != nil && c.cfg.External.HeldSince().After(c.views.PrevDecidedAt) && !c.without(rules.LeaseWait):
		return c.cfg.External.HeldSince()
	}
	return c.views.PrevDecidedAt
}

// allQuiet reports whether every member of the decided view has acknowledged
// this leader's broadcast and said that it has answered none of the removed for T_w.
// Members that do not vote are asked too: one that has become Exiting may have
// passed its last lease on.
//
// The quiet nodes, removed ones included, must also be a quorum of the previous view. Then every
// quorum that could support a removed member contains one of them. That holds anyway when the
// survivors decided alone, and is not needed with an external lease. But one half may decide with
// the vote of a member that it removes. The other half is a quorum with that member, and keeps its
// leases until the member hears of the view.
func (c *Consensus) allQuiet() bool {
	b := &c.proposer.ballot
	for i := range c.views.Decided.Members {
		if !b.Quiet(c.views.Decided.Members[i].Node) {
			return false
		}
	}
	return c.cfg.External != nil || c.without(rules.V4Quorum) || b.Base != nil && c.cfg.Downing.Quorum(b.Base.Members, b.Quiet)
}

// isQuiet reports whether this node has answered nobody whom v removes for T_w.
func (c *Consensus) isQuiet(v *memberstate.View) bool {
	if c.without(rules.V4Quiet) {
		return true
	}
	wait := c.cfg.Lease.FencingDelay()
	for m, next := range memberstate.Beside(c.views.Decided, v) {
		if m == nil || next != nil && next.UID == m.UID || m.Node == c.cfg.Self {
			continue
		}
		// A listed node's link is dropped only after more than T_w without an echo, so a new link
		// counts as quiet. Nothing is known about a node that is no longer listed.
		p := c.cfg.Peers.Link(m.Node)
		if p == nil || !p.LastEchoedAt.IsZero() && c.now().Sub(p.LastEchoedAt) < wait {
			return false
		}
	}
	return true
}

// Ended notes that a removed node has stopped by itself: its lease is gone
// before the wait is over. Only removed nodes are believed, so that the set is
// bounded by the tombstones. It reports whether [Consensus.Drive] is due.
func (c *Consensus) Ended(from member.Node) (again bool) {
	if t := c.views.Decided.Tombstone(from.Address); t == nil || t.Node != from {
		return false
	}
	if c.ended == nil {
		c.ended = make(map[member.Node]bool)
	}
	c.ended[from] = true
	return true
}
