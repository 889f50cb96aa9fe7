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
