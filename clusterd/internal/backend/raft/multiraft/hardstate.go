package multiraft

import (
	"cmp"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// hardState is what a replica stores in addition to its log.
type hardState struct{ term, vote, commit uint64 }

// hardStateWriter decides when the hard state is written.
//
// A new term or vote is written immediately. So is the commit index of a configuration change, since
// the old configuration may no longer be able to elect a primary.
//
// Any other commit index may be lost: the primary sends it again after a restart. It waits for the
// next entries, because a write of its own would double the syncs of a lone command. In a busy group
// it waits for up to commitWriteInterval more, so that most appends store nothing but their entries.
// That delay is bounded because a restarted replica applies only what it knows to be committed, and
// both stale reads and dropIfDiverged depend on the applied state.
type hardStateWriter struct {
	// latestHardState is the newest hard state that the library has asked to store.
	latestHardState hardState
	// writtenHardState is the newest hard state that was handed to the shell.
	// Invariant: it differs from latestHardState only by a lower commit index.
	writtenHardState hardState
	// hardStateWrittenAt is when writtenHardState was handed to the shell.
	hardStateWrittenAt time.Time
	// commitDeferred is set if entries were written without the commit index that was known then.
	// Invariant: while it is set, Machine.writeCommitsAt is not zero.
	commitDeferred bool
	// lastConfIndex is an upper bound on the index of the log's last configuration change.
	lastConfIndex uint64
}

// commitWriteInterval is how often a busy group stores its commit index.
func (t Timing) commitWriteInterval() time.Duration { return t.Lease / 2 }

// fillWrite copies the entries of msg into w, and the hard state if it is due. synced says that the
// write is made in any case.
func (g *group) fillWrite(w *Write, msg *raftpb.Message, synced bool) {
	w.Entries = g.m.nextBatch.convert(msg.GetEntries(), len(g.m.dirtyBuf))
	for _, e := range w.Entries {
		if e.Kind == Change {
			g.lastConfIndex = e.Index
		}
	}
	if msg.Term != nil {
		g.latestHardState = hardState{msg.GetTerm(), msg.GetVote(), msg.GetCommit()}
	}
	switch latest, written := g.latestHardState, g.writtenHardState; {
	case latest == written:
	case latest.term != written.term, latest.vote != written.vote, written.commit < g.lastConfIndex, w.Install != nil:
		g.fillHardState(w)
	case synced && g.mayDeferCommit():
		g.commitDeferred = true
		g.m.writeCommitsAt = cmp.Or(g.m.writeCommitsAt, g.m.now.Add(g.m.cfg.Timing.commitWriteInterval()))
	case synced:
		g.fillHardState(w)
	}
}

// mayDeferCommit reports whether an append may omit the commit index. A full disk might refuse the
// later write.
func (g *group) mayDeferCommit() bool {
	recent := g.m.now.Sub(g.hardStateWrittenAt) < g.m.cfg.Timing.commitWriteInterval()
	return (recent || g.commitDeferred) && g.m.disk == diskOK && !g.m.without.deferCommit
}

func (g *group) fillHardState(w *Write) {
	hs := g.latestHardState
	g.writtenHardState, g.hardStateWrittenAt, g.commitDeferred = hs, g.m.now, false
	w.Hard, w.Term, w.Vote, w.Commit = true, hs.term, hs.vote, hs.commit
}

// writeDeferredCommits stores the deferred commit indexes of all groups in one batch, once they are due.
func (m *Machine) writeDeferredCommits() {
	if m.writeCommitsAt.IsZero() || m.writeCommitsAt.After(m.now) {
		return
	}
	m.writeCommitsAt = time.Time{}
	for _, g := range m.groups {
		if g != nil && g.commitDeferred {
			var w Write
			g.fillHardState(&w)
			g.write(w)
			m.nextBatch.sync = true
			m.markDirty(g)
		}
	}
}
