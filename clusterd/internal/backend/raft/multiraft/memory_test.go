package multiraft

import (
	"testing"
	"time"
)

func TestHasMemoryCountsEveryActiveReplica(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 2})
	tr.create(0, 1, 2, 3)
	tr.create(1, 1, 2)
	check := func(when string, want [2]bool) {
		t.Helper()
		tr.run(3 * time.Second)
		m := tr.node(1).m
		if got := [2]bool{m.HasMemory(0), m.HasMemory(1)}; got != want {
			t.Errorf("%s: HasMemory of the shards is %v, want %v", when, got, want)
		}
	}
	tr.step(1, Memory{Full: true})
	check("full primary", [2]bool{false, false})
	tr.step(1, Memory{})
	tr.step(3, Memory{Full: true})
	check("full follower", [2]bool{false, true})
	tr.drop = cutOff(3)
	check("silent follower", [2]bool{true, true})
	tr.drop = nil
	tr.step(3, Memory{})
	check("freed memory", [2]bool{true, true})
}

func TestNewReplicaWaitsForMemory(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2)
	tr.write(1, 0, Quorum, "x")
	tr.step(3, Memory{Full: true})
	tr.step(1, Plan{View: 1, Number: 1, Shards: []Placement{{Members: []uint64{1, 2, 3}}}})
	tr.run(5 * time.Second)
	m := tr.node(1).m
	if got := len(tr.node(3).all.Installs); got != 0 || !m.HasMemory(0) {
		t.Errorf("the full node installed %d snapshots and HasMemory is %t, want 0 and true", got, m.HasMemory(0))
	}
	tr.step(3, Memory{})
	tr.run(5 * time.Second)
	if got := m.groups[0].conf.voters; len(got) != 3 {
		t.Errorf("voters are %v after memory was freed, want three", got)
	}
}
