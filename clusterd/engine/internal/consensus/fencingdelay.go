package consensus

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// Fencing by waiting (rule V4). A view that removes somebody is active, and what the
// removed hosted may start elsewhere, only when no lease of theirs can hold any
// more. From the moment when all voters have acknowledged the view none of them
// answers the removed, so the last lease that rests on an answer ends T_f later
// by the clock of its holder. The leader waits for T_w by its own, which is as
// long at the worst rates of the two: see [quorumlease.Lease.Fence].
//
// Mostly it need not wait. A node that crashed or was cut off has been silent
// for longer than that when it is removed, and every acknowledgement says so.

// unfenced reports whether somebody who may hold a lease was removed since the
// newest view that is known to be active. Who left had drained and holds none;
// who has shown that it ended holds none either.
func (c *Consensus) unfenced() bool {
	since := c.views.ActiveNumber()
	return !c.without(rules.V4Wait) && slices.ContainsFunc(c.views.Decided.Removed, func(t member.Tombstone) bool {
		return t.View > since && t.Cause != member.CauseLeft && !c.ended[t.Node]
	})
}

// fenced returns from when on the decided view may be active, now that all its
// voters know it; a time long past means at once.
func (c *Consensus) fenced(mine bool) time.Time {
	if !c.unfenced() {
		return time.Time{}
	}
	l := &c.lead
	if l.known != c.views.Decided.Number {
		l.known, l.knownAt = c.views.Decided.Number, c.now()
	}
	from := l.knownAt
	if since := c.leantSince(); mine && since.Before(from) && c.allQuiet() {
		from = since
	}
	return from.Add(c.cfg.Lease.Fence())
}

// leantSince returns since when no removed node can have got a lease, where all have been
// quiet. Whoever the view before removed was not asked about, and who has not heard of that
// view may lean on voters who are not asked any more: until that view was decided. Beside a
// lease outside the cluster the removed may have leaned on a former holder alone.
func (c *Consensus) leantSince() time.Time {
	switch {
	case c.without(rules.V4Base):
		return time.Time{}
	case c.cfg.External != nil && c.cfg.External.Since().After(c.views.Formerly) && !c.without(rules.LeaseWait):
		return c.cfg.External.Since()
	}
	return c.views.Formerly
}

// allQuiet reports whether every member of the decided view has acknowledged
// this leader's broadcast and said that it has answered none of the removed for T_w.
// Members that do not vote are asked too: one that has become Exiting may have
// passed its last lease on.
//
// They must be a quorum of the view before, too, together with such removed
// members as acknowledged and were as quiet: then every quorum that a removed
// member could lean on has one of them. It goes without saying when the survivors
// decided among themselves, and where leases come from the holder of the one outside. But
// one of two halves may decide with the help of somebody whom it removes, and the rest, who
// are a quorum with him, support each other until he hears of it.
func (c *Consensus) allQuiet() bool {
	b := &c.lead.ballot
	for i := range c.views.Decided.Members {
		if !b.Quiet(c.views.Decided.Members[i].Node) {
			return false
		}
	}
	return c.cfg.External != nil || c.without(rules.V4Quorum) || b.Base != nil && c.cfg.Downing.Quorum(b.Base, b.Quiet)
}

// quiet reports whether this node has answered nobody whom v removes for T_w.
func (c *Consensus) quiet(v *member.View) bool {
	if c.without(rules.V4Quiet) {
		return true
	}
	wait := c.cfg.Lease.Fence()
	for m, next := range member.Beside(c.views.Decided, v) {
		if m == nil || next != nil && next.UID == m.UID || m.Node == c.cfg.Self {
			continue
		}
		// Whom this node has no peer of it has answered nothing for longer, if it still deals with it.
		p := c.cfg.Peers.Link(m.Node)
		if p == nil || !p.Echoed.IsZero() && c.now().Sub(p.Echoed) < wait {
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
