package multiraft

import (
	"testing"
	"time"
)

// Idle machines wake up only to send their heartbeats, and all at the same moments.
func TestIdleMachinesWakeOnlyForHeartbeats(t *testing.T) {
	const shards, period = 64, 20 * time.Second
	tr := newTestCluster(t, 3, Config{Shards: shards})
	for i, n := range tr.nodes {
		n.m.Tick(tr.now.Add(time.Duration(i) * 37 * time.Millisecond)) // they start at unrelated times
	}
	tr.now = tr.now.Add(100 * time.Millisecond)
	for shard := range uint64(shards) {
		tr.create(uint32(shard), 1+shard%3, 1+(shard+1)%3, 1+(shard+2)%3)
	}
	tr.runAsWoken(5 * time.Second)

	ticks, moments := tr.runAsWoken(period)
	beats := int(period / tr.node(1).m.cfg.Timing.Heartbeat)
	if ticks != 3*beats || moments != beats {
		t.Errorf("three machines woke %d times at %d moments, want %d times at %d moments", ticks, moments, 3*beats, beats)
	}
	for shard := range uint64(shards) {
		if got, want := tr.primary(uint32(shard)), 1+shard%3; got != want {
			t.Errorf("shard %d has primary %d, want %d", shard, got, want)
		}
	}
}

// runAsWoken lets d pass, and ticks each machine only when it has asked for that.
func (tr *testCluster) runAsWoken(d time.Duration) (ticks, moments int) {
	for end := tr.now.Add(d); tr.now.Before(end); {
		tr.now = tr.now.Add(time.Millisecond)
		before := ticks
		for _, n := range tr.nodes {
			if !n.m.nextWake().After(tr.now) {
				n.m.Tick(tr.now)
				ticks++
			}
		}
		if ticks > before {
			moments++
			tr.settle()
		}
	}
	return ticks, moments
}
