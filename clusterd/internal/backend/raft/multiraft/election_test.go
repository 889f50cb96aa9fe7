package multiraft

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// TestElectionAfterRestartWithDelayedPackets: packets are under way for up to 200 ms when all nodes
// start again, so several campaign for one shard. A leader that is voted out at once soon campaigns
// again.
func TestElectionAfterRestartWithDelayedPackets(t *testing.T) {
	race.SkipPure(t)
	for seed := range uint64(5) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { testSlowStart(t, seed) })
	}
}

func testSlowStart(t *testing.T, seed uint64) {
	const shards = 256
	tr := newTestCluster(t, 3, Config{Shards: shards})
	for shard := range uint32(shards) {
		first := uint64(shard) % 3
		tr.create(shard, first+1, (first+1)%3+1, (first+2)%3+1)
	}
	tr.run(time.Second)
	rng := rand.New(rand.NewPCG(seed, 1))
	tr.delay = func(uint64, uint64) time.Duration { return time.Duration(rng.IntN(200)) * time.Millisecond }
	for _, n := range tr.nodes {
		tr.restart(n.id, rules{})
	}
	began := tr.now
	for shard := uint32(0); shard < shards && tr.now.Sub(began) < time.Minute; {
		if tr.primary(shard) != 0 {
			shard++
			continue
		}
		tr.run(50 * time.Millisecond)
	}
	if took := tr.now.Sub(began); took > 5*time.Second {
		t.Errorf("the last of %d shards had a primary after %v", shards, took)
	}
}

// TestElectionOnSlowDisks: a vote is stored before it counts, which here takes longer than a
// candidate waits at first.
func TestElectionOnSlowDisks(t *testing.T) {
	for _, write := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second} {
		tr := newTestCluster(t, 3, Config{Shards: 1})
		tr.create(0, 1, 2, 3)
		tr.run(time.Second)
		tr.drop, tr.late = cutOff(1), []uint64{2, 3}
		for began := tr.now; tr.primary(0) <= 1 && tr.now.Sub(began) < 2*time.Minute; {
			tr.run(write / 2)
			tr.synced(tr.node(2))
			tr.run(write / 2)
			tr.synced(tr.node(3))
		}
		if tr.primary(0) == 0 {
			t.Errorf("writes of %v: no primary after two minutes, in term %d", write, tr.node(2).m.groups[0].term)
		}
	}
}
