package multiraft

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// steadyCluster returns three nodes whose shard 0 has had a write, and is led by node 1.
func steadyCluster(t *testing.T, off rules) *testCluster {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	for _, n := range tr.nodes {
		n.m.without = off
	}
	tr.create(0, 1, 2, 3)
	tr.write(1, 0, Quorum, "first") // a new leader probes its followers once
	tr.run(time.Second)
	return tr
}

func TestRoutineWriteIsAppliedWithoutReady(t *testing.T) {
	tr := steadyCluster(t, rules{})
	tr.write(1, 0, Quorum, "x")
	tr.runPrecisely(tr.node(1).m, commitDelay)
	for _, n := range tr.nodes {
		if got, want := n.state[0].lists["a"], "first;x;"; got != want {
			t.Errorf("node %d has applied %q, want %q", n.id, got, want)
		}
		if !n.m.groups[0].rn.HasReady() {
			t.Errorf("node %d has taken the library's Ready", n.id)
		}
	}
}

// A follower would take such an append for a sign of life, and restart its election timeout.
func TestFormerLeaderDropsAppendsOfSkippedReady(t *testing.T) {
	tr := steadyCluster(t, rules{})
	tr.write(1, 0, Quorum, "x")
	m := tr.node(1).m
	m.groups[0].stepDown()
	if packets := m.Ready().Packets; len(packets) > 0 {
		t.Errorf("got %d packets, want none", len(packets))
	}
}

// TestAllocationsOfAWrite counts those of three machines and of the test cluster.
func TestAllocationsOfAWrite(t *testing.T) {
	race.SkipPure(t)
	allocations := func(off rules) float64 {
		tr := steadyCluster(t, off)
		tr.quick = true
		data := make([]byte, 100)
		return testing.AllocsPerRun(100, func() {
			tr.step(1, Propose{ID: 1, Level: Quorum, Data: data})
			tr.runPrecisely(tr.node(1).m, commitDelay+time.Millisecond)
		})
	}
	got, withReadies := allocations(rules{}), allocations(rules{skipReady: true})
	t.Logf("%.0f allocations, and %.0f if no Ready is skipped", got, withReadies)
	if got > withReadies*0.8 {
		t.Error("skipping saves less than a fifth of them")
	}
}
