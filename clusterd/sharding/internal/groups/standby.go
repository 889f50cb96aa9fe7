package groups

import "go.etcd.io/raft/v3/raftpb"

// A standby is never a primary. But it may be the only one left that has the end of the log, and
// then no other can be elected. So it stands when it hears a candidate that is behind it, leads
// without serving, and hands the shard to that one as soon as it has caught up.

// noteCandidate remembers one that this standby cannot vote for.
func (g *group) noteCandidate(msg *raftpb.Message) {
	if g.m.cfg.Standby && !g.leads() && (position{msg.GetLogTerm(), msg.GetIndex()}).less(g.end()) {
		g.behind = msg.GetFrom()
	}
}

// standsIn tells whether this node is a standby that stands now. It does so once for each call
// of such a candidate.
func (g *group) standsIn() bool {
	if g.behind == 0 || g.m.disk == refuses {
		return false
	}
	g.ward, g.behind = g.behind, 0
	return true
}

// forsaken tells whether a standby leads for one that is silent.
func (g *group) forsaken() bool {
	if !g.m.cfg.Standby {
		return false
	}
	mem := g.member(g.ward)
	return mem == nil || g.m.now.Sub(mem.heardAt) > g.m.cfg.Timing.Lease
}
