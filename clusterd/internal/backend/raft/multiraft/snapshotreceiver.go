package multiraft

import (
	"math"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// snapshotReceiver stores the parts of a legacy snapshot in order, and acknowledges each when it is durable.
// After the last part it passes the snapshot to the Raft library, which installs it with an ordinary write.
type snapshotReceiver struct {
	// meta describes the snapshot that is being staged. Its Index is 0 if there has been none.
	meta SnapshotMeta
	// from is the sender and source its snapshotSource. Two snapshots of one index have the same
	// content, but may differ in their bytes.
	from, source uint64
	// attempt counts how often staging has started. A sender may restart the same snapshot while
	// parts of the first attempt are still being written.
	attempt uint64
	// queuedBytes of the snapshot were handed to the shell to be written; durableBytes are durable.
	// Invariant: durableBytes <= queuedBytes <= meta.Size.
	queuedBytes, durableBytes uint64
	// installingIndex is the newest snapshot whose installation was handed to the shell. An older
	// local snapshot must not be written after it.
	installingIndex uint64
	// stepped is the snapshot of either format that was last passed to the library.
	stepped SnapshotMeta
}

// installing reports whether a Write.Install is not yet durable.
func (g *group) installing() bool { return g.installingIndex > g.applied }

// handlePart stores the next part.
func (g *group) handlePart(from uint64, p *groupspb.Part) error {
	if g.recovering {
		return nil
	}
	meta := SnapshotMeta{Index: p.Index, Term: p.IndexTerm, Voters: p.Voters, Learners: p.Learners, Size: p.Size}
	if !g.validPart(p, meta) {
		return ErrPacket
	}
	if p.Term < g.term || g.dropIfDiverged(logPosition{p.IndexTerm, p.Index}) {
		return nil
	}
	if p.Index <= max(g.applied, g.installingIndex) {
		g.stepSnapshot(from, p.Term, meta) // the snapshot is not needed, so the library replies with its own index
		return nil
	}
	if !g.isStaging(from, p) && p.Offset == 0 {
		g.snapshotReceiver = snapshotReceiver{meta: meta, from: from, source: p.Source,
			attempt: g.snapshotReceiver.attempt + 1, installingIndex: g.installingIndex}
	}
	st := &g.snapshotReceiver
	if !g.isStaging(from, p) || st.queuedBytes != p.Offset {
		have := st.durableBytes
		if !g.isStaging(from, p) {
			have = 0
		}
		whole := have == st.meta.Size && have > 0
		if have == st.queuedBytes || !g.isStaging(from, p) {
			g.sendPartAck(from, p, have, !whole)
		}
		if whole {
			g.stepSnapshot(from, p.Term, st.meta) // the library may have ignored it in an older term
		}
		return nil
	}
	st.queuedBytes += uint64(len(p.Data))
	upTo, attempt := st.queuedBytes, st.attempt
	if len(p.Data) > 0 {
		g.write(Write{Part: &StagedPart{Index: p.Index, Offset: p.Offset, Data: p.Data}})
		g.m.nextBatch.sync = true
	}
	g.m.nextBatch.afterWrites = append(g.m.nextBatch.afterWrites,
		afterWrite{g: g, done: func() { g.completePart(from, p, upTo, attempt) }})
	g.m.markDirty(g)
	return nil
}

// isStaging tells whether a part is of the snapshot that is arriving.
func (g *group) isStaging(from uint64, p *groupspb.Part) bool {
	st := &g.snapshotReceiver
	return st.meta.Index == p.Index && st.from == from && st.source == p.Source
}

func (g *group) validPart(p *groupspb.Part, meta SnapshotMeta) bool {
	return g.validSnapshot(p.Term, meta) && p.Offset <= p.Size && uint64(len(p.Data)) <= p.Size-p.Offset &&
		(len(p.Data) > 0 || p.Size == 0)
}

// validSnapshot checks the description of a snapshot of either format that the leader of a term has sent.
func (g *group) validSnapshot(term uint64, meta SnapshotMeta) bool {
	return meta.Index > 0 && meta.Term > 0 && meta.Term <= term && meta.Index <= math.MaxUint64/2 &&
		term <= math.MaxUint64/2 && meta.Size <= math.MaxInt64 && validMembers(meta.Voters) &&
		(len(meta.Learners) == 0 || validMembers(meta.Learners)) && disjoint(meta.Voters, meta.Learners) &&
		(slices.Contains(meta.Voters, g.m.cfg.Self) || slices.Contains(meta.Learners, g.m.cfg.Self))
}

func disjoint(a, b []uint64) bool {
	return !slices.ContainsFunc(a, func(id uint64) bool { return slices.Contains(b, id) })
}

// completePart acknowledges a durable part, and installs the snapshot after the last one.
func (g *group) completePart(from uint64, p *groupspb.Part, upTo, attempt uint64) {
	if g.rn == nil || g.m.groups[g.shard] != g || g.snapshotReceiver.attempt != attempt ||
		upTo <= g.snapshotReceiver.durableBytes && upTo > 0 {
		return
	}
	g.snapshotReceiver.durableBytes, g.m.lastPartAt = upTo, g.m.now
	g.sendPartAck(from, p, upTo, false)
	if upTo == p.Size {
		g.stepSnapshot(from, p.Term, g.snapshotReceiver.meta)
	}
}

func (g *group) sendPartAck(to uint64, p *groupspb.Part, offset uint64, again bool) {
	g.sendItem(to, &groupspb.Item{Got: &groupspb.Got{Term: p.Term, Index: p.Index, Offset: offset, Again: again}}, 0)
}

// stepSnapshot passes the snapshot to the library. Its installation is written at once: a part of
// another snapshot may come before the next Ready, and would replace the staged one.
func (g *group) stepSnapshot(from, term uint64, meta SnapshotMeta) {
	g.stepped = meta
	g.step(&raftpb.Message{
		Type: raftpb.MsgSnap.Enum(), From: new(from), To: new(g.m.cfg.Self), Term: new(term), Snapshot: toSnapshot(meta),
	})
	g.drainReady()
}

// completeInstall switches to a received snapshot whose installation is durable.
func (g *group) completeInstall(meta SnapshotMeta) {
	g.storage.applySnapshot(meta)
	g.applied = meta.Index
	g.droppedBelow = meta.Index
	g.logBytes, g.logBytesRetained, g.stateBytes, g.snapStateBytes = 0, 0, -1, -1
	g.onRows, g.held, g.checkpointForced = meta.Rows, false, false
	g.restoreConf(meta)
	g.resetSnapshotSource()
	if g.deadline.IsZero() { // a blank replica has no timer, and its leader may have removed it meanwhile
		g.setDeadline(g.m.now.Add(g.electionTimeout()))
	}
	g.m.out.Installs = append(g.m.out.Installs, Install{Shard: g.shard, SnapshotMeta: meta})
}
