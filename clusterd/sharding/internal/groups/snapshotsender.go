package groups

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/pando-go/pando/clusterd/sharding/internal/groupspb"
)

// snapshotSender is the sending side of snapshots: a follower that lacks entries which
// the log has no more gets the newest snapshot in parts, then the log's tail.
// The parts are read from the shell's storage, a window of them ahead of what
// the receiver reports durable; what was lost is sent again from there.
type snapshotSender struct {
	outs    []*outgoing
	untold  []uint64 // removed members that were not told yet
	dropped uint64   // snapshots below it were given up

	// origin names the bytes of this replica's snapshots. Replicas write one state in
	// different bytes, so after this one got its state from another, or its node started
	// from an older disk, a receiver must not go on where it was.
	origin uint64
}

// rename is called when the snapshots may be others than before.
func (g *group) rename() { g.origin = g.m.cfg.Boot + uint64(g.m.stamp()) }

// outgoing is one snapshot on its way to one member.
type outgoing struct {
	to      uint64
	meta    SnapshotMeta
	running bool // holds one of Limits.Transfers
	first   bool // the first part was asked for
	next    uint64
	acked   uint64
	begun   time.Time
	moved   time.Time // last progress
	sent    int64     // the stamp of the last part
}

// Move is a replica being filled, for those who watch.
type Move struct {
	Shard uint32
	// To is the replica's node.
	To uint64
	// Index is that of the snapshot; Sent and Size are its bytes, durable there
	// and in all. A waiting one has sent nothing.
	Index, Sent, Size uint64
}

// Moves lists the snapshots that this node is sending, by shard.
func (m *Machine) Moves() []Move {
	var moves []Move
	for _, g := range m.led {
		for _, s := range g.outs {
			moves = append(moves, Move{Shard: g.shard, To: s.to, Index: s.meta.Index, Sent: s.acked, Size: s.meta.Size})
		}
	}
	return moves
}

// beginSnapshot takes the library's order for a snapshot.
func (g *group) beginSnapshot(msg *raftpb.Message) {
	if !g.leads() {
		return // not any more, and nobody would end it and give its place to another
	}
	g.endSnapshot(msg.GetTo())
	g.outs = append(g.outs, &outgoing{to: msg.GetTo(), meta: g.st.snap, begun: g.m.now, moved: g.m.now})
	g.pump()
}

// pump asks for as many parts as the windows allow.
func (g *group) pump() {
	l := g.m.cfg.Limits
	for _, s := range g.outs {
		if !s.running && g.m.sending < l.Transfers {
			s.running = true
			g.m.sending++
		}
		for s.running && s.acked <= s.meta.Size && (s.next < s.meta.Size && s.next < s.acked+uint64(l.Window*l.PartBytes) || !s.first) {
			s.first = true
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

func (g *group) outgoing(to uint64) *outgoing {
	i := slices.IndexFunc(g.outs, func(s *outgoing) bool { return s.to == to })
	if i < 0 {
		return nil
	}
	return g.outs[i]
}

// snapshotPart sends what was read.
func (m *Machine) snapshotPart(in SnapshotPart) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	s := g.outgoing(in.To)
	if s == nil || s.meta.Index != in.Index {
		return nil // it has ended meanwhile
	}
	if in.Data == nil || in.Offset+uint64(len(in.Data)) > s.meta.Size {
		g.endSnapshot(in.To)
		g.guarded(func() { g.rn.ReportSnapshot(in.To, raft.SnapshotFailure) })
		m.touch(g)
		return nil
	}
	g.sendPart(s, in.Offset, in.Data)
	return nil
}

func (g *group) sendPart(s *outgoing, offset uint64, data []byte) {
	s.sent = g.m.stamp()
	g.post(s.to, &groupspb.Item{Part: &groupspb.Part{
		Term: g.term, Index: s.meta.Index, IndexTerm: s.meta.Term, Voters: s.meta.Voters, Learners: s.meta.Learners,
		Offset: offset, Size: s.meta.Size, Data: data, Source: g.origin,
	}}, len(data))
}

// receiveGot moves the window on.
func (g *group) receiveGot(from uint64, in *groupspb.Got) error {
	s := g.outgoing(from)
	if s == nil || in.Term != g.term || in.Index != s.meta.Index || in.Offset > s.meta.Size {
		return nil
	}
	switch {
	case in.Again:
		if in.Offset != s.acked || g.m.now.Sub(s.moved) >= g.m.cfg.Timing.Beat {
			s.acked, s.next, s.first, s.moved = in.Offset, in.Offset, false, g.m.now
		}
	case in.Offset > s.acked:
		s.acked, s.moved = in.Offset, g.m.now
		s.next = max(s.next, s.acked)
	}
	g.pump()
	return nil
}

// silentLeases is how long the receiver of a snapshot may answer no heartbeat. On a slow link they
// wait behind the parts.
const silentLeases = 4

// resend ends the transfers whose receiver has the snapshot in its log, and
// lets the others go back to what is durable there when nothing moves though a later
// heartbeat was answered. Until the end the log after the snapshot is kept, so that the
// receiver can go on from it.
// A receiver that has all of it may take a moment to install it; if it is silent
// for longer its word of that was lost, and it is asked. One that answers no heartbeat
// may be gone for good: it keeps neither its place nor the log, and goes on from what
// it has if it returns.
func (g *group) resend() {
	for _, s := range slices.Clone(g.outs) {
		mem, idle := g.member(s.to), g.m.now.Sub(s.moved)
		whole := s.acked == s.meta.Size && s.meta.Size > 0
		switch {
		case mem == nil, mem.match >= s.meta.Index && mem.state != tracker.StateSnapshot: // it had the snapshot, from another primary
			g.endSnapshot(s.to)
		case g.spares(s.to):
			g.endSnapshot(s.to)
			g.rn.ReportSnapshot(s.to, raft.SnapshotFailure)
			g.m.touch(g)
		case mem.match >= s.meta.Index && s.acked == s.meta.Size, idle >= g.m.cfg.Timing.Lease && s.acked == s.meta.Size:
			g.endSnapshot(s.to)
			g.rn.ReportSnapshot(s.to, raft.SnapshotFinish) // no more than a hint: it probes what is there
			g.m.touch(g)
		case g.m.now.Sub(maxTime(mem.heardAt, s.begun)) >= silentLeases*g.m.cfg.Timing.Lease:
			g.endSnapshot(s.to)
			g.rn.ReportSnapshot(s.to, raft.SnapshotFailure)
			g.m.touch(g)
		case s.running && !whole && idle >= 2*g.m.cfg.Timing.Beat && mem.stamp > s.sent: // else the parts are still on the link, before the heartbeats
			s.next, s.first, s.moved = s.acked, false, g.m.now
		}
	}
	g.pump()
}

// endSnapshot forgets a snapshot on its way, done or not; the caller tells the library.
func (g *group) endSnapshot(to uint64) {
	i := slices.IndexFunc(g.outs, func(s *outgoing) bool { return s.to == to })
	if i < 0 {
		return
	}
	if g.outs[i].running {
		g.m.sending--
	}
	g.outs = slices.Delete(g.outs, i, i+1)
	g.drop()
	for _, other := range g.m.led { // one that waits for room may begin
		if len(other.outs) > 0 {
			g.m.touch(other)
		}
	}
}

func (g *group) endSnapshots() {
	for len(g.outs) > 0 {
		g.endSnapshot(g.outs[0].to)
	}
	g.untold = nil
}

// drop gives up the snapshots that are neither the newest nor under way.
func (g *group) drop() {
	below := g.st.snap.Index
	for _, s := range g.outs {
		below = min(below, s.meta.Index)
	}
	if below > g.dropped {
		g.dropped = below
		g.m.out.Drops = append(g.m.out.Drops, SnapshotDrop{Shard: g.shard, Index: below})
	}
}
