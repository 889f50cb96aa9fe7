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
