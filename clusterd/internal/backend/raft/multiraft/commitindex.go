package multiraft

import (
	"cmp"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// The library sends each new commit index at once, in an append that each follower answers. That is
// half of all messages when writes come one by one. Nobody waits for a follower to apply, so these
// appends are dropped and the next entries carry the index. If none come soon, one heartbeat
// carries it for all such groups: durable.Peek reads a follower's state, and a follower frees disk
// space only by applying. That heartbeat joins another packet if possible, and has no stamp, so it is
// not answered.

// commitDelay is how long a follower may not know that the end of its log is committed.
const commitDelay = 10 * time.Millisecond

// maybeDelayCommit reports whether to drop an append whose only news is the commit index. It
// schedules a heartbeat in its place.
func (g *group) maybeDelayCommit(msg *raftpb.Message) bool {
	mem := g.member(msg.GetTo())
	if mem == nil {
		return false
	}
	due := mem.commitDue
	mem.commitDue = time.Time{}
	if len(msg.GetEntries()) > 0 || mem.state != tracker.StateReplicate || g.pendingConf.proposed {
		return false
	}
	if mem.needsProbe {
		mem.needsProbe = false
		return false
	}
	if mem.peer != nil && msg.GetCommit() >= g.lastIndex { // otherwise a later commit schedules the heartbeat
		mem.commitDue = cmp.Or(due, g.m.now.Add(commitDelay))
		mem.peer.scheduleCommit(mem.commitDue)
	}
	return true
}

// flushCommits sends the delayed commit indexes in heartbeats, once they are due. Recent ones
// wait for the next flush, so a group with steady writes sends none.
func (m *Machine) flushCommits() {
	if slices.ContainsFunc(m.peers, func(p *peer) bool { return p.hasCommitsDueBy(m.now) }) {
		for _, p := range m.peers {
			m.queueCommits(p, m.now.Add(commitDelay/2))
		}
	}
}

// piggybackCommits adds the delayed commit indexes to a packet that is about to be sent. It waits
// until the oldest has used a quarter of its delay, so that a busy node rarely searches its groups.
func (m *Machine) piggybackCommits(p *peer) {
	if p.hasCommitsDueBy(m.now.Add(commitDelay*3/4)) && !m.without.quietCommit {
		m.queueCommits(p, m.now.Add(commitDelay))
	}
}

// queueCommits queues heartbeats with the commit indexes that are due at a peer by the given time.
func (m *Machine) queueCommits(p *peer, by time.Time) {
	if p.commitsDue.IsZero() {
		return
	}
	p.commitsDue = time.Time{}
	for _, g := range m.leading {
		switch mem := g.member(p.id); {
		case mem == nil || mem.commitDue.IsZero():
		case mem.commitDue.After(by):
			p.scheduleCommit(mem.commitDue)
		default:
			mem.commitDue, p.heartbeats = time.Time{}, append(p.heartbeats, g)
		}
	}
}

func (p *peer) scheduleCommit(due time.Time) {
	if !p.hasCommitsDueBy(due) {
		p.commitsDue = due
	}
}

func (p *peer) hasCommitsDueBy(t time.Time) bool {
	return !p.commitsDue.IsZero() && !p.commitsDue.After(t)
}

// Without a leader the commit index travels with PreVotes. Replicas use the configuration that they
// have applied, so a candidate may need the vote of a replica that believes it is no voter. If that
// replica has the newer log it rejects the candidate, and never campaigns itself. Whichever of the
// two knows that the change is committed tells the other.

// attachCommit names the last applied entry in a PreVote, and in a non-voter's rejection of one.
func (g *group) attachCommit(msg *raftpb.Message) {
	if msg.GetType() == raftpb.MsgPreVote || msg.GetReject() && !g.conf.isVoter(g.m.cfg.Self) {
		term, _ := g.storage.Term(g.applied) // 0 matches no entry
		msg.Commit, msg.RejectHint = new(g.applied), new(term)
	}
}

// askIfPromoted sends a learner's PreVote after an election timeout, only to be caught up. If its
// fellow voters are recovering, no candidate tells it. The PreVote names an empty log, and wins nothing.
func (g *group) askIfPromoted() {
	self := g.m.cfg.Self
	if !g.conf.isLearner(self) {
		return
	}
	for _, id := range g.conf.voters {
		g.send(&raftpb.Message{Type: raftpb.MsgPreVote.Enum(), From: new(self), To: new(id), Term: new(g.term + 1)})
	}
}

// catchUpCandidate answers a PreVote at a non-voter with the applied entries that the candidate has
// not applied. After a disk has gone back, no voter may have them. A recovering replica answers too,
// since the candidate may wait for its vote. It sends no entries: restored voters may have given them up.
func (g *group) catchUpCandidate(msg *raftpb.Message) {
	if msg.GetType() != raftpb.MsgPreVote || g.conf.isVoter(g.m.cfg.Self) || msg.GetCommit() >= g.applied {
		return
	}
	resp := &raftpb.Message{Type: raftpb.MsgPreVoteResp.Enum(), From: msg.To, To: msg.From, Term: new(g.term), Reject: new(true)}
	if term, err := g.storage.Term(msg.GetCommit()); err == nil && !g.recovering {
		resp.Index, resp.LogTerm = msg.Commit, new(term)
		resp.Entries, _ = g.storage.Entries(msg.GetCommit()+1, g.applied+1, uint64(g.m.cfg.Limits.MessageBytes))
	}
	g.send(resp)
}

// adoptCommit commits the entry that a message names, if the log has it, or else the entries that it
// carries. The library accepts these only from a leader, so the sender is presented as one and then
// forgotten.
func (g *group) adoptCommit(msg *raftpb.Message) {
	if g.rn == nil || g.isLeader() || msg.GetCommit() <= g.commit || g.m.now.Before(g.guardUntil) {
		return
	}
	app := &raftpb.Message{Type: raftpb.MsgApp.Enum(), From: msg.From, To: msg.To, Term: new(g.term), Commit: msg.Commit}
	switch term, err := g.storage.Term(msg.GetCommit()); {
	case err == nil && term == msg.GetRejectHint():
		app.Index, app.LogTerm = msg.Commit, msg.RejectHint
	case len(msg.Entries) > 0 && msg.GetTerm() <= g.term && g.lastPosition().term <= msg.GetRejectHint():
		app.Index, app.LogTerm, app.Entries = msg.Index, msg.LogTerm, msg.Entries
	default:
		return // otherwise each attempt would needlessly turn a candidate into a follower
	}
	g.failOnPanic(func() {
		_ = g.rn.Step(app)
		_ = g.rn.ForgetLeader()
	})
	g.m.markDirty(g)
}
