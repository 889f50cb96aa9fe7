package multiraft

import (
	"errors"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// movedCluster has five nodes. Its shard has moved from 1, 2, 3 to 1, 4, 5 between two writes. old
// are the disks before that.
func movedCluster(t *testing.T) (tr *testCluster, old map[uint64]*disk) {
	tr, old = newTestCluster(t, 5, Config{Shards: 1}), map[uint64]*disk{}
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	tr.write(1, 0, Quorum, "old")
	for _, n := range tr.nodes {
		old[n.id] = n.disk.clone()
	}
	tr.plan(1, 1, 4, 5)
	tr.run(5 * time.Second)
	tr.write(1, 0, Quorum, "new")
	return tr, old
}

// restartAll starts the given nodes from their old copies, and the others from their disks.
func (tr *testCluster) restartAll(old map[uint64]*disk, copies ...uint64) {
	var hosts Hosts
	for _, n := range tr.nodes {
		tr.restart(n.id, rules{})
		hosts.IDs = append(hosts.IDs, n.id)
	}
	for _, id := range copies {
		tr.rewind(id, old[id], true)
		tr.step(id, hosts)
	}
}

// TestRestoredReplicasWaitForEveryHost: only node 5 knows of the move. The copy of 4 is blank.
func TestRestoredReplicasWaitForEveryHost(t *testing.T) {
	tr, old := movedCluster(t)
	tr.drop = cutOff(5)
	tr.restartAll(old, 1, 2, 3, 4)
	tr.run(time.Minute)
	tr.wantPrimary(0, 0)
	tr.drop = nil
	tr.run(20 * time.Second)
	tr.wantList("old;new;")
}

// TestRemovedRestoredReplicasDoNotDisruptElections: they must not go on to ask for promises of higher
// terms.
func TestRemovedRestoredReplicasDoNotDisruptElections(t *testing.T) {
	tr, old := movedCluster(t)
	tr.delay = func(from, to uint64) time.Duration {
		if from == 2 || to == 2 {
			return 0
		}
		return 300 * time.Millisecond
	}
	tr.restartAll(old, 2, 3)
	tr.run(30 * time.Second)
	tr.wantList("old;new;")
}

// TestOnlyALearnerKnowsOfTheMove: its copy is the newest, but names voters whose copies are blank.
func TestOnlyALearnerKnowsOfTheMove(t *testing.T) {
	tr, old := movedCluster(t)
	tr.restartAll(nil) // without a plan, nobody promotes or removes the learner
	tr.run(10 * time.Second)
	tr.node(tr.primary(0)).m.groups[0].proposeConfChange(raftpb.ConfChangeAddLearnerNode, 3)
	tr.run(5 * time.Second)
	old[3] = tr.node(3).disk
	tr.restartAll(old, 1, 2, 3, 4, 5)
	tr.run(30 * time.Second)
	tr.wantList("old;")
}

// TestBlankCopiesElectTheNewestLog: two of the three voters have gone back to before they joined.
func TestBlankCopiesElectTheNewestLog(t *testing.T) {
	tr, old := movedCluster(t)
	tr.restartAll(old, 4, 5)
	tr.run(30 * time.Second)
	tr.wantList("old;new;")
}

// TestContradictedVoterStops: it keeps its data, and says why.
func TestContradictedVoterStops(t *testing.T) {
	tr, _ := recoveryCluster(t)
	n := tr.node(3)
	g := n.m.groups[0]
	index, term := g.applied, g.term
	err := g.handleRaftMessage(&raftpb.Message{
		Type: raftpb.MsgApp.Enum(), From: new(uint64(1)), Term: new(term + 1), Index: new(index), LogTerm: new(term + 1),
	})
	tr.ready(n)
	if f := n.all.Failures; err != nil || len(f) != 1 || !errors.Is(f[0].Err, ErrBroken) {
		t.Errorf("got %v and failures %v, want one ErrBroken", err, f)
	}
	if !n.disk.shard(0).has(index, term) {
		t.Error("its data is gone")
	}
}
