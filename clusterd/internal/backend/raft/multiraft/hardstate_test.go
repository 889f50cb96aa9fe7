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

// TestConfChangeCommitIsStored: the last member of a group knows after a restart that it is. Else it
// would wait for the vote of a replica that is gone.
func TestConfChangeCommitIsStored(t *testing.T) {
	tr := newTestCluster(t, 2, Config{Shards: 1})
	tr.create(0, 1, 2)
	tr.run(time.Second)
	tr.step(1, Plan{View: 1, Number: 1, Shards: []Placement{{Members: []uint64{1}}}})
	tr.run(time.Second)
	g := tr.node(1).m.groups[0]
	if got := tr.node(1).disk.shard(0).commit; len(g.conf.voters) != 1 || got < g.conf.index {
		t.Errorf("voters %v since entry %d, and the disk knows of %d that it is committed", g.conf.voters, g.conf.index, got)
	}
}

func TestBusyGroupsStoreCommitIndexesInOneLaterBatch(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 2})
	tr.create(0, 1, 2, 3)
	tr.create(1, 1, 2, 3)
	for _, n := range tr.nodes {
		n.disk.hardWrites = 0
	}
	for i := range uint32(100) {
		tr.write(1, i%2, Quorum, "x")
	}
	var batches []uint64
	for _, n := range tr.nodes {
		if batches = append(batches, n.m.lastBatch); n.disk.hardWrites != 0 {
			t.Errorf("node %d wrote %d hard states during the burst, want 0", n.id, n.disk.hardWrites)
		}
	}
	tr.run(time.Second)
	for i, n := range tr.nodes {
		if got := n.m.lastBatch - batches[i]; got != 1 {
			t.Errorf("node %d wrote %d batches after the burst, want 1", n.id, got)
		}
		for _, g := range n.m.groups {
			if got := n.disk.shard(g.shard).commit; got != g.lastIndex {
				t.Errorf("node %d, shard %d: stored commit index %d, want %d", n.id, g.shard, got, g.lastIndex)
			}
		}
	}
}

func TestConfChangeCommitIsNotDeferred(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2)
	tr.write(1, 0, Quorum, "x")
	tr.step(1, Plan{View: 1, Number: 1, Shards: []Placement{{Members: []uint64{1, 2, 3}}}})
	tr.run(600 * time.Millisecond)
	for _, n := range tr.nodes {
		if _, committed := n.disk.stored()[0].Voters(); len(committed) != 3 {
			t.Errorf("node %d has stored the committed voters %v, want three", n.id, committed)
		}
	}
}

func TestRestartBeforeCommitIndexIsStoredLosesNothing(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	for range 10 {
		tr.write(1, 0, Quorum, "x")
	}
	want := tr.node(1).state[0].lists["a"]
	for _, n := range tr.nodes {
		if !n.m.groups[0].commitDeferred {
			t.Fatalf("node %d has already stored its commit index", n.id)
		}
		cfg := n.m.cfg
		cfg.Boot += 10
		m, err := New(cfg, n.disk.stored())
		if err != nil {
			t.Fatal(err)
		}
		n.m, n.state[0] = m, newState()
	}
	tr.run(5 * time.Second)
	for _, n := range tr.nodes {
		if got := n.state[0].lists["a"]; got != want {
			t.Errorf("node %d has %q, want %q", n.id, got, want)
		}
	}
}
