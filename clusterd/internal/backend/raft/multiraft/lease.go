package multiraft

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// The lease of a primary.
//
// A Beat from one node to another carries the sender's stamp and a groupHeartbeat for every group
// that it leads there. The receiver answers with an Echo: the same stamp, and the groups in which
// it follows the sender. In these it votes for nobody else during Timing.Guard, by its own clock.
// So no other primary can be elected for Timing.Lease after a stamp that a quorum has answered: the
// stamp is older than the guard, and Guard is longer than Lease by twice the drift.
//
// A groupHeartbeat stands for Raft's MsgHeartbeat. One that changes nothing is answered without a
// call into the library. So an idle group costs a comparison at the follower and an assignment at
// the leader.

// electionState decides when a replica may vote and when it campaigns.
type electionState struct {
	// The replica votes only for guardLeader until guardUntil.
	guardUntil  time.Time
	guardLeader uint64
	// deadline is when the group's timer fires: a follower's election timeout, or a leader's next
	// quorum check.
	deadline time.Time
	// jitter is part of the election timeout until the next election.
	jitter time.Duration
	// campaignStamp is when the replica last campaigned.
	campaignStamp int64
	// failedElections counts consecutive elections without a winner, up to lastFailedTerm.
	failedElections, lastFailedTerm uint64
	// timeoutNowTerm is the term of the last MsgTimeoutNow that the replica accepted.
	timeoutNowTerm uint64
}

// groupHeartbeat is one group's part of a Beat.
type groupHeartbeat struct {
	shard               uint32
	group, term, commit uint64
	// lag is how far the leader's retention floor is below commit.
	lag uint64
}

// bcastHeartbeats queues the heartbeats of all groups led here.
func (m *Machine) bcastHeartbeats() {
	for _, g := range m.leading {
		g.bcastHeartbeat()
	}
}

// bcastHeartbeat queues a heartbeat to each member, for the next Ready.
func (g *group) bcastHeartbeat() {
	for i := range g.members {
		if mem := &g.members[i]; mem.peer != nil {
			mem.peer.heartbeats, mem.peer.needsEcho = append(mem.peer.heartbeats, g), true
		}
	}
}

// heartbeatFor returns the group's heartbeat for a member. The commit index is capped at the
// member's match index, since its log may differ from the leader's beyond that.
func (g *group) heartbeatFor(id uint64) (groupHeartbeat, bool) {
	if !g.isLeader() || g.leaseReleased {
		return groupHeartbeat{}, false
	}
	mem := g.member(id)
	if mem == nil {
		return groupHeartbeat{}, false
	}
	hb := groupHeartbeat{shard: g.shard, group: g.id, term: g.term, commit: min(mem.match, g.commit)}
	if g.onRows {
		hb.lag = hb.commit - min(g.floor, hb.commit)
	}
	return hb, true
}

// handleHeartbeat handles one group's heartbeat and reports whether to acknowledge it.
func (m *Machine) handleHeartbeat(from uint64, hb groupHeartbeat) bool {
	g := m.groups[hb.shard]
	if g == nil {
		g = m.openBlank(hb.shard, hb.group)
	}
	if g == nil || g.rn == nil || !g.acceptGroupID(hb.group) {
		return false
	}
	if g.lostAckedEntries(hb) {
		g.startRecovery()
	}
	if g.mustRecoverFirst(from) {
		g.leaderlessSince = g.m.now
		return false
	}
	if g.term != hb.term || g.lead != from || g.commit < min(hb.commit, g.storage.lastIndex()) {
		g.stepHeartbeat(from, hb)
		if g.rn == nil || g.term != hb.term || g.lead != from {
			return false
		}
	}
	g.recordLeaderContact()
	g.adoptFloor(hb.commit - min(hb.lag, hb.commit))
	return true
}

// stepHeartbeat passes a groupHeartbeat to the library as a MsgHeartbeat.
func (g *group) stepHeartbeat(from uint64, hb groupHeartbeat) {
	msg := g.m.scratch.message(raftpb.MsgHeartbeat)
	msg.From, *msg.To = g.m.senderID(from), g.m.cfg.Self
	*msg.Term, *msg.Commit = hb.term, min(hb.commit, g.storage.lastIndex())
	g.step(msg)
	if g.rn != nil {
		g.syncStatus()
	}
}

// syncStatus reads the library's HardState and SoftState between two Readies.
func (g *group) syncStatus() {
	s := g.rn.BasicStatus()
	g.term, g.vote, g.commit = s.GetTerm(), s.GetVote(), s.GetCommit()
	g.setSoftState(s.Lead, s.RaftState)
}

// recordLeaderContact restarts the election timeout and the guard.
func (g *group) recordLeaderContact() {
	now := g.m.now
	if g.guardLeader != g.lead {
		g.guardLeader = g.lead
		g.jitter = g.randomJitter()
	}
	g.setDeadline(now.Add(g.electionTimeout()))
	if !g.m.without.guard {
		g.guardUntil = now.Add(g.m.cfg.Timing.Guard())
	}
}

// startTimers starts the guard and the timer of a replica that was just opened. It may have
// answered a primary just before the restart, and does not know which one.
func (g *group) startTimers() {
	g.jitter = g.randomJitter()
	if !g.m.without.restartGuard && (g.recovering || !g.blank()) {
		g.guardUntil, g.guardLeader = g.m.now.Add(g.m.cfg.Timing.Guard()), 0
	}
	if g.recovering {
		g.leaderlessSince = g.m.now
		g.setDeadline(g.m.now)
		return
	}
	g.setDeadline(g.m.now.Add(g.electionTimeout()))
}

// handleHeartbeatResp records that a member has answered the heartbeat sent at stamp.
func (g *group) handleHeartbeatResp(from uint64, stamp int64) {
	mem := g.renewLease(from, stamp)
	if mem == nil {
		return
	}
	if stamp >= mem.ackedStamp {
		mem.ackedStamp, mem.rtt = stamp, time.Duration(g.m.stamp()-stamp)
	}
	if w := g.catchUpWindow(from); w != nil {
		w.acknowledge(stamp)
	}
	if mem.mayHaveLost(g, stamp) {
		g.stepHeartbeatResp(from)
	}
}

// renewLease counts a member's answer for the lease, and returns the member; nil if it does not count.
func (g *group) renewLease(from uint64, stamp int64) *member {
	mem := g.member(from)
	if !g.isLeader() || mem == nil || stamp < g.electedStamp {
		return nil
	}
	if g.m.without.ownStamp {
		stamp = g.m.stamp()
	}
	mem.leaseStamp, mem.lastAckAt = max(mem.leaseStamp, stamp), g.m.now
	g.markLeaseDirty()
	if !g.isPrimary() || len(g.awaitingQuorum) > 0 || len(g.awaitingAll) > 0 || g.hasLeaderWork() {
		g.m.markDirty(g)
	}
	return mem
}

// stepHeartbeatResp passes a MsgHeartbeatResp to the library, which then resends what the member
// lacks.
func (g *group) stepHeartbeatResp(id uint64) {
	if mem := g.member(id); mem != nil {
		mem.needsProbe = true
	}
	g.step(&raftpb.Message{
		Type: raftpb.MsgHeartbeatResp.Enum(), From: new(id), To: new(g.m.cfg.Self), Term: new(g.term),
	})
}

// leaseEnd is the end of the lease: T_f after the newest stamp that a quorum,
// with itself, answered.
func (g *group) leaseEnd() time.Time {
	if !g.isLeader() || g.leaseReleased {
		return time.Time{}
	}
	var buf [16]int64
	stamps := buf[:0]
	for _, mem := range g.members {
		if !mem.learner && mem.id != g.m.cfg.Self {
			stamps = append(stamps, mem.leaseStamp)
		}
	}
	if !g.conf.isVoter(g.m.cfg.Self) {
		return time.Time{}
	}
	need := (len(stamps) + 1) / 2 // a majority of the voters, without itself
	if need == 0 {
		return never
	}
	slices.Sort(stamps)
	s := stamps[len(stamps)-need]
	if s == 0 {
		return time.Time{}
	}
	return g.m.start.Add(time.Duration(s - 1)).Add(g.m.cfg.Timing.Lease)
}

// markLeaseDirty lists the shard in the next Ready.Leases.
func (g *group) markLeaseDirty() {
	if !g.leaseDirty {
		g.leaseDirty = true
		g.m.dirtyLeases = append(g.m.dirtyLeases, g)
	}
}

func (m *Machine) markLeasesDirty() {
	for _, g := range m.leading {
		g.markLeaseDirty()
	}
}

// CanServe tells whether this node is the shard's primary with a lease at now:
// only then may it answer for the shard. The shell asks before each message
// and each answer, with a clock that runs while the process is stopped.
func (m *Machine) CanServe(shard uint32, now time.Time) bool {
	_, end := m.Lease(shard)
	return now.Before(end)
}

// Lease returns the epoch in which this node is the primary and the end of its
// lease; the zero time if it is not the primary. It changes with every Step.
func (m *Machine) Lease(shard uint32) (term uint64, end time.Time) {
	if int(shard) >= len(m.groups) || m.groups[shard] == nil || !m.groups[shard].isPrimary() {
		return 0, time.Time{}
	}
	g := m.groups[shard]
	return g.term, g.leaseEnd()
}
