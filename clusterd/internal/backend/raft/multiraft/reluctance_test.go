package multiraft

import (
	"testing"
	"time"
)

func TestYieldingNodeServesAsLastResort(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.run(5 * time.Second)
	first := tr.primary(0)
	second, third := first%3+1, (first+1)%3+1

	tr.step(first, Reluctance{Decline: true})
	tr.step(second, Reluctance{Yield: true})
	tr.run(5 * time.Second)
	tr.wantPrimary(0, first)

	tr.step(first, Reluctance{Yield: true})
	tr.run(5 * time.Second)
	tr.wantPrimary(0, third)

	tr.drop = cutOff(third)
	tr.run(10 * time.Second)
	tr.write(tr.primary(0), 0, Quorum, "x")

	tr.drop = nil
	tr.run(10 * time.Second)
	tr.wantPrimary(0, third)
}

func TestFullLeaderHandsOverToYieldingNode(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	tr.step(2, Reluctance{Yield: true})
	tr.node(3).m.cfg.Standby = true
	tr.run(10 * time.Second)
	tr.wantPrimary(0, 1)

	tr.step(1, Room{Full: true})
	tr.run(5 * time.Second)
	tr.wantPrimary(0, 2)
	tr.write(2, 0, Quorum, "x")

	tr.step(1, Room{})
	tr.run(10 * time.Second)
	tr.wantPrimary(0, 1)
}

// A new leader hears from the full node before it hears from the third voter, and so knows of no majority with room.
func TestReluctantNodesDoNotHandBackToAFullDisk(t *testing.T) {
	for name, reluctance := range map[string]Reluctance{"yield": {Yield: true}, "leave": {Decline: true, Leave: true}} {
		t.Run(name, func(t *testing.T) {
			tr := newTestCluster(t, 3, Config{Shards: 1})
			tr.endless = true
			tr.create(0, 1, 2, 3)
			tr.delay = func(from, to uint64) time.Duration {
				if from != 1 && to != 1 {
					return 20 * time.Millisecond
				}
				return 0
			}
			tr.run(5 * time.Second)
			tr.step(2, reluctance)
			tr.step(3, reluctance)
			for id := range uint64(3) {
				tr.step(id+1, Plan{View: 1, Number: 1, Shards: []Placement{{Members: []uint64{1, 2, 3}, Primary: 1}}})
			}
			tr.run(time.Second)
			tr.step(1, Room{Full: true})
			tr.run(2 * time.Second)
			before := tr.node(1).m.groups[0].term
			tr.run(5 * time.Second)
			if n := tr.node(1).m.groups[0].term - before; n > 0 {
				t.Fatalf("got %d elections, although nothing changes", n)
			}
			tr.write(tr.primary(0), 0, Quorum, "x")
		})
	}
}
