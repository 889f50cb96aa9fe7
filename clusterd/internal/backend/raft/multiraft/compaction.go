package multiraft

import (
	"math/rand/v2"
	"slices"
	"time"

	"go.etcd.io/raft/v3/tracker"
)

// compaction decides when a shard gets a new snapshot, and how much of its log is kept. A replica's storage
// stays proportional to its state, regardless of the number of changes or of shards.
type compaction struct {
	// snapshotRequested is set from the request for a snapshot until that is durable or has failed.
	snapshotRequested bool
	// snapshotInBatch is set while a Write.Taken or Write.Checkpoint is not yet durable.
	snapshotInBatch bool
	// snapshotRetryAt is the earliest time for the next request after a snapshot has failed.
	snapshotRetryAt time.Time
	// logBytes is the size of the applied entries after the snapshot, evicted or not. logBytesRetained
	// is its value right after the last compaction. Invariant: logBytesRetained <= logBytes.
	logBytes, logBytesRetained int
	// stateBytes is the size of the state as the shell last reported it, and snapStateBytes its
	// size at the last snapshot. Each is -1 until it is reported.
	stateBytes, snapStateBytes int
	// stateBytesStale is set if a command was applied since the last report.
	stateBytesStale bool
}

// maybeCompact requests a snapshot when the log after the last one is about as large as that snapshot,
// and at least Limits.LogBytes: otherwise a large shard would be rewritten again and again. So about
// twice the log is written, and a start reads at most 2.5 times the state. It also requests one
// when that frees enough space. If space is short, only that counts.
//
// A volatile log is compacted without a snapshot: one is taken only when a member needs it.
func (g *group) maybeCompact() {
	size, long, awaited := g.snapshotBytes(), g.logIsLong(), g.storage.snapshotWanted
	if long && g.m.cfg.Volatile && !g.snapshotRequested && !g.logPinned() {
		g.storage.compact(g.compactIndex(g.applied, size))
		g.recountLog()
	}
	needed := long && !g.m.cfg.Volatile && g.m.pressure == 0 || g.snapshotFreesSpace() || awaited
	if needed && !g.held && !g.snapshotRequested && !g.m.now.Before(g.snapshotRetryAt) &&
		g.applied > max(g.storage.snap.Index, g.installingIndex) {
		g.snapshotRequested, g.storage.snapshotWanted = true, false
		g.m.out.Snapshots = append(g.m.out.Snapshots, SnapshotRequest{Shard: g.shard, Index: g.applied})
	}
	if awaited && g.snapshotRequested {
		g.m.out.AwaitedSnapshots = append(g.m.out.AwaitedSnapshots, g.shard)
	}
	if g.storage.bytesBeforeSnap > 2*g.catchUpBytes(size) && len(g.outgoingSnapshots) == 0 &&
		!(g.isLeader() && g.minLaggingMatch() < g.storage.snap.Index) {
		g.compactLog(g.compactIndex(g.storage.snap.Index, size)) // lagging members have caught up
	}
}

// snapshotBytes is the size of the last snapshot. For a volatile log it is that of the state.
func (g *group) snapshotBytes() int {
	if g.m.cfg.Volatile {
		return max(g.stateBytes, 0)
	}
	return int(g.storage.snap.Size)
}

func (g *group) logIsLong() bool {
	return g.logBytes >= max(g.m.cfg.Limits.LogBytes, g.jittered(g.snapshotBytes()))
}

// jittered returns between 3/4 and 5/4 of a snapshot threshold. The factor differs by node, shard and
// snapshot. Without it, all replicas of evenly loaded shards would take their snapshots together.
func (g *group) jittered(threshold int) int {
	if g.m.cfg.Volatile {
		return threshold
	}
	rng := rand.NewPCG(g.m.cfg.Self, uint64(g.shard)<<48^g.storage.snap.Index)
	return threshold - threshold/4 + int(rng.Uint64()%uint64(threshold/2+1))
}

// logPinned reports whether other members may still need the log, and it has grown little since the
// last compaction. Another attempt would scan all of it for little gain.
func (g *group) logPinned() bool {
	return g.logBytes < g.logBytesRetained+g.logBytesRetained/4 &&
		(len(g.outgoingSnapshots) > 0 || g.isLeader() && g.minLaggingMatch() < g.applied)
}

// snapshotFreesSpace reports whether most of the last snapshot's content was deleted. If space is
// short, less is enough, and overwritten data in the log counts too.
func (g *group) snapshotFreesSpace() bool {
	obsolete := g.snapStateBytes - g.stateBytes
	if g.m.pressure > 0 && !g.stateBytesStale {
		obsolete += g.logBytes
	}
	return obsolete >= (g.stateBytes+g.m.cfg.Limits.LogBytes)>>g.m.pressure
}

// compactLog drops the log up to base, which is not beyond the snapshot.
func (g *group) compactLog(base uint64) {
	if base > g.storage.base.Index {
		g.write(Write{Compact: g.firstStoredIndex(base, g.storage.snap.Index)})
		g.storage.compact(base)
	}
}

func (m *Machine) handleResized(in Resized) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	g.stateBytes, g.stateBytesStale = in.Bytes, false
	if g.snapStateBytes < 0 {
		g.snapStateBytes = in.Bytes
	}
	if g.onRows {
		g.maybeCheckpoint()
	} else if g.snapshotFreesSpace() || m.cfg.Volatile && g.logIsLong() {
		m.markDirty(g)
	}
	return nil
}

// handleSnapshotReady stores the metadata of the shell's snapshot and compacts the stored log.
func (m *Machine) handleSnapshotReady(in SnapshotReady) error {
	g, err := m.group(in.Shard)
	if err != nil || g.onRows {
		return err
	}
	g.snapshotRequested = false
	if in.Index == 0 {
		g.snapshotRetryAt = m.now.Add(m.cfg.Timing.ElectionTimeout)
		m.snapshotRetries = append(m.snapshotRetries, g)
		return nil
	}
	if in.Index <= max(g.storage.snap.Index, g.installingIndex) {
		m.markDirty(g) // a later one may be needed by now
		return nil
	}
	if in.Index > g.applied || in.Index > g.storage.lastIndex() {
		return ErrInput
	}
	term, err := g.storage.Term(in.Index)
	if err != nil {
		return err
	}
	c := g.confAt(in.Index)
	meta := SnapshotMeta{Index: in.Index, Term: term, Voters: c.voters, Learners: c.learners, Size: in.Size}
	base := g.compactIndex(in.Index, int(in.Size))
	g.snapStateBytes = in.StateBytes
	g.snapshotRequested, g.snapshotInBatch = true, true // the log keeps its length until the write is durable
	g.write(Write{Taken: &meta, Compact: g.firstStoredIndex(base, in.Index)})
	m.nextBatch.sync = true
	m.nextBatch.afterWrites = append(m.nextBatch.afterWrites,
		afterWrite{g: g, done: func() { g.completeSnapshot(meta, base) }})
	m.markDirty(g)
	return nil
}

// retrySnapshots wakes the groups whose failed snapshot is due for another attempt.
func (m *Machine) retrySnapshots() {
	m.snapshotRetries = slices.DeleteFunc(m.snapshotRetries, func(g *group) bool {
		due := !m.now.Before(g.snapshotRetryAt)
		if due {
			m.markDirty(g)
		}
		return due
	})
}

// catchUpBytes is how much log is kept before a snapshot of the given size, for replicas that were
// briefly away. A replica that lacks more gets the snapshot, which then costs little more than the
// entries would.
func (g *group) catchUpBytes(size int) int {
	return max(g.m.cfg.Limits.LogBytes/2, size/4) >> g.m.pressure
}

// compactIndex returns the index after which the log is kept when a snapshot is taken at index. It
// keeps catchUpBytes, the entries that lagging members are about to get, and all entries after a
// snapshot that is being sent.
func (g *group) compactIndex(index uint64, size int) uint64 {
	l := g.m.cfg.Limits
	minMatch := index
	if g.isLeader() {
		minMatch = min(minMatch, g.minLaggingMatch())
	}
	first := index + 1 // the first entry to keep
	for catchUp, lag, n := g.catchUpBytes(size), l.LagBytes, 0; first > g.storage.base.Index+1; first-- {
		c := g.storage.bytesBetween(first-2, first-1)
		catchUp, lag, n = catchUp-c, lag-c, n+1
		if (catchUp < 0 || n > l.KeepEntries) && (lag < 0 || first <= minMatch) {
			break
		}
	}
	base := min(first, index)
	if first == g.storage.base.Index+1 {
		base = g.storage.base.Index
	}
	for _, s := range g.outgoingSnapshots {
		base = min(base, s.meta.Index)
	}
	return max(base, g.storage.base.Index)
}

// firstStoredIndex returns the first entry that stays on the disk. The entry at base stays for its
// term, unless the snapshot records that term.
func (g *group) firstStoredIndex(base, snapshot uint64) uint64 {
	if base == snapshot {
		return base + 1
	}
	return base
}

// minLaggingMatch returns the lowest match index of the members that are catching up from the log.
// It ignores a member that has stalled, for example on a disk that hangs.
func (g *group) minLaggingMatch() uint64 {
	minMatch := g.lastIndex
	for _, mem := range g.members {
		if mem.match > 0 && !mem.stalledSince.IsZero() && g.m.now.Sub(mem.stalledSince) < g.m.cfg.Timing.Lease {
			minMatch = min(minMatch, mem.match)
		}
	}
	return minMatch
}

// updateMatch records a member's match index, and starts a new catch-up round if one has ended.
func (mem *member) updateMatch(match, last uint64, now time.Time) {
	if match > mem.match && !mem.stalledSince.IsZero() {
		mem.writeTime = now.Sub(mem.stalledSince)
	}
	switch {
	case match == last:
		mem.stalledSince = time.Time{}
	case match > mem.match || mem.stalledSince.IsZero():
		mem.stalledSince = now
	}
	mem.match = match
	if match >= mem.roundTarget {
		mem.roundTarget, mem.roundStart, mem.prevRoundStart = last, now, mem.roundStart
	}
}

// completeSnapshot switches to a local snapshot that has become durable. The entries applied since
// its request may already call for the next one.
func (g *group) completeSnapshot(meta SnapshotMeta, base uint64) {
	g.snapshotRequested, g.snapshotInBatch = false, false
	if g.rn == nil || meta.Index <= g.storage.snap.Index {
		return
	}
	g.storage.advanceSnapshot(meta)
	g.storage.compact(base)
	if g.storage.canSendSnapshot() && !g.m.without.oneSnapshot {
		g.storage.snapshotWanted = false
	}
	g.recountLog()
	g.dropOldSnapshots()
	g.m.markDirty(g)
	for _, mem := range g.members {
		if mem.peer != nil && mem.state == tracker.StateProbe {
			g.stepHeartbeatResp(mem.id) // it may have waited for this snapshot
		}
	}
}

// recountLog recomputes logBytes and trims confHistory after a compaction.
func (g *group) recountLog() {
	from := max(g.storage.snap.Index, g.storage.base.Index)
	g.logBytes = g.storage.bytesBetween(from, g.applied)
	g.logBytesRetained = g.logBytes
	for len(g.confHistory) > 1 && g.confHistory[1].index <= from {
		g.confHistory = g.confHistory[1:]
	}
}

// confAt is the configuration as of an applied index.
func (g *group) confAt(index uint64) conf {
	at := g.confHistory[0]
	for _, c := range g.confHistory {
		if c.index <= index {
			at = c
		}
	}
	return at
}
