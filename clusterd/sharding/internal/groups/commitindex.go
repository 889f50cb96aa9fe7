package groups

import (
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// How followers learn the commit index. The library tells it at once, in a message that each
// follower answers: half of all messages where writes come one by one. But nobody waits for a
// follower to apply, and the next entries tell the index too. Where none come soon, a heartbeat
// does, one for all such groups: a follower's state is read by durable.Peek, and by what it
// has applied it makes room on a full disk.

// commitDelay is how long a follower may not know that the end of its log is committed.
const commitDelay = 10 * time.Millisecond

// withholdsCommit tells whether an append is not sent, since it has no news but the commit index.
func (g *group) withholdsCommit(msg *raftpb.Message) bool {
	mem := g.member(msg.GetTo())
	if mem == nil {
		return false
	}
	mem.untold = false
	if len(msg.GetEntries()) > 0 || mem.state != tracker.StateReplicate || g.change.proposed {
		return false
	}
	if mem.asked {
		mem.asked = false
		return false
	}
	mem.untold = msg.GetCommit() >= g.last // else more is under way, and will be committed
	if mem.untold && g.m.tellCommits.IsZero() {
		g.m.tellCommits = g.m.now.Add(commitDelay)
	}
	return true
}

// beatUntold has a heartbeat tell what was withheld, when that is due.
func (m *Machine) beatUntold() {
	if m.tellCommits.IsZero() || m.tellCommits.After(m.now) {
		return
	}
	m.tellCommits = time.Time{}
	for _, g := range m.led {
		for i := range g.members {
			if mem := &g.members[i]; mem.untold && mem.peer != nil {
				mem.untold, mem.peer.beats = false, append(mem.peer.beats, g)
			}
		}
	}
}

// Without a leader the commit index travels with PreVotes. Replicas go by the configuration that they
// have applied, so a candidate may need the vote of one that takes itself for no voter. If that one
// has the newer log it refuses, and it never stands itself. Whichever of the two knows that the change
// is committed tells the other. Earlier releases ignore the two fields.

// attachCommit names the newest applied entry in a PreVote, and in its refusal by who is no voter.
func (g *group) attachCommit(msg *raftpb.Message) {
	if msg.GetType() == raftpb.MsgPreVote || msg.GetReject() && !g.conf.votes(g.m.cfg.Self) {
		term, _ := g.st.Term(g.applied) // 0 matches no entry
		msg.Commit, msg.RejectHint = new(g.applied), new(term)
	}
}

// adoptCommit commits the entry that a message names, if the log has it. The library takes that
// from a leader only, so the sender passes for one and is then forgotten.
func (g *group) adoptCommit(msg *raftpb.Message) {
	if g.rn == nil || msg.GetCommit() <= g.commit || g.m.now.Before(g.guard) {
		return
	}
	if term, err := g.st.Term(msg.GetCommit()); err != nil || term != msg.GetRejectHint() {
		return // a candidate would become a follower for nothing, at each try
	}
	g.guarded(func() {
		_ = g.rn.Step(&raftpb.Message{
			Type: raftpb.MsgApp.Enum(), From: msg.From, To: msg.To, Term: new(g.term),
			Index: msg.Commit, LogTerm: msg.RejectHint, Commit: msg.Commit,
		})
		_ = g.rn.ForgetLeader()
	})
	g.m.touch(g)
}
