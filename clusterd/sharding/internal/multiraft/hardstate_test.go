package multiraft

import (
	"testing"
	"time"
)

// TestOneWriteForOneCommand: commands that come one by one cost each disk one batch. That they
// are committed is stored with the next one.
func TestOneWriteForOneCommand(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	var before []uint64
	for _, n := range tr.nodes {
		before = append(before, n.m.lastBatch)
	}
	const commands = 20
	for i := range commands {
		tr.step(1, Propose{ID: uint64(i + 1), Level: Quorum, Data: []byte("a=x")})
		tr.run(time.Second)
	}
	for i, n := range tr.nodes {
		if got := n.m.lastBatch - before[i]; got != commands {
			t.Errorf("node %d wrote %d batches for %d commands", n.id, got, commands)
		}
		if got, want := n.disk.shard(0).commit, n.m.groups[0].lastIndex-1; got != want {
			t.Errorf("node %d has stored that entry %d is committed, want %d", n.id, got, want)
		}
	}
}

// TestCommitOfAChangeIsStored: the last member of a group knows after a restart that it is. Else
// it would wait for the vote of a replica that is gone.
func TestCommitOfAChangeIsStored(t *testing.T) {
	tr := newTestCluster(t, 2, Config{Shards: 1})
	tr.create(0, 1, 2)
	tr.run(time.Second)
	tr.step(1, Plan{View: 1, Number: 1, Rows: []PlanRow{{Members: []uint64{1}}}})
	tr.run(time.Second)
	g := tr.node(1).m.groups[0]
	if got := tr.node(1).disk.shard(0).commit; len(g.conf.voters) != 1 || got < g.conf.index {
		t.Errorf("voters %v since entry %d, and the disk knows of %d that it is committed", g.conf.voters, g.conf.index, got)
	}
}
