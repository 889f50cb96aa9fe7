package multiraft

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// A removed replica is destroyed only when the leader sends Gone. By then a majority of the remaining voters
// has stored that the removal is committed, so its vote and data are no longer needed. Having the removal in
// their logs is not enough, because a replica counts votes by its applied configuration. The leader sends Gone
// once, and again on request. The only exception follows a restore: see dropIfDiverged.

// proposeRemovalBarrier appends an empty entry after a removal was applied. A replica stores the
// commit index of a configuration change immediately, so one that acknowledges this entry knows of
// the removal.
func (g *group) proposeRemovalBarrier() {
	g.removalBarrier = g.lastIndex + 1
	_ = g.rn.Propose(nil) // refused if this node itself was removed, and leads no more
}

// notifyRemoved sends Gone to removed members, once the group no longer needs them.
func (g *group) notifyRemoved() {
	if len(g.unnotified) == 0 {
		return
	}
	left := g.unnotified[:0]
	for _, id := range g.unnotified {
		if !g.maybeSendGone(id) {
			left = append(left, id)
		}
	}
	g.unnotified = left
}

// maybeSendGone tells a former member to destroy its replica if that is safe, and reports whether
// it did. It skips one that is being added again, which could be a voter when the message arrives.
func (g *group) maybeSendGone(to uint64) bool {
	if !g.established || g.conf.isMember(to) || g.pendingConf.member == to {
		return false
	}
	if g.quorumIndex(g.conf.voters) < max(g.conf.index, g.removalBarrier) {
		return false
	}
	if !slices.Contains(g.removedInTerm, to) {
		g.removedInTerm = append(g.removedInTerm, to) // it may return in a later term only
	}
	g.sendItem(to, &groupspb.Item{Gone: &groupspb.Gone{Term: g.term}}, 0)
	return true
}

// askIfRemoved runs after an election timeout, since this node may have missed its own removal. It
// asks the planned members and the voters that it knows.
func (g *group) askIfRemoved() {
	ids := g.conf.voters
	if planned := g.placement(); planned != nil {
		if slices.Contains(planned.Members, g.m.cfg.Self) {
			return
		}
		ids = slices.Compact(sorted(append(slices.Clone(ids), planned.Members...)))
	}
	for _, id := range ids {
		g.sendItem(id, &groupspb.Item{Ask: &groupspb.Ask{Term: g.term}}, 0)
	}
	g.deadline = g.m.now.Add(g.electionTimeout())
}

// handleAsk answers askIfRemoved at the leader. A sender whose failed campaign raised its term
// would ignore a lower one, so the leader first renews its term.
func (g *group) handleAsk(from uint64, in *groupspb.Ask) error {
	if !g.isLeader() || !g.established || g.conf.isMember(from) {
		return nil
	}
	if in.Term > g.term && in.Term < 1<<62 {
		if g.drained() && g.transfer.transferee == 0 {
			g.term = in.Term
			g.renewTerm()
		}
		return nil
	}
	g.maybeSendGone(from)
	return nil
}

// handleGone destroys the replica. It ignores a message of an older term, which may be about an
// earlier membership.
func (g *group) handleGone(_ uint64, in *groupspb.Gone) error {
	if in.Term < g.term || in.Term >= 1<<62 || g.blank() {
		return nil
	}
	if !g.m.without.renewFirst {
		// A late snapshot of that term would bring back a voter that lacks what it acknowledged.
		g.raiseTerm(in.Term + 1)
	}
	if g.rn == nil {
		return ErrBroken
	}
	g.destroy()
	return nil
}

// destroy replaces the replica with a blank one that has its term and vote, and that the group may fill again.
// A recovery continues, because the node may have rejoined the group during the period that its disk has lost.
func (g *group) destroy() {
	g.stopLeading()
	g.discardStream()
	g.m.timers.Remove(g)
	term, vote := g.termAndVote()
	g.write(Write{Destroy: true, Hard: true, Term: term, Vote: vote})
	g.m.nextBatch.sync = true
	g.rn, g.state, g.lead = nil, 0, 0
	g.publishRoleAndRoute()
	if _, err := g.m.openGroup(Stored{Shard: g.shard, Group: g.id, Term: term, Vote: vote}); err != nil {
		panic(err) // an empty replica cannot fail to open
	}
	g.m.groups[g.shard].recovering = g.recovering
}

// termAndVote reads both from the library, which may be ahead of its last Ready.
func (g *group) termAndVote() (term, vote uint64) {
	s := g.rn.BasicStatus()
	return s.GetTerm(), s.GetVote()
}
