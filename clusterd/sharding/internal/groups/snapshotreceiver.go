package groups

import (
	"math"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/sharding/internal/groupspb"
)

// snapshotReceiver is the receiving side of snapshots: parts are stored in order as they
// come, and what is durable is reported. When the last one is, the Raft library
// is given the snapshot, and installing it is a write like any other.
type snapshotReceiver struct {
	meta SnapshotMeta // Index 0: none
	// from is the sender and source its name for the bytes: another snapshot of the same
	// index has the same content in other bytes.
	from, source uint64
	// attempt counts the stages of the group: the same snapshot may be begun again by
	// the same sender while parts of the first attempt are still being written.
	attempt uint64
	// queued is how far parts were handed out to be stored, have how far they
	// are durable.
	queued, have uint64
	// installing is the newest snapshot whose installation was handed out to be
	// stored: one of this node's own that is older must not be written after it.
	installing uint64
}

// receivePart stores the next part.
func (g *group) receivePart(from uint64, p *groupspb.Part) error {
	if g.lost {
		return nil
	}
	meta := SnapshotMeta{Index: p.Index, Term: p.IndexTerm, Voters: p.Voters, Learners: p.Learners, Size: p.Size}
	if !g.validPart(p, meta) {
		return ErrPacket
	}
	if p.Term < g.term {
		return nil
	}
	if p.Index <= max(g.applied, g.installing) {
		g.finish(from, p.Term, meta) // not needed: the library answers with what it has
		return nil
	}
	if !g.staging(from, p) && p.Offset == 0 {
		g.snapshotReceiver = snapshotReceiver{meta: meta, from: from, source: p.Source, attempt: g.snapshotReceiver.attempt + 1, installing: g.installing}
	}
	st := &g.snapshotReceiver
	if !g.staging(from, p) || st.queued != p.Offset {
		have := st.have
		if !g.staging(from, p) {
			have = 0
		}
		whole := have == st.meta.Size && have > 0
		if have == st.queued || !g.staging(from, p) {
			g.got(from, p, have, !whole)
		}
		if whole {
			g.finish(from, p.Term, st.meta) // the library took none of an older term
		}
		return nil
	}
	st.queued += uint64(len(p.Data))
	upTo, attempt := st.queued, st.attempt
	if len(p.Data) > 0 {
		g.write(Write{Part: &StagedPart{Index: p.Index, Offset: p.Offset, Data: p.Data}})
		g.m.building.sync = true
	}
	g.m.building.waits = append(g.m.building.waits, wait{g: g, done: func() { g.stored(from, p, upTo, attempt) }})
	g.m.touch(g)
	return nil
}

// staging tells whether a part is of the snapshot that is arriving.
func (g *group) staging(from uint64, p *groupspb.Part) bool {
	st := &g.snapshotReceiver
	return st.meta.Index == p.Index && st.from == from && st.source == p.Source
}

func (g *group) validPart(p *groupspb.Part, meta SnapshotMeta) bool {
	return p.Term > 0 && p.Index > 0 && p.IndexTerm > 0 && p.IndexTerm <= p.Term && p.Index <= math.MaxUint64/2 &&
		p.Term <= math.MaxUint64/2 && p.Size <= math.MaxInt64 && p.Offset <= p.Size && uint64(len(p.Data)) <= p.Size-p.Offset &&
		(len(p.Data) > 0 || p.Size == 0) && validMembers(meta.Voters) &&
		(len(meta.Learners) == 0 || validMembers(meta.Learners)) && disjoint(meta.Voters, meta.Learners) &&
		(slices.Contains(meta.Voters, g.m.cfg.Self) || slices.Contains(meta.Learners, g.m.cfg.Self))
}

func disjoint(a, b []uint64) bool {
	return !slices.ContainsFunc(a, func(id uint64) bool { return slices.Contains(b, id) })
}

// stored reports a part that is durable, and finishes with the last one.
func (g *group) stored(from uint64, p *groupspb.Part, upTo, attempt uint64) {
	if g.rn == nil || g.m.groups[g.shard] != g || g.snapshotReceiver.attempt != attempt || upTo <= g.snapshotReceiver.have && upTo > 0 {
		return
	}
	g.snapshotReceiver.have = upTo
	g.got(from, p, upTo, false)
	if upTo == p.Size {
		g.finish(from, p.Term, g.snapshotReceiver.meta)
	}
}

func (g *group) got(to uint64, p *groupspb.Part, offset uint64, again bool) {
	g.post(to, &groupspb.Item{Got: &groupspb.Got{Term: p.Term, Index: p.Index, Offset: offset, Again: again}}, 0)
}

// finish gives the library the snapshot. Its installation is written at once: a part of
// another one may come before the next Ready, and takes the place of what is staged.
func (g *group) finish(from, term uint64, meta SnapshotMeta) {
	g.step(&raftpb.Message{
		Type: raftpb.MsgSnap.Enum(), From: new(from), To: new(g.m.cfg.Self), Term: new(term), Snapshot: toSnapshot(meta),
	})
	g.drain()
}

// installed takes over a snapshot whose installation is durable.
func (g *group) installed(meta SnapshotMeta) {
	g.st.install(meta)
	g.applied = meta.Index
	g.dropped = meta.Index
	g.logged, g.kept, g.live, g.held = 0, 0, -1, -1
	g.restore(meta)
	g.rename()
	g.m.out.Installs = append(g.m.out.Installs, Install{Shard: g.shard, SnapshotMeta: meta})
}
