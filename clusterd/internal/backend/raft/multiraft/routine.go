package multiraft

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// A write needs two of the library's Readies on each replica: one appends the entry, and one applies it. The
// second has nothing to store or send in a healthy group, but costs about as much as the first. So a group
// skips it if all inputs since its last drain were routine: successful acknowledgements, completed appends,
// and heartbeats of the known leader. These can only advance the commit index.
//
// The library still gets every input. The group takes the committed entries from its own storage, and reports
// them to the library as applied. What the library has queued meanwhile waits for the next real Ready, which
// drops it as usual: heartbeat responses, and appends whose only news is the commit index.

// markRoutine is like markDirty, for a routine input.
func (m *Machine) markRoutine(g *group) {
	if !g.dirty {
		m.markDirty(g)
		g.onlyRoutine = true
	}
}

// isRoutine reports whether a message to the library is a routine input.
func (g *group) isRoutine(msg *raftpb.Message) bool {
	if msg.GetTerm() != g.term {
		return false
	}
	switch msg.GetType() {
	case raftpb.MsgAppResp:
		return !msg.GetReject() && msg.GetIndex() <= g.lastIndex
	case raftpb.MsgStorageAppendResp:
		return msg.Snapshot == nil
	case raftpb.MsgHeartbeat:
		return msg.GetFrom() == g.lead
	}
	return false
}

// maySkipReady reports whether the library's Ready would have nothing but a commit index and commands.
func (g *group) maySkipReady() bool {
	if !g.onlyRoutine || g.lastConfIndex > g.applied || g.installing() || g.m.without.skipReady {
		return false
	}
	if g.isLeader() {
		return g.established && g.queued == 0 && !g.pendingConf.proposed && g.transfer.transferee == 0 && g.sentWholeLog()
	}
	// The storage may still have entries that the library has replaced, but not up to one of this term.
	return g.state == raft.StateFollower && g.timeoutNowTerm != g.term && g.storage.termAt(g.lastApplicable()) == g.term
}

// sentWholeLog reports whether no acknowledgement can make the library send entries or a probe.
func (g *group) sentWholeLog() bool {
	for i := range g.members {
		mem := &g.members[i]
		if mem.id != g.m.cfg.Self && (mem.state != tracker.StateReplicate || mem.next <= g.lastIndex || mem.needsProbe || mem.recovering) {
			return false
		}
	}
	return true
}

// lastApplicable is the highest index that is both committed and durable here.
func (g *group) lastApplicable() uint64 { return min(g.commit, g.storage.lastIndex()) }

// skipReady does what the library's Ready would ask for. It requires maySkipReady.
func (g *group) skipReady() {
	if g.isLeader() {
		g.syncProgress()
		g.advanceCommit(g.quorumIndex(g.conf.voters))
	}
	g.latestHardState.commit = g.commit
	if last := g.lastApplicable(); last > g.applied {
		entries := g.storage.cached(g.applied+1, last+1)
		applied := g.m.scratch.message(raftpb.MsgStorageApplyResp)
		*applied.From, applied.Entries = raft.LocalApplyThread, entries[len(entries)-1:]
		_ = g.rn.Step(applied) // the library panics unless it has committed them too
		applied.Entries = nil
		g.applyEntries(entries)
	}
}

// advanceCommit records the leader's commit index, and schedules the heartbeats that carry it.
func (g *group) advanceCommit(commit uint64) {
	if commit <= g.commit {
		return
	}
	g.commit = commit
	for i := range g.members {
		g.delayCommit(&g.members[i], commit)
	}
}
