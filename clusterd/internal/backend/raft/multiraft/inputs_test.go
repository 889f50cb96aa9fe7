package multiraft

import (
	"fmt"
	"testing"
	"time"
)

// A shell gives the machine all inputs that wait before it asks for a Ready. These tests are
// for inputs that meet in between.

// TestOldLeaderHeartbeatIsIgnoredAfterVote: node 3 has heard nothing for so long that it votes for 2,
// and a heartbeat of 1 comes in the same moment. An answer to that would renew the lease of 1.
func TestOldLeaderHeartbeatIsIgnoredAfterVote(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	tr.drop = func(from, to uint64) bool { return from == 2 || to == 2 }
	tr.run(5 * time.Second)
	tr.drop = cutOff(1, 2)
	for tr.now.Before(tr.node(3).m.groups[0].guardUntil) {
		tr.run(time.Millisecond)
	}
	tr.node(2).m.groups[0].campaign()
	tr.deliver(3, tr.hold(2)[3]) // PreVote
	tr.deliver(2, tr.hold(3)[2])
	vote := tr.hold(2)[3]
	tr.node(1).m.bcastHeartbeats()
	tr.deliver(3, append(vote, tr.hold(1)[3]...))
	answers := tr.hold(3)
	tr.deliver(1, answers[1])
	tr.deliver(2, answers[2])
	tr.drop = cutOff(1)
	if got := tr.serving(0, time.Second); got != 1 {
		t.Errorf("%d nodes served at one time", got)
	}
	tr.wantPrimary(0, 2)
}

// TestSnapshotEndsAsTheNextBegins: the last part of a snapshot is durable, and the first part
// of the next primary's comes in the same moment. The first snapshot is installed whole.
func TestSnapshotEndsAsTheNextBegins(t *testing.T) {
	tr := leftBehind(t)
	n := tr.node(3)
	g := n.m.groups[0]
	tr.drop, tr.late = nil, []uint64{3}
	tr.run(300 * time.Millisecond)
	first := g.snapshotReceiver.meta
	tr.drop = cutOff(3)
	for i := range 30 {
		tr.write(1, 0, Quorum, fmt.Sprint("w", i))
	}
	next := tr.node(2).m.groups[0]
	if first.Size == 0 || next.storage.snap.Index <= first.Index {
		t.Fatalf("snapshots %+v and %+v: the test is for two", first, next.storage.snap)
	}
	next.sendPart(&outgoingSnapshot{to: 3, meta: next.storage.snap}, 0, tr.node(2).disk.shard(0).snapshots[next.storage.snap.Index][:10])
	tr.late = nil
	tr.synced(n)
	tr.deliver(3, tr.hold(2)[3])
	tr.settle()
	if got := n.all.Installs[len(n.all.Installs)-1]; got.Index != first.Index || got.Size != first.Size || n.state[0].index != first.Index {
		t.Errorf("installed %+v with the state of entry %d, want %+v", got.SnapshotMeta, n.state[0].index, first)
	}
}
