package multiraft

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// snapshotSender sends the newest legacy snapshot to followers that need compacted entries. It reads the parts
// from the shell's storage, at most one window ahead of the receiver's acknowledgements. After a loss it
// resumes at the acknowledged offset.
type snapshotSender struct {
	// outgoingSnapshots holds at most one send per member. It is empty unless the replica leads.
	outgoingSnapshots []*outgoingSnapshot
	// droppedBelow is the index below which snapshots were released.
	// Invariant: droppedBelow <= storage.snap.Index.
	droppedBelow uint64

	// snapshotSource identifies the encoding of this replica's snapshots. Replicas encode the same
	// state in different bytes. So a receiver must start over after this replica has installed
	// another's snapshot, or has restarted from an older disk.
	snapshotSource uint64
}

// resetSnapshotSource is called when the bytes of the stored snapshots may have changed.
func (g *group) resetSnapshotSource() { g.snapshotSource = g.m.cfg.Boot + uint64(g.m.stamp()) }

// outgoingSnapshot is one snapshot on its way to one member.
type outgoingSnapshot struct {
	to             uint64
	meta           SnapshotMeta
	active         bool // holds one of Limits.Transfers
	shrinks        bool // the receiver asked for it, to free space
	firstRequested bool // a part was requested since the start or the last rewind
	next           uint64
	acked          uint64
	startedAt      time.Time
	lastProgressAt time.Time
	lastPartStamp  int64
}

// startSnapshotSend handles the library's MsgSnap.
func (g *group) startSnapshotSend(msg *raftpb.Message) {
	if !g.isLeader() {
		return // only a leader ends sends: this one would count against Limits.Transfers for ever
	}
	if g.onRows {
		g.queueStream(msg.GetTo(), false)
	} else if s := g.snapshotTo(msg.GetTo()); s == nil || !s.shrinks {
		g.sendSnapshot(msg.GetTo(), false)
	}
}

func (g *group) sendSnapshot(to uint64, shrinks bool) {
	g.endSnapshotSend(to)
	g.outgoingSnapshots = append(g.outgoingSnapshots,
		&outgoingSnapshot{to: to, meta: g.storage.snap, shrinks: shrinks, startedAt: g.m.now, lastProgressAt: g.m.now})
	g.readSnapshotParts()
}

// readSnapshotParts asks the shell for as many parts as the windows allow.
func (g *group) readSnapshotParts() {
	l := g.m.cfg.Limits
	for _, s := range g.outgoingSnapshots {
		if !s.active && g.m.activeSnapshots < l.Transfers && g.mayStartSnapshot(s.to) {
			s.active = true
			g.m.activeSnapshots++
		}
		for s.active && !g.lacksRoomForState(s.to, s.shrinks) && s.acked <= s.meta.Size &&
			(s.next < s.meta.Size && s.next < s.acked+uint64(l.Window*l.PartBytes) || !s.firstRequested) {
			s.firstRequested = true
			if s.meta.Size == 0 {
				g.sendPart(s, 0, []byte{}) // the empty state of a new group
				break
			}
			g.m.out.Reads = append(g.m.out.Reads, SnapshotRead{
				Shard: g.shard, Index: s.meta.Index, To: s.to, Offset: s.next, Max: l.PartBytes,
			})
			s.next = min(s.next+uint64(l.PartBytes), s.meta.Size)
		}
	}
}

// mayStartSnapshot reports whether a member may get one of Limits.Transfers. The library also asks for
// snapshots for dead members, because only its ticks would mark them as inactive.
func (g *group) mayStartSnapshot(to uint64) bool {
	return g.recentlyActive(to, true) || g.m.without.liveReceiver
}

func (g *group) snapshotTo(to uint64) *outgoingSnapshot {
	i := slices.IndexFunc(g.outgoingSnapshots, func(s *outgoingSnapshot) bool { return s.to == to })
	if i < 0 {
		return nil
	}
	return g.outgoingSnapshots[i]
}

// handleSnapshotPart sends what was read.
func (m *Machine) handleSnapshotPart(in SnapshotPart) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	s := g.snapshotTo(in.To)
	if s == nil || s.meta.Index != in.Index {
		return nil // it has ended meanwhile
	}
	if in.Data == nil || in.Offset+uint64(len(in.Data)) > s.meta.Size {
		g.endSnapshotSend(in.To)
		g.failOnPanic(func() { g.rn.ReportSnapshot(in.To, raft.SnapshotFailure) })
		m.markDirty(g)
		return nil
	}
	g.sendPart(s, in.Offset, in.Data)
	return nil
}

func (g *group) sendPart(s *outgoingSnapshot, offset uint64, data []byte) {
	s.lastPartStamp = g.m.stamp()
	g.sendItem(s.to, &groupspb.Item{Part: &groupspb.Part{
		Term: g.term, Index: s.meta.Index, IndexTerm: s.meta.Term, Voters: s.meta.Voters, Learners: s.meta.Learners,
		Offset: offset, Size: s.meta.Size, Data: data, Source: g.snapshotSource,
	}}, len(data))
}

// handlePartAck advances the window, or rewinds it if the receiver asks for that.
func (g *group) handlePartAck(from uint64, in *groupspb.Got) error {
	s := g.snapshotTo(from)
	if s == nil || in.Term != g.term || in.Index != s.meta.Index || in.Offset > s.meta.Size {
		return nil
	}
	switch {
	case in.Again:
		if in.Offset != s.acked || g.m.now.Sub(s.lastProgressAt) >= g.m.cfg.Timing.Heartbeat {
			s.acked, s.next, s.firstRequested, s.lastProgressAt = in.Offset, in.Offset, false, g.m.now
		}
	case in.Offset > s.acked:
		s.acked, s.lastProgressAt = in.Offset, g.m.now
		s.next = max(s.next, s.acked)
	}
	g.readSnapshotParts()
	return nil
}

// snapshotTimeoutLeases is for how many leases the receiver of a snapshot may answer no heartbeat.
// On a slow link heartbeats queue behind the parts.
const snapshotTimeoutLeases = 4

// advanceSnapshotSends ends the sends whose receiver has reached the snapshot's index, by any means:
// such a receiver may acknowledge no further part. It rewinds a stalled send to its acknowledged
// offset once a later heartbeat is answered.
//
// Until a send ends, the log after its snapshot is kept for the receiver, unless its deletion was
// already being written when the send started. The receiver then needs the next snapshot too.
//
// A receiver that has all parts may take a moment to install them. After a lease its response
// counts as lost, and the library probes it. A receiver that answers no heartbeat may be dead, so
// its send fails and releases the log. If it returns, it resumes from the parts that it has.
func (g *group) advanceSnapshotSends() {
	for _, s := range slices.Clone(g.outgoingSnapshots) {
		mem, idle := g.member(s.to), g.m.now.Sub(s.lastProgressAt)
		whole := s.acked == s.meta.Size && s.meta.Size > 0
		// If a later heartbeat was answered, the parts are no longer on the link.
		stalled := mem != nil && s.active && !whole && idle >= 2*g.m.cfg.Timing.Heartbeat && mem.ackedStamp > s.lastPartStamp
		switch {
		case mem == nil:
			g.endSnapshotSend(s.to) // it was removed
		case g.lacksRoomForState(s.to, s.shrinks), stalled && s.shrinks: // it asks again if it has room
			g.endSnapshotSend(s.to)
			g.rn.ReportSnapshot(s.to, raft.SnapshotFailure)
			g.m.markDirty(g)
		case mem.match >= s.meta.Index, idle >= g.m.cfg.Timing.Lease && s.acked == s.meta.Size:
			g.endSnapshotSend(s.to)
			g.rn.ReportSnapshot(s.to, raft.SnapshotFinish) // only a hint: the library then probes the member's log
			g.m.markDirty(g)
		case g.m.now.Sub(maxTime(mem.lastAckAt, s.startedAt)) >= snapshotTimeoutLeases*g.m.cfg.Timing.Lease:
			g.endSnapshotSend(s.to)
			g.rn.ReportSnapshot(s.to, raft.SnapshotFailure)
			g.m.markDirty(g)
		case stalled:
			s.next, s.firstRequested, s.lastProgressAt = s.acked, false, g.m.now
		}
	}
	g.readSnapshotParts()
}

// endSnapshotSend removes a send, finished or not. The caller reports the outcome to the library.
func (g *group) endSnapshotSend(to uint64) {
	i := slices.IndexFunc(g.outgoingSnapshots, func(s *outgoingSnapshot) bool { return s.to == to })
	if i < 0 {
		return
	}
	if g.outgoingSnapshots[i].active {
		g.m.activeSnapshots--
	}
	g.outgoingSnapshots = slices.Delete(g.outgoingSnapshots, i, i+1)
	g.dropOldSnapshots()
	for _, other := range g.m.leading { // a send that waits for Limits.Transfers may start
		if len(other.outgoingSnapshots) > 0 {
			g.m.markDirty(other)
		}
	}
}

func (g *group) endSnapshotSends() {
	for len(g.outgoingSnapshots) > 0 {
		g.endSnapshotSend(g.outgoingSnapshots[0].to)
	}
}

// dropOldSnapshots releases the snapshots that are neither the newest nor being sent.
func (g *group) dropOldSnapshots() {
	below := g.storage.snap.Index
	for _, s := range g.outgoingSnapshots {
		below = min(below, s.meta.Index)
	}
	if below > g.droppedBelow {
		g.droppedBelow = below
		g.m.out.Drops = append(g.m.out.Drops, SnapshotDrop{Shard: g.shard, Index: below})
	}
}
