package groups

import (
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// The library sends each new commit index at once, in an append that each follower answers. That is
// half of all messages when writes come one by one. Nobody waits for a follower to apply, so these
// appends are dropped and the next entries carry the index. If none come soon, one heartbeat
// carries it for all such groups: durable.Peek reads a follower's state, and a follower frees disk
// space only by applying.

// commitDelay is how long a follower may not know that the end of its log is committed.
const commitDelay = 10 * time.Millisecond

// maybeDelayCommit reports whether to drop an append whose only news is the commit index. It
// schedules a heartbeat in its place.
func (g *group) maybeDelayCommit(msg *raftpb.Message) bool {
	mem := g.member(msg.GetTo())
	if mem == nil {
		return false
	}
	mem.commitDelayed = false
	if len(msg.GetEntries()) > 0 || mem.state != tracker.StateReplicate || g.pendingConf.proposed {
		return false
	}
	if mem.needsProbe {
		mem.needsProbe = false
		return false
	}
	mem.commitDelayed = msg.GetCommit() >= g.lastIndex // else more is under way, and will be committed
	if mem.commitDelayed && g.m.flushCommitsAt.IsZero() {
		g.m.flushCommitsAt = g.m.now.Add(commitDelay)
	}
	return true
}

// flushCommits sends the delayed commit indexes in heartbeats, once they are due.
func (m *Machine) flushCommits() {
	if m.flushCommitsAt.IsZero() || m.flushCommitsAt.After(m.now) {
		return
	}
	m.flushCommitsAt = time.Time{}
	for _, g := range m.leading {
		for i := range g.members {
			if mem := &g.members[i]; mem.commitDelayed && mem.peer != nil {
				mem.commitDelayed, mem.peer.heartbeats = false, append(mem.peer.heartbeats, g)
			}
		}
	}
}

// Without a leader the commit index travels with PreVotes. Replicas use the configuration that they
// have applied, so a candidate may need the vote of a replica that believes it is no voter. If that
// replica has the newer log it rejects the candidate, and never campaigns itself. Whichever of the
// two knows that the change is committed tells the other. Earlier releases ignore the two fields.

// attachCommit names the last applied entry in a PreVote, and in a non-voter's rejection of one.
func (g *group) attachCommit(msg *raftpb.Message) {
	if msg.GetType() == raftpb.MsgPreVote || msg.GetReject() && !g.conf.isVoter(g.m.cfg.Self) {
		term, _ := g.storage.Term(g.applied) // 0 matches no entry
		msg.Commit, msg.RejectHint = new(g.applied), new(term)
	}
}

// tellOfRemoval rejects a PreVote for a recovering non-voter. That one waits for a leader, and the
// candidate may wait for its vote.
func (g *group) tellOfRemoval(msg *raftpb.Message) {
	if msg.GetType() == raftpb.MsgPreVote && !g.blank() && !g.conf.isVoter(g.m.cfg.Self) {
		g.send(&raftpb.Message{Type: raftpb.MsgPreVoteResp.Enum(), From: msg.To, To: msg.From, Term: new(g.term), Reject: new(true)})
	}
}

// adoptCommit commits the entry that a message names, if the log has it. The library accepts a
// commit index only from a leader, so the sender is presented as one and then forgotten.
func (g *group) adoptCommit(msg *raftpb.Message) {
	if g.rn == nil || msg.GetCommit() <= g.commit || g.m.now.Before(g.guardUntil) {
		return
	}
	if term, err := g.storage.Term(msg.GetCommit()); err != nil || term != msg.GetRejectHint() {
		return // a candidate would become a follower for nothing, at each try
	}
	g.failOnPanic(func() {
		_ = g.rn.Step(&raftpb.Message{
			Type: raftpb.MsgApp.Enum(), From: msg.From, To: msg.To, Term: new(g.term),
			Index: msg.Commit, LogTerm: msg.RejectHint, Commit: msg.Commit,
		})
		_ = g.rn.ForgetLeader()
	})
	g.m.markDirty(g)
}
