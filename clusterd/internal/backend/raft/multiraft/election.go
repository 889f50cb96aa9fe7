package multiraft

import (
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// campaignTransfer is the library's context on the vote requests of a transferee. Such a vote is
// forced: the leader has released its lease, so the guard does not apply.
const campaignTransfer = "CampaignTransfer"

// randomJitter returns an election jitter. Each voter except the last leader has its own interval
// of Timing.Jitter, so split votes are rare. The order differs from shard to shard, which spreads
// the shards of a lost node over the others. Within its interval the jitter is random, since nodes
// may disagree on who the voters are.
func (g *group) randomJitter() time.Duration {
	spread, n, rank := int64(g.m.cfg.Timing.Jitter), int64(0), int64(0)
	for _, id := range g.conf.voters {
		switch {
		case id == g.guardLeader:
			continue
		case id == g.m.cfg.Self:
			rank = n
		}
		n++
	}
	n = max(n, 1)
	rank = (rank + int64(g.shard)) % n
	return time.Duration(spread*rank/n + g.m.rng.Int64N(max(spread/(2*n), 1)))
}

func (g *group) electionTimeout() time.Duration {
	return g.m.cfg.Timing.ElectionTimeout + g.m.standbyDelay() + g.jitter
}

// handleTimeout is called when the group's timer fires.
func (g *group) handleTimeout() {
	switch {
	case g.rn == nil:
		g.deadline = time.Time{}
	case g.isLeader():
		g.checkQuorum()
	case g.recovering:
		g.requestRecovery()
	case g.blank():
		g.deadline = time.Time{} // a message from a leader restarts the timer
	default:
		g.askIfRemoved()
		g.askIfPromoted()
		g.campaign()
	}
}

// campaign starts an election with a PreVote. The guard applies to the replica's own vote too.
func (g *group) campaign() {
	g.jitter = g.randomJitter()
	if g.m.now.Before(g.guardUntil) {
		g.deadline = g.guardUntil
		return
	}
	g.deadline = g.m.now.Add((g.m.cfg.Timing.Jitter + g.m.standbyDelay() + 2*g.jitter) * g.electionBackoff())
	if !g.conf.isVoter(g.m.cfg.Self) || g.m.disk == diskUnwritable || !g.fullyRecovered() {
		return
	}
	g.campaignStamp = g.m.stamp()
	g.failOnPanic(func() {
		_ = g.rn.ForgetLeader() // refused only in a mode that is not used
		_ = g.rn.Campaign()     // refused while a change of the configuration is unapplied
		g.syncStatus()          // a heartbeat may arrive before the next Ready, and must end the campaign
	})
	g.m.markDirty(g)
}

// requestVote sends a MsgVote once the candidate's term, vote and log are durable. The library does not wait
// for that, and can win without its own vote. After a crash the replica could then lead the same term again.
func (g *group) requestVote(msg *raftpb.Message) {
	g.m.nextBatch.afterWrites = append(g.m.nextBatch.afterWrites, afterWrite{g: g, done: func() {
		if g.rn != nil && g.term == msg.GetTerm() {
			g.send(msg)
		}
	}})
}

// awaitElection postpones the next campaign of a replica that has just voted. On slow disks it would
// otherwise abort that election, which needs two consecutive writes that may each wait for an earlier one.
func (g *group) awaitElection() {
	if !g.m.without.ownVoteFirst {
		g.setDeadline(maxTime(g.deadline, g.m.now.Add(min(4*g.m.writeTime, 2*g.m.cfg.Timing.ElectionTimeout))))
	}
}

// electionBackoff returns the factor on an election's timeout: the number of consecutive failed
// elections in which this replica has voted. Votes are stored before they count, so on slow disks
// each election would otherwise be cut short by the next.
func (g *group) electionBackoff() time.Duration {
	const maxBackoff = 16
	lastLogTerm := g.lastPosition().term
	if lastLogTerm >= g.lastFailedTerm {
		g.failedElections = 0
	}
	if g.vote != 0 && g.term > max(lastLogTerm, g.lastFailedTerm) {
		g.failedElections, g.lastFailedTerm = min(g.failedElections+1, maxBackoff), g.term
	}
	return time.Duration(max(g.failedElections, 1))
}

// maybeCampaignTransfer campaigns with forced votes if the leader has sent MsgTimeoutNow, and
// reports whether it did. The library drops that message while a configuration change is committed
// but not applied, such as this node's promotion. So it is retried until the term ends.
func (g *group) maybeCampaignTransfer() bool {
	if g.timeoutNowTerm != g.term || g.state != raft.StateFollower || !g.fullyRecovered() {
		return false
	}
	g.campaignStamp = g.m.stamp()
	_ = g.rn.Step(&raftpb.Message{
		Type: raftpb.MsgTimeoutNow.Enum(), From: new(g.lead), To: new(g.m.cfg.Self), Term: new(g.term),
	})
	return g.rn.HasReady()
}

// mayVote tells whether a candidate's request may reach the library.
func (g *group) mayVote(msg *raftpb.Message) bool {
	if g.blank() && g.recoveryTarget == (logPosition{}) && !g.m.without.blankRefuses {
		return false
	}
	if !g.fullyRecovered() && (logPosition{msg.GetLogTerm(), msg.GetIndex()}).less(g.recoveryTarget) ||
		msg.GetTerm() <= g.voteAboveTerm {
		return false
	}
	if string(msg.GetContext()) == campaignTransfer || g.m.without.guard {
		return true
	}
	if g.isLeader() {
		return !g.m.now.Before(g.leaseEnd())
	}
	return !g.m.now.Before(g.guardUntil) || g.guardLeader == msg.GetFrom()
}

// checkQuorum handles a leader's timeout. A leader that has not heard from a quorum steps down: its
// heartbeats may still arrive, and would keep the others from electing a new one.
func (g *group) checkQuorum() {
	t := g.m.cfg.Timing
	if g.queued > 0 { // a configuration change has held them back
		g.m.markDirty(g)
	}
	if tr := g.transfer; tr.transferee != 0 {
		g.m.markDirty(g)
		if tr.deadline.After(g.m.now) || tr.timeoutNowSent {
			g.deadline = maxTime(tr.deadline, g.m.now.Add(t.Heartbeat))
			return
		}
	}
	due := g.leaseEnd()
	if firstLeaseEnd := g.m.start.Add(time.Duration(g.electedStamp - 1)).Add(t.Lease); firstLeaseEnd.After(due) {
		due = firstLeaseEnd
	}
	due = due.Add(t.Jitter)
	if due.After(g.m.now) && !g.isIsolatedStandby() {
		g.deadline = due
		return
	}
	g.stepDown()
	g.deadline = g.m.now.Add(g.electionTimeout())
}

// stepDown ends this node's leadership within the term, by making the library check its quorum twice. The
// first check marks all members as inactive, so the second one fails.
func (g *group) stepDown() {
	for range 2 {
		g.step(&raftpb.Message{Type: raftpb.MsgCheckQuorum.Enum(), From: new(raft.LocalAppendThread)})
	}
	if g.rn != nil {
		g.syncStatus()
	}
}

// renewTerm ends the term and campaigns again at once. In the new term a removed member can be
// added again, and a member whose failed campaign raised its term accepts this leader. The votes
// may be forced: the guards that they override protect only this node's lease, which it gives up.
func (g *group) renewTerm() {
	self := g.m.cfg.Self
	g.raiseTerm(g.term + 1)
	if g.rn == nil {
		return
	}
	g.campaignStamp = g.m.stamp()
	g.step(&raftpb.Message{Type: raftpb.MsgTimeoutNow.Enum(), From: new(self), To: new(self), Term: new(g.term)})
	g.deadline = g.m.now.Add(g.electionTimeout())
	g.setDeadline(g.deadline)
}

func maxTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
