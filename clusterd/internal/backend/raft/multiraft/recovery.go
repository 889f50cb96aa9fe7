package multiraft

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// A replica whose disk is an old copy may have lost acknowledged entries and votes. It must recover
// first (Viewstamped Replication Revisited, section 4.3). Until then it neither votes nor
// campaigns, and answers no leader, so that no quorum counts it. It asks the others, and needs one
// of these:
//
//   - The reply of a leader that campaigned after it was first asked. A majority without this
//     replica elected it, so it has all acknowledged entries. A leader that campaigned earlier
//     first renews its term, which also resets this replica's match index.
//   - If there is no leader, the replies of a majority of the other voters, or of all of them if
//     some are recovering too. Each promises to reject earlier terms, so that an old leader can
//     commit nothing that the replies do not cover.
//
// Each acknowledged entry is in the log of a replica that answered. The newest position among these
// logs is the recovery target. Until its own log has reached the target, the replica votes only for
// candidates whose log has.

// recoveryState holds a replica's own recovery, and its promises to other recovering replicas.
type recoveryState struct {
	// recovering is set until the replica has learned its recovery target. Meanwhile it neither
	// votes, campaigns nor replies to a leader.
	recovering bool
	// leaderlessSince is when the recovery began, or when the last heartbeat arrived since then.
	leaderlessSince time.Time
	// lastSender is the node that sent this group's last heartbeat or Raft message, or 0.
	lastSender uint64
	// recoveryTerm is the term that the others are asked to promise. While it is 0, only a leader replies.
	recoveryTerm uint64
	// recoveryReplies holds the replies by sender. Invariant: all of them are for recoveryTerm.
	recoveryReplies map[uint64]*groupspb.RecoveryReply
	// recoveryTarget is the position that the log must reach before the replica may campaign. It is
	// reset to zero when the log has reached it.
	recoveryTarget logPosition
	// voteAboveTerm is the highest term in which the replica may have cast a vote that it has lost.
	voteAboveTerm uint64

	// promisedTerm is the last term that this replica entered only by promising it.
	// termBeforePromise is the last term that it entered otherwise.
	promisedTerm, termBeforePromise uint64
	// pendingReplies holds the replies that must wait until their promise is durable.
	pendingReplies []*groupspb.RecoveryReply
	// pendingRepliesTo holds their recipients. Invariant: both slices have the same length.
	pendingRepliesTo []uint64
}

// logPosition is the end of a log. Of two logs, the one with the greater position has all that was
// committed in the other.
type logPosition struct{ term, index uint64 }

func (p logPosition) less(o logPosition) bool {
	return p.term < o.term || p.term == o.term && p.index < o.index
}

// lastPosition is where the durable log ends.
func (g *group) lastPosition() logPosition {
	term, err := g.storage.Term(g.storage.lastIndex())
	if err != nil {
		panic(err) // the last index always has a term
	}
	return logPosition{term, g.storage.lastIndex()}
}

// recoveryTermMargin is how far recoveryTerm lies above every term that the replica has seen. It
// may have voted for a candidate that nobody else has heard of, and that has lost a few elections.
const recoveryTermMargin = 8

func (g *group) startRecovery() {
	if !g.recovering {
		g.recovering, g.leaderlessSince, g.recoveryTerm, g.recoveryReplies = true, g.m.now, 0, nil
		g.setDeadline(g.m.now)
	}
}

// lostAckedEntries reports whether a heartbeat commits entries that this replica has acknowledged
// and no longer has.
func (g *group) lostAckedEntries(hb groupHeartbeat) bool {
	return hb.commit > g.lastIndex && hb.term >= g.term && !g.isLeader() && !g.m.without.recovery
}

// mustRecoverFirst notes the sender of a message, and reports whether the replica has to ignore the
// message until it has recovered.
func (g *group) mustRecoverFirst(from uint64) bool {
	g.lastSender = from
	return g.recovering
}

// requestRecovery sends a Recovery to all possible members. It runs once per Timing.Heartbeat.
func (g *group) requestRecovery() {
	t, self := g.m.cfg.Timing, g.m.cfg.Self
	g.deadline = g.m.now.Add(t.Heartbeat)
	if g.recoveryTerm == 0 && g.m.now.Sub(g.leaderlessSince) >= t.ElectionTimeout &&
		(g.conf.isVoter(self) || g.lastSender != 0) {
		g.recoveryTerm = g.term + recoveryTermMargin
	}
	voters := g.mostUpToDateReply(g.replied()).GetVoters()
	g.m.awaitVoters(voters)
	ids := slices.Concat(g.conf.voters, voters, g.possibleMembers())
	if g.lastSender != 0 {
		ids = append(ids, g.lastSender)
	}
	ids = minus(slices.Compact(sorted(ids)), []uint64{self})
	for _, id := range ids {
		g.sendItem(id, &groupspb.Item{Recovery: &groupspb.Recovery{
			Boot: g.m.cfg.Boot, CurrentTerm: g.term, Term: g.recoveryTerm, Blank: g.blank(),
		}}, 0)
	}
	if g.recoveryTerm != 0 {
		g.maybeFinishRecovery()
	}
}

// handleRecovery answers a replica that has to recover.
func (g *group) handleRecovery(from uint64, in *groupspb.Recovery) error {
	p, err := g.m.ensurePeer(from)
	if err != nil || in.Term >= 1<<62 || in.CurrentTerm >= 1<<62 {
		return err
	}
	if p.recoveryBoot != in.Boot {
		p.recoveryBoot, p.recoveryStamp = in.Boot, g.m.stamp()
	}
	switch {
	case !g.isLeader():
		g.promiseTerm(from, in)
	case !g.conf.isMember(from) && in.Blank:
		if g.established && g.m.now.Before(g.leaseEnd()) { // the group does not depend on the sender
			reply := &groupspb.RecoveryReply{Boot: in.Boot, Term: g.term, Leads: true}
			if slices.Contains(g.removedInTerm, from) {
				reply.Term++
			}
			g.sendItem(from, &groupspb.Item{RecoveryReply: reply}, 0)
		}
	case !g.conf.isMember(from):
		return g.handleAsk(from, &groupspb.Ask{Term: in.CurrentTerm})
	case g.campaignStamp <= p.recoveryStamp || in.CurrentTerm > g.term:
		g.renewAboveTerm = max(g.renewAboveTerm, in.CurrentTerm, g.term)
		g.member(from).recovering = true
		g.m.markDirty(g)
	case g.termStartIndex != 0:
		g.sendItem(from, &groupspb.Item{RecoveryReply: &groupspb.RecoveryReply{
			Boot: in.Boot, Term: g.term, Leads: true, LastTerm: g.term, LastIndex: g.termStartIndex,
		}}, 0)
	}
	return nil
}

// promiseTerm makes the replica reject all terms before the requested one. It does nothing during
// the guard: there may be a leader, which will answer.
func (g *group) promiseTerm(to uint64, in *groupspb.Recovery) {
	if in.Term == 0 || g.m.now.Before(g.guardUntil) {
		return
	}
	if g.promisedTerm != g.term {
		g.termBeforePromise = g.term
	}
	if g.term < in.Term {
		g.raiseTerm(in.Term)
		g.promisedTerm = in.Term
	}
	if g.rn == nil {
		return
	}
	g.pendingReplies = append(g.pendingReplies,
		&groupspb.RecoveryReply{Boot: in.Boot, RequestedTerm: in.Term, Promised: g.termBeforePromise < in.Term})
	g.pendingRepliesTo = append(g.pendingRepliesTo, to)
	g.m.markDirty(g)
}

// raiseTerm begins a later term, without a vote.
func (g *group) raiseTerm(term uint64) {
	self := g.m.cfg.Self
	g.step(&raftpb.Message{Type: raftpb.MsgVote.Enum(), From: new(self), To: new(self), Term: new(term)})
}

// flushRecoveryReplies sends the pending replies once all earlier writes are durable. The replica
// may still acknowledge those to an earlier leader.
func (g *group) flushRecoveryReplies() {
	for i, a := range g.pendingReplies {
		to := g.pendingRepliesTo[i]
		g.m.nextBatch.afterWrites = append(g.m.nextBatch.afterWrites, afterWrite{g: g, done: func() {
			if g.rn == nil || g.m.groups[g.shard] != g {
				return
			}
			end := g.lastPosition()
			a.Voters, a.FormerVoters = g.votersInLog()
			if end.less(g.recoveryTarget) { // it reports the log that it lost, whose voters it does not know
				end, a.Voters, a.FormerVoters = g.recoveryTarget, nil, nil
			}
			a.Term, a.LastTerm, a.LastIndex, a.Recovering = g.term, end.term, end.index, g.recovering
			g.sendItem(to, &groupspb.Item{RecoveryReply: a}, 0)
		}})
	}
	g.pendingReplies, g.pendingRepliesTo = nil, nil
}

// Voters returns the voters of the newest stored configuration, and of the newest one known to be
// committed. Until a change is committed, the voters before it may go on without it.
func (s Stored) Voters() (newest, committed []uint64) {
	newest, committed = s.Snapshot.Voters, s.Snapshot.Voters
	for _, e := range s.Entries {
		if e.Kind == Change && e.Index > s.Snapshot.Index {
			newest = votersAfter(newest, toRaft(e))
			if e.Index <= s.Commit {
				committed = newest
			}
		}
	}
	return newest, committed
}

// votersInLog returns the voters of the log's newest configuration and, if that is not committed, of the
// previous one. The previous one is committed, because only one change is made at a time.
func (g *group) votersInLog() (newest, former []uint64) {
	newest = g.conf.voters
	for _, e := range g.storage.log {
		if e.GetIndex() > g.conf.index && e.GetType() == raftpb.EntryConfChangeV2 {
			newest, former = votersAfter(newest, e), newest
			if e.GetIndex() <= g.commit {
				former = nil
			}
		}
	}
	return newest, former
}

// votersAfter returns the voters that result from a configuration change.
func votersAfter(voters []uint64, e *raftpb.Entry) []uint64 {
	var cc raftpb.ConfChangeV2
	if err := proto.Unmarshal(e.GetData(), &cc); err != nil {
		return voters // an invalid entry stops the replica when it is applied
	}
	for _, c := range cc.GetChanges() {
		switch c.GetType() {
		case raftpb.ConfChangeAddNode:
			voters = plus(voters, c.GetNodeId())
		case raftpb.ConfChangeRemoveNode:
			voters = minus(voters, []uint64{c.GetNodeId()})
		}
	}
	return voters
}

// handleRecoveryReply handles a reply to this replica's Recovery.
func (g *group) handleRecoveryReply(from uint64, in *groupspb.RecoveryReply) error {
	if !g.recovering || in.Boot != g.m.cfg.Boot || in.Term >= 1<<62 {
		return nil
	}
	end := logPosition{in.LastTerm, in.LastIndex}
	switch {
	case in.Leads && in.LastIndex == 0:
		g.raiseTerm(max(g.term, in.Term)) // it is no member, and must reject late snapshots: see handleGone
		g.finishRecovery(end, 0, false)
	case in.Leads && in.Term >= g.term:
		g.step(&raftpb.Message{ // adopt the term, to reject earlier leaders
			Type: raftpb.MsgHeartbeat.Enum(), From: new(from), To: new(g.m.cfg.Self),
			Term: new(in.Term), Commit: new(uint64(0)),
		})
		g.finishRecovery(end, in.Term, false)
	case in.Leads || g.recoveryTerm == 0 || in.RequestedTerm != g.recoveryTerm:
	default:
		if g.recoveryReplies == nil {
			g.recoveryReplies = map[uint64]*groupspb.RecoveryReply{}
		}
		g.recoveryReplies[from] = in
		g.maybeFinishRecovery()
	}
	return nil
}

func (g *group) replied() []uint64 { return slices.Sorted(maps.Keys(g.recoveryReplies)) }

// mostUpToDateReply returns the reply with the newest log among these nodes and this one. It skips
// replies that report only a recovery target, and copies of non-voters. Of equal logs it prefers one
// whose last configuration is known to be committed.
func (g *group) mostUpToDateReply(ids []uint64) *groupspb.RecoveryReply {
	end := g.lastPosition()
	best := &groupspb.RecoveryReply{LastTerm: end.term, LastIndex: end.index, Recovering: true}
	best.Voters, best.FormerVoters = g.votersInLog()
	if isCopyOfNonVoter(g.m.cfg.Self, best) {
		best = new(groupspb.RecoveryReply)
	}
	for _, id := range ids {
		a := g.recoveryReplies[id]
		bestEnd, replyEnd := logPosition{best.LastTerm, best.LastIndex}, logPosition{a.GetLastTerm(), a.GetLastIndex()}
		if len(a.GetVoters()) == 0 || isCopyOfNonVoter(id, a) {
			continue
		}
		if bestEnd.less(replyEnd) || bestEnd == replyEnd && len(a.FormerVoters) < len(best.FormerVoters) {
			best = a
		}
	}
	return best
}

// possibleMembers returns the nodes that may know more of the group: its learners, its planned
// members, and all peers.
func (g *group) possibleMembers() []uint64 {
	ids := slices.Clone(g.conf.learners)
	if w := g.placement(); w != nil {
		ids = append(ids, w.Members...)
	}
	for _, p := range g.m.peers {
		ids = append(ids, p.id)
	}
	return slices.Compact(sorted(ids))
}

// maybeFinishRecovery ends the recovery if the replies cover all acknowledged entries. It takes the
// voters from the newest log: no later configuration was ever in force without one of them.
func (g *group) maybeFinishRecovery() {
	newest := g.mostUpToDateReply(g.replied())
	if !slices.Contains(slices.Concat(newest.Voters, newest.FormerVoters), g.m.cfg.Self) {
		return // it is no longer a voter: a leader will catch it up or send Gone
	}
	for _, id := range g.replied() { // only a voter asks again: each promise ends an election
		if a := g.recoveryReplies[id]; !a.Promised {
			g.recoveryTerm, g.recoveryReplies = max(g.recoveryTerm, a.Term)+recoveryTermMargin, nil
			g.setDeadline(g.m.now)
			return
		}
	}
	enough, copies := g.recoveryQuorum(newest.Voters)
	if len(newest.FormerVoters) > 0 && !g.removedVoterDestroyed(newest) {
		formerEnough, formerCopies := g.recoveryQuorum(newest.FormerVoters)
		enough, copies = enough && formerEnough, copies || formerCopies
	}
	if !enough || copies && !g.nobodyKnowsMore(slices.Equal(newest.Voters, []uint64{g.m.cfg.Self})) {
		return
	}
	if !copies && g.votersLackConf(newest) {
		return
	}
	g.raiseTerm(max(g.term, g.recoveryTerm))
	g.finishRecovery(g.newestVoterLog(newest), g.recoveryTerm, copies)
}

// newestVoterLog returns the recovery target. It leaves out a learner whose promotion is not known
// to be committed, which cannot campaign. The former voters have all that is committed in its log.
func (g *group) newestVoterLog(newest *groupspb.RecoveryReply) (target logPosition) {
	for _, id := range slices.Concat(newest.Voters, newest.FormerVoters) {
		a := g.recoveryReplies[id]
		learner := len(newest.FormerVoters) > 0 && !slices.Contains(newest.FormerVoters, id) && len(a.GetVoters()) > 0
		if end := (logPosition{a.GetLastTerm(), a.GetLastIndex()}); !learner && !isCopyOfNonVoter(id, a) && target.less(end) {
			target = end
		}
	}
	return target
}

// votersLackConf reports whether a committed configuration is known only to replicas that are no
// voters in it. The voters must not go on from their own logs: a voter that it removed would be
// one again, with a state that has commands they lack.
func (g *group) votersLackConf(newest *groupspb.RecoveryReply) bool {
	best := g.mostUpToDateReply(newest.Voters)
	return len(newest.FormerVoters) == 0 &&
		!slices.Equal(best.Voters, newest.Voters) && !slices.Equal(best.FormerVoters, newest.Voters)
}

// removedVoterDestroyed reports whether a voter that the newest configuration removes has destroyed
// its replica. That proves the configuration committed, so the former one no longer counts.
func (g *group) removedVoterDestroyed(newest *groupspb.RecoveryReply) bool {
	return slices.ContainsFunc(minus(newest.FormerVoters, newest.Voters), func(id uint64) bool {
		a := g.recoveryReplies[id]
		return a != nil && a.LastIndex == 0 && !a.Recovering
	})
}

// recoveryQuorum reports whether enough of the other voters have replied: a majority, or all if too
// many of them are copies too. A blank replica counts only as a copy: otherwise it may have
// destroyed its log.
func (g *group) recoveryQuorum(voters []uint64) (enough, copies bool) {
	others, replied, intact := minus(voters, []uint64{g.m.cfg.Self}), 0, 0
	for _, id := range others {
		if a := g.recoveryReplies[id]; a.GetLastIndex() > 0 || a.GetRecovering() {
			replied++
			if !a.Recovering {
				intact++
			}
		}
	}
	copies = intact <= len(others)/2
	return !copies || replied == len(others), copies
}

// finishRecovery lets the replica take part again.
func (g *group) finishRecovery(target logPosition, voteAboveTerm uint64, copies bool) {
	if g.rn == nil {
		return
	}
	g.recovering, g.recoveryReplies, g.recoveryTarget, g.voteAboveTerm = false, nil, target, voteAboveTerm
	g.m.out.Recoveries = append(g.m.out.Recoveries, Recovery{Shard: g.shard, Copies: copies})
	g.setDeadline(g.m.now.Add(g.electionTimeout()))
	g.m.markDirty(g)
}

// fullyRecovered reports whether the recovery has ended and the log has reached its target.
func (g *group) fullyRecovered() bool {
	if g.recoveryTarget != (logPosition{}) && !g.lastPosition().less(g.recoveryTarget) {
		g.recoveryTarget = logPosition{}
	}
	return !g.recovering && g.recoveryTarget == logPosition{}
}

// Recovering returns how many local replicas are recovering or still lack entries that they lost.
// At 0 the storage no longer counts as a copy: see [Config.Copied].
func (m *Machine) Recovering() int {
	n := 0
	for _, g := range m.groups {
		if g != nil && g.rn != nil && !g.fullyRecovered() {
			n++
		}
	}
	return n
}
