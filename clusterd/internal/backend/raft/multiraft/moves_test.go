package multiraft

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestMoveOfAReplica(t *testing.T) {
	t.Run("stored", func(t *testing.T) { testMoveOfAReplica(t, false) })
	t.Run("volatile", func(t *testing.T) { testMoveOfAReplica(t, true) })
}

func testMoveOfAReplica(t *testing.T, volatile bool) {
	tr := newTestCluster(t, 4, Config{Shards: 1, Volatile: volatile, Limits: Limits{PartBytes: 100}})
	tr.create(0, 1, 2, 3)
	for i := range 50 {
		tr.write(1, 0, Quorum, strings.Repeat("v", i+1))
	}
	if written := len(tr.node(2).disk.shards[0].log) > 0; written == volatile {
		t.Errorf("a log was written: %v, want %v", written, !volatile)
	}
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{2, 3, 4}, Primary: 4}}})
	}
	tr.settle()
	tr.run(2 * time.Second)
	tr.wantPrimary(0, 4)
	if got, want := tr.node(4).state[0].lists["a"], tr.node(2).state[0].lists["a"]; got != want || len(got) < 1000 {
		t.Errorf("the new replica has %d bytes, want the %d of the others", len(got), len(want))
	}
	if s := tr.node(1).disk.shards[0]; len(s.log) > 0 || len(s.snapshots) > 0 || s.term == 0 {
		t.Errorf("the replica that left: log %d, snapshots %d, term %d; want only its term and vote", len(s.log), len(s.snapshots), s.term)
	}
	if got := tr.node(1).all.Roles[len(tr.node(1).all.Roles)-1].Role; got != None {
		t.Errorf("role of the node that left: %d, want None", got)
	}
	// And back again: in a later term, as it was removed in an earlier one.
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 2, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 3}, Primary: 1}}})
	}
	tr.run(3 * time.Second)
	tr.wantPrimary(0, 1)
}

// TestLeavingPrimaryWaitsForPlannedSuccessor: the next primary has to be filled first. Nobody else
// leads meanwhile, or the shard would move twice.
func TestLeavingPrimaryWaitsForPlannedSuccessor(t *testing.T) {
	tr := newTestCluster(t, 4, Config{Shards: 1, Limits: Limits{PartBytes: 100}})
	tr.create(0, 1, 2, 3)
	for i := range 50 {
		tr.write(1, 0, Quorum, strings.Repeat("v", i+1))
	}
	tr.run(2 * time.Second)
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{2, 3, 4}, Primary: 4}}})
	}
	tr.run(5 * time.Second)
	tr.wantPrimary(0, 4)
	for _, id := range []uint64{2, 3} {
		for _, r := range tr.node(id).all.Roles {
			if r.Role == Primary {
				t.Errorf("n%d was primary in term %d, between n1 and n4", id, r.Term)
			}
		}
	}
}

// TestLeavingPrimarySkipsUnreachableSuccessor: the next primary cannot be reached, and the others have
// all.
func TestLeavingPrimarySkipsUnreachableSuccessor(t *testing.T) {
	tr := newTestCluster(t, 4, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.drop = cutOff(4)
	for _, n := range tr.nodes[:3] {
		tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{2, 3, 4}, Primary: 4}}})
	}
	tr.run(2*tr.node(1).m.cfg.Timing.ElectionTimeout + time.Second)
	if roles := tr.node(1).all.Roles; roles[len(roles)-1].Role == Primary {
		t.Error("who leaves is still primary")
	}
}

func TestReturningReplicaCatchesUp(t *testing.T) {
	for _, c := range []struct {
		name   string
		writes int
		full   bool
	}{{"delta", 5, false}, {"full", 60, true}} {
		t.Run(c.name, func(t *testing.T) {
			tr := newTestCluster(t, 3, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, LagBytes: 1, KeepEntries: 10, PartBytes: 50}})
			tr.create(0, 1, 2, 3)
			tr.run(time.Second)
			tr.drop = cutOff(3)
			for i := range c.writes {
				tr.write(1, 0, Quorum, fmt.Sprint("v", i))
			}
			tr.drop = nil
			before := len(tr.node(3).all.Installs)
			tr.run(2 * time.Second)
			if got, want := tr.node(3).state[0].lists["a"], tr.node(1).state[0].lists["a"]; got != want {
				t.Errorf("resynced state %q, want %q", got, want)
			}
			if got := len(tr.node(3).all.Installs) > before; got != c.full {
				t.Errorf("a whole snapshot was sent: %v, want %v", got, c.full)
			}
		})
	}
}

// TestSnapshotResumes cuts the link in the middle of a snapshot again and
// again: what is durable at the receiver is not sent a second time.
func TestSnapshotResumes(t *testing.T) {
	tr := newTestCluster(t, 4, Config{Shards: 1, Limits: Limits{PartBytes: 100, Window: 1}})
	tr.create(0, 1, 2, 3)
	for i := range 100 {
		tr.write(1, 0, Quorum, strings.Repeat("v", i+1))
	}
	tr.run(time.Second)
	toFour := 0
	tr.drop = func(from, to uint64) bool {
		if from == 1 && to == 4 {
			toFour++
			return toFour%5 == 0
		}
		return false
	}
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 3, 4}}}})
	}
	last := uint64(0)
	for range 400 {
		tr.run(100 * time.Millisecond)
		for _, mv := range tr.node(1).m.snapshotSends() {
			if mv.To != 4 || mv.Sent < last || mv.Sent > mv.Size {
				t.Fatalf("progress %+v after %d bytes", mv, last)
			}
			last = mv.Sent
		}
	}
	if last == 0 {
		t.Error("no progress was seen")
	}
	if got, want := tr.node(4).state[0].lists["a"], tr.node(1).state[0].lists["a"]; got != want {
		t.Errorf("the new replica has %d bytes, want %d", len(got), len(want))
	}
}

// TestSnapshotTransferRestartsWithNewPrimary: the primary dies while it sends a snapshot. The next one
// has a snapshot of the same index with the same content, in other bytes: the receiver must not put the
// two halves together.
func TestSnapshotTransferRestartsWithNewPrimary(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, LagBytes: 1, KeepEntries: 5, PartBytes: 50, Window: 1}})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	tr.drop = cutOff(3)
	for i := range 30 {
		tr.step(1, Propose{Shard: 0, ID: uint64(i), Level: Quorum, Data: fmt.Appendf(nil, "%s=%d", simKeys[i%2], i)})
		tr.settle()
		tr.run(tr.node(1).m.cfg.Timing.Heartbeat)
	}
	if a, b := tr.node(1).disk.shard(0).snap, tr.node(2).disk.shard(0).snap; a.Index != b.Index || a.Index == 1 {
		t.Fatalf("snapshots %d and %d: the test is for two of one index", a.Index, b.Index)
	}
	sent := 0
	tr.drop = func(from, to uint64) bool {
		if st := tr.node(3).m.groups[0].snapshotReceiver; st.durableBytes >= 50 {
			sent++
		}
		return sent > 0 && (from == 1 || to == 1)
	}
	tr.run(10 * time.Second)
	tr.wantPrimary(0, 2)
	if got, want := tr.node(3).state[0].lists, tr.node(2).state[0].lists; sent == 0 || !maps.Equal(got, want) {
		t.Errorf("the replica has %v, want %v", got, want)
	}
}

// TestSnapshotTransferRestartsDuringPendingWrites: a sender's snapshot gives way to another's, then
// comes again from the beginning, while the disk still writes what came first.
func TestSnapshotTransferRestartsDuringPendingWrites(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	n := tr.node(3)
	g := n.m.groups[0]
	tr.late = []uint64{3}
	for _, from := range []uint64{1, 2, 1} {
		part := &groupspb.Part{Term: g.term, Index: 1000, IndexTerm: 1, Voters: []uint64{1, 2, 3}, Size: 20, Data: make([]byte, 10)}
		if err := g.handlePart(from, part); err != nil {
			t.Fatal(err)
		}
		tr.ready(n)
	}
	if len(n.late) != 3 {
		t.Fatalf("%d batches are being written, want one for each part", len(n.late))
	}
	for i, want := range []uint64{0, 0, 10} {
		tr.step(3, Persisted{Batch: n.late[i]})
		if have := g.snapshotReceiver.durableBytes; have != want {
			t.Errorf("after part %d, %d bytes of the snapshot count as durable, want %d", i+1, have, want)
		}
	}
}

// TestSnapshotIsResentAfterTermChange: the term changes while the last part of a snapshot is being
// written. Then the snapshot was sent in vain, and the same one comes again.
func TestSnapshotIsResentAfterTermChange(t *testing.T) {
	tr := leftBehind(t)
	tr.drop, tr.late = nil, []uint64{3}
	tr.run(300 * time.Millisecond)
	if tr.node(3).m.groups[0].snapshotReceiver.queuedBytes == 0 {
		t.Fatal("no snapshot is under way")
	}
	tr.node(1).m.groups[0].renewTerm()
	tr.run(500 * time.Millisecond)
	tr.wantPrimary(0, 1)
	tr.late = nil
	tr.synced(tr.node(3))
	tr.run(10 * time.Second)
	if got, want := tr.node(3).state[0].lists["a"], tr.node(1).state[0].lists["a"]; got != want {
		t.Errorf("the replica has %q, want %q", got, want)
	}
}

// TestSnapshotArrivesDuringPreviousInstall: a receiver's disk is slow. While it installs one snapshot,
// the log has gone on so far that the next one begins to arrive.
func TestSnapshotArrivesDuringPreviousInstall(t *testing.T) {
	tr := leftBehind(t)
	tr.drop, tr.late = nil, []uint64{3}
	tr.run(300 * time.Millisecond)
	tr.synced(tr.node(3)) // all parts are there
	tr.settle()
	first := tr.node(3).m.groups[0].installingIndex
	for i := 0; i < 100 && tr.node(3).m.groups[0].snapshotReceiver.meta.Index == first; i++ {
		tr.write(1, 0, Quorum, fmt.Sprint("w", i))
		tr.run(100 * time.Millisecond)
	}
	if next := tr.node(3).m.groups[0].snapshotReceiver.meta.Index; first == 0 || next <= first {
		t.Fatalf("snapshots %d and %d: the test is for two", first, next)
	}
	n := tr.node(3)
	tr.step(3, Persisted{Batch: n.late[0]})
	n.late = n.late[1:]
	tr.settle()
	if got := n.state[0].index; got != first {
		t.Errorf("the state is that of %d, want the first snapshot, %d", got, first)
	}
}

// TestDeadSnapshotReceiverReleasesLog: a replica dies for good while it is sent a snapshot. It keeps
// neither the log from being shortened nor its successor from being filled.
func TestDeadSnapshotReceiverReleasesLog(t *testing.T) {
	tr := newTestCluster(t, 4, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, LagBytes: 1, KeepEntries: 5, PartBytes: 50, Window: 1, Transfers: 1}})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	tr.drop = cutOff(3)
	for i := range 60 {
		tr.write(1, 0, Quorum, fmt.Sprint("v", i))
	}
	lost := false
	tr.drop = func(from, to uint64) bool {
		lost = lost || tr.node(3).m.groups[0].snapshotReceiver.durableBytes > 0
		return lost && (from == 3 || to == 3)
	}
	tr.run(10 * time.Second)
	if got := tr.node(1).m.snapshotSends(); !lost || len(got) > 0 {
		t.Errorf("the log is kept for %+v, which is gone", got)
	}
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 4}}}})
	}
	tr.run(10 * time.Second)
	if got := tr.node(1).m.groups[0].conf.voters; !slices.Equal(got, []uint64{1, 2, 4}) {
		t.Errorf("voters %v, want 4 in the place of 3", got)
	}
	// And once it is back it is told, or filled.
	tr.drop = nil
	tr.run(10 * time.Second)
	if got := tr.node(3).m.groups[0]; !got.blank() {
		t.Error("the replica that was replaced is still there")
	}
}

// TestSnapshotSendEndsWhenReceiverHasItsIndex: a send starts while the next snapshot is being written, so
// the log after it is deleted. The receiver installs it, and its acknowledgement of the last part is lost.
// It acknowledges no repeated part, and needs the next snapshot.
func TestSnapshotSendEndsWhenReceiverHasItsIndex(t *testing.T) {
	tr := leftBehind(t)
	tr.slowSnapshots = true
	for i := range 30 {
		tr.write(1, 0, Quorum, fmt.Sprint("w", i))
	}
	leader, receiver := tr.node(1), tr.node(3)
	old := leader.m.groups[0].storage.snap.Index
	tr.slowSnapshots, tr.late = false, []uint64{1}
	tr.settle()
	tr.drop = func(from, _ uint64) bool { return from == 3 && receiver.m.groups[0].snapshotReceiver.durableBytes > 0 }
	tr.run(2 * leader.m.cfg.Timing.Heartbeat)
	tr.late = nil
	tr.synced(leader)
	tr.settle()
	base, applied, sends := leader.m.groups[0].storage.base.Index, receiver.m.groups[0].applied, leader.m.snapshotSends()
	if base <= old || applied != old || len(sends) != 1 || sends[0].Sent != 0 {
		t.Fatalf("setup: log after %d, receiver at %d, sends %+v; want an unacknowledged install of %d, before the log", base, applied, sends, old)
	}
	tr.drop = nil
	tr.run(2 * time.Second)
	if got := leader.m.snapshotSends(); len(got) > 0 {
		t.Errorf("got sends %+v, want none", got)
	}
	if got, want := receiver.m.groups[0].applied, leader.m.groups[0].applied; got != want {
		t.Errorf("the receiver has applied %d, want %d", got, want)
	}
}

// TestSnapshotSendsAreBounded: a node sends so many snapshots at one time; the rest
// wait, and all arrive.
func TestSnapshotSendsAreBounded(t *testing.T) {
	tr := newTestCluster(t, 2, Config{Shards: 8, Limits: Limits{Transfers: 2, PartBytes: 100}})
	plan := Plan{View: 1}
	for shard := range uint32(8) {
		tr.create(shard, 1)
		for i := range 30 {
			tr.write(1, shard, Quorum, strings.Repeat("v", i+1))
		}
		plan.Shards = append(plan.Shards, Placement{Shard: shard, Members: []uint64{1, 2}})
	}
	for _, n := range tr.nodes {
		tr.step(n.id, plan)
	}
	most := 0
	for range 5000 {
		n := tr.node(1)
		for _, p := range tr.nodes {
			inbox := p.inbox
			p.inbox = nil
			for _, in := range inbox {
				_ = p.m.Step(tr.now, in)
			}
			tr.ready(p)
		}
		sending := 0
		for _, mv := range n.m.snapshotSends() {
			if mv.Sent > 0 {
				sending++
			}
		}
		most = max(most, sending)
		tr.now = tr.now.Add(time.Millisecond)
		for _, p := range tr.nodes {
			p.m.Tick(tr.now)
		}
	}
	if most == 0 || most > 2 {
		t.Errorf("snapshots under way at one time: got %d, want 1 or 2", most)
	}
	for shard := range uint32(8) {
		if got := tr.node(1).m.groups[shard].conf.voters; !slices.Equal(got, []uint64{1, 2}) {
			t.Errorf("shard %d: voters %v, want 1 and 2", shard, got)
		}
	}
}

// TestOldPlanIsNotFollowed: a primary that has heard of a newer plan takes no
// step towards its own, older one.
func TestOldPlanIsNotFollowed(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.step(2, Plan{View: 2, Number: 1, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 3}, Primary: 3}}})
	tr.step(3, Plan{View: 2, Number: 1, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 3}, Primary: 3}}})
	tr.run(time.Second) // the packets of 2 and 3 say that there is a newer plan
	tr.step(1, Plan{View: 1, Number: 7, Shards: []Placement{{Shard: 0, Members: []uint64{2, 3}, Primary: 2}}})
	tr.run(3 * time.Second)
	tr.wantPrimary(0, 1)
	tr.step(1, Plan{View: 2, Number: 1, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 3}, Primary: 3}}})
	tr.run(time.Second)
	tr.wantPrimary(0, 3)
}

// TestRemovalKeepsQuorumAfterRecentFailure: node 2 has just left for good, and node 1 is to go as well.
// A group that lets node 1 go first has no majority ever again.
func TestRemovalKeepsQuorumAfterRecentFailure(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 3, 1, 2)
	tr.run(time.Second)
	tr.wantPrimary(0, 3)
	tr.drop = cutOff(2)
	for _, id := range []uint64{1, 3} {
		tr.step(id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{3}, Primary: 3}}})
	}
	tr.run(5 * time.Second)
	tr.wantPrimary(0, 3)
	tr.write(3, 0, Quorum, "v")
	if got := tr.node(1).all.Roles[len(tr.node(1).all.Roles)-1].Role; got != None {
		t.Errorf("role of node 1: %d, want None", got)
	}
}

// TestRemovalDoesNotCountDeadPlannedMember: nodes 4 and 5 have just left, and node 3 is to go as well.
// The plan keeps a place for 4, which is no sign of life: without 3 the others would be two of four.
func TestRemovalDoesNotCountDeadPlannedMember(t *testing.T) {
	tr := newTestCluster(t, 5, Config{Shards: 1})
	tr.create(0, 1, 2, 3, 4, 5)
	tr.run(time.Second)
	tr.drop = cutOff(4, 5)
	tr.plan(1, 1, 2, 4)
	tr.run(5 * time.Second)
	if got := tr.node(1).m.groups[0].conf.voters; tr.primary(0) == 0 || !slices.Equal(got, []uint64{1, 2, 4}) {
		t.Errorf("got the primary %d and the voters %v, want those of the plan", tr.primary(0), got)
	}
}

// TestGroupSurvivesLossOfReplacementVoter: node 4 takes the place of node 3, which is gone, and is lost
// itself as soon as it is a voter. Nodes 1 and 2 have run throughout, and must not be two of four.
func TestGroupSurvivesLossOfReplacementVoter(t *testing.T) {
	tr := newTestCluster(t, 4, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.drop = cutOff(3)
	tr.run(5 * time.Second)
	promoted := func() bool { return slices.Contains(tr.node(1).m.groups[0].conf.voters, 4) }
	tr.drop = func(from, to uint64) bool { return cutOff(3)(from, to) || promoted() && cutOff(4)(from, to) }
	tr.step(1, Plan{View: 1, Shards: []Placement{{Members: []uint64{1, 2, 4}}}, Lost: []uint64{3}})
	tr.run(10 * time.Second)
	if !promoted() || tr.primary(0) == 0 {
		t.Errorf("got the primary %d and the voters %v, want a primary and 1, 2, 4", tr.primary(0), tr.node(1).m.groups[0].conf.voters)
	}
}

// TestTransferOverASlowLink: the news that the next primary has taken over comes later than a
// transfer lasts elsewhere. The old one waits for it, and begins no term of its own.
func TestTransferOverASlowLink(t *testing.T) {
	for name, slow := range map[string]func(a, b uint64) bool{ // order: each is for itself
		"from the first":    func(a, b uint64) bool { return a == 1 || b == 1 },
		"to the next":       func(a, b uint64) bool { return a == 2 || b == 2 },
		"between these two": func(a, b uint64) bool { return a+b == 3 },
	} {
		t.Run(name, func(t *testing.T) {
			tr := newTestCluster(t, 3, Config{Shards: 1})
			tr.create(0, 1, 2, 3)
			late := 6 * tr.node(1).m.cfg.Timing.TransferTimeout / 10
			tr.delay = func(from, to uint64) time.Duration {
				if slow(from, to) {
					return late
				}
				return 0
			}
			tr.run(2 * time.Second)
			before, _ := tr.node(1).m.Lease(0)
			for _, n := range tr.nodes {
				tr.step(n.id, Plan{View: 1, Shards: []Placement{{Shard: 0, Members: []uint64{1, 2, 3}, Primary: 2}}})
			}
			tr.run(10 * time.Second)
			tr.wantPrimary(0, 2)
			if term, _ := tr.node(2).m.Lease(0); term != before+1 {
				t.Errorf("handed over from term %d to %d, want the next one", before, term)
			}
		})
	}
}

// leftBehind returns a group whose third replica is cut off, and so far behind that it needs a snapshot.
func leftBehind(t *testing.T) *testCluster {
	t.Helper()
	tr := newTestCluster(t, 3, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, LagBytes: 1, KeepEntries: 5}})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	tr.drop = cutOff(3)
	for i := range 30 {
		tr.write(1, 0, Quorum, fmt.Sprint("v", i))
	}
	return tr
}

// TestDistantLearnerIsPromotedUnderLoad: node 4 is further away than node 2, and so lacks the last of
// what is committed at all times. It takes the place of one that is lost or that leaves all the same.
func TestDistantLearnerIsPromotedUnderLoad(t *testing.T) {
	for name, members := range map[string][]uint64{"lost": {1, 2, 4}, "leaves": {1, 3, 4}} {
		t.Run(name, func(t *testing.T) {
			tr := newTestCluster(t, 4, Config{Shards: 1})
			tr.create(0, 1, 2, 3)
			beat := tr.node(1).m.cfg.Timing.Heartbeat
			tr.delay = func(from, _ uint64) time.Duration { return time.Duration(from/3) * beat / 2 }
			if name == "lost" {
				tr.drop = cutOff(3)
			}
			tr.plan(1, members...)
			for i := range uint64(100) {
				tr.step(1, Propose{ID: i + 1, Level: Quorum, Data: []byte("a=v")})
				tr.settle()
				tr.run(beat / 5)
			}
			if got := tr.node(1).m.groups[0].conf.voters; !slices.Equal(got, members) {
				t.Errorf("got the voters %v, want %v", got, members)
			}
			tr.run(beat)
			if acks := tr.node(1).all.Acks; len(acks) != 100 || slices.ContainsFunc(acks, func(a Ack) bool { return a.Result != Done }) {
				t.Errorf("got %v, want 100 that are done", acks)
			}
		})
	}
}

// TestProposalPauseTimesOut: the only voter holds commands back for a learner, which then falls silent.
func TestProposalPauseTimesOut(t *testing.T) {
	tr := newTestCluster(t, 2, Config{Shards: 1})
	tr.create(0, 1)
	tr.run(time.Second)
	g, beat := tr.node(1).m.groups[0], tr.node(1).m.cfg.Timing.Heartbeat
	tr.delay = func(uint64, uint64) time.Duration { return beat / 2 }
	tr.plan(1, 1, 2)
	sent := 0
	for ; len(g.queuedEntries) == 0 && sent < 100; sent++ {
		tr.run(beat / 5)
		tr.step(1, Propose{ID: uint64(sent + 1), Level: Quorum, Data: []byte("a=v")})
		tr.settle()
	}
	if len(g.queuedEntries) == 0 {
		t.Fatal("nothing was held back")
	}
	tr.drop = cutOff(2)
	tr.run(time.Second)
	if acks := tr.node(1).all.Acks; len(acks) != sent {
		t.Errorf("%d of %d commands have ended", len(acks), sent)
	}
}

// TestMoveUnderAHeavyLoad: node 4 keeps pace with the log, and always lacks hundreds of entries that
// are on their way to it. It becomes a voter and the primary all the same. One that is behind by
// more than the election timeout does not.
func TestMoveUnderAHeavyLoad(t *testing.T) {
	longtest.Only(t)
	for _, c := range []struct {
		name         string
		lost         []uint64
		lags         bool
		primary      uint64
		plan, voters []uint64
	}{
		{name: "move", primary: 1, plan: []uint64{1, 2, 4}, voters: []uint64{1, 2, 4}},
		{name: "rebuild", lost: []uint64{3}, primary: 1, plan: []uint64{1, 2, 4}, voters: []uint64{1, 2, 4}},
		{name: "transfer", primary: 4, plan: []uint64{2, 3, 4}, voters: []uint64{2, 3, 4}},
		{name: "too slow", lags: true, primary: 1, plan: []uint64{1, 2, 4}, voters: []uint64{1, 2, 3}},
	} {
		t.Run(c.name, func(t *testing.T) {
			tr := newTestCluster(t, 4, Config{Shards: 1})
			tr.create(0, 1, 2, 3)
			timing := tr.node(1).m.cfg.Timing
			behind, steps := timing.Heartbeat/2, 40
			if c.lags {
				behind, steps = timing.ElectionTimeout+timing.Heartbeat, 300
			}
			tr.drop = cutOff(c.lost...)
			tr.delay = func(from, _ uint64) time.Duration { return time.Duration(from/4) * behind }
			for _, n := range tr.nodes {
				tr.step(n.id, Plan{View: 1, Shards: []Placement{{Members: c.plan, Primary: c.primary}}})
			}
			for range steps {
				for i := range uint64(maxCaughtUpLag) {
					_ = tr.node(1).m.Step(tr.now, Propose{ID: i + 1, Level: Quorum, Data: []byte("a=")}) // refused in a transfer
				}
				tr.settle()
				tr.run(timing.Heartbeat / 5)
			}
			tr.wantPrimary(0, c.primary)
			if got := tr.node(c.primary).m.groups[0].conf.voters; !slices.Equal(got, c.voters) {
				t.Errorf("got the voters %v, want %v", got, c.voters)
			}
		})
	}
}

// TestUnreachableVoterIsKeptUntilPromotion: node 4 takes the place of node 3, which is only away, and
// another node fails as soon as the voters have changed. Whichever it is, the shard continues when node 3
// returns. Had node 3 gone first, as a lost one does, nodes 1 and 2 would be the only voters.
func TestUnreachableVoterIsKeptUntilPromotion(t *testing.T) {
	for _, fails := range []uint64{1, 2, 4} {
		tr := newTestCluster(t, 4, Config{Shards: 1})
		tr.create(0, 1, 2, 3)
		tr.drop = cutOff(3)
		tr.run(5 * time.Second)
		changed := func() bool { return len(tr.node(1).m.groups[0].conf.voters) != 3 }
		tr.drop = func(from, to uint64) bool { return cutOff(3)(from, to) || changed() && cutOff(fails)(from, to) }
		tr.plan(1, 1, 2, 4)
		tr.run(10 * time.Second)
		t.Logf("without nodes 3 and %d the primary is %d", fails, tr.primary(0))
		tr.drop = cutOff(fails)
		tr.run(20 * time.Second)
		if tr.primary(0) == 0 {
			t.Errorf("without node %d there is no primary, though node 3 is back", fails)
		}
	}
}

// TestUnreachableVoterIsRemovedDespiteSlowLearner: node 3 is away, and two new members are planned, of
// which node 5 is slow to be filled. Meanwhile the group must not need all three voters that answer.
func TestUnreachableVoterIsRemovedDespiteSlowLearner(t *testing.T) {
	for _, fails := range []uint64{1, 2, 4} {
		tr := newTestCluster(t, 5, Config{Shards: 1})
		tr.create(0, 1, 2, 3)
		tr.drop = cutOff(3, 5)
		tr.run(5 * time.Second)
		tr.plan(1, 1, 4, 5)
		tr.run(10 * time.Second)
		voters := tr.node(1).m.groups[0].conf.voters
		tr.drop = cutOff(3, 5, fails)
		tr.run(10 * time.Second)
		if tr.primary(0) == 0 || !slices.Equal(voters, []uint64{1, 2, 4}) {
			t.Errorf("without node %d: got the primary %d after the voters %v, want one after 1, 2, 4", fails, tr.primary(0), voters)
		}
	}
}

// TestNewViewEndsEarlierPlacements: a group has no leader while its move is planned, and the next view's plan
// omits it. The planned member may have left by the time the group can act.
func TestNewViewEndsEarlierPlacements(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2)
	tr.drop = cutOff(2)
	tr.run(10 * time.Second)
	tr.plan(1, 1, 3)
	for _, n := range tr.nodes {
		tr.step(n.id, Plan{View: 2})
	}
	tr.drop = nil
	tr.run(10 * time.Second)
	if got := tr.node(tr.primary(0)).m.groups[0].conf.voters; !slices.Equal(got, []uint64{1, 2}) {
		t.Errorf("got voters %v, want 1 and 2", got)
	}
}
