package multiraft

import (
	"testing"
	"time"
)

// TestCommitIndexesOfSpreadWrites writes once to each shard, so no later entry carries a commit index.
func TestCommitIndexesOfSpreadWrites(t *testing.T) {
	const shards = 32
	for _, c := range []struct {
		name            string
		off             rules
		pause           time.Duration
		packetsPerWrite int
	}{
		{"join the packets of other shards", rules{}, commitDelay * 6 / 10, 2},
		{"are not answered", rules{}, commitDelay, 3},
		{"without the rule", rules{quietCommit: true}, commitDelay, 4},
	} {
		t.Run(c.name, func(t *testing.T) {
			tr := newTestCluster(t, 2, Config{Shards: shards})
			for shard := range uint32(shards) {
				tr.create(shard, 1, 2)
				tr.write(1, shard, Quorum, "first") // a new leader probes its follower once
			}
			tr.run(time.Second)
			sent, primary := 0, tr.node(1).m
			primary.without, tr.node(2).all.Applies = c.off, nil
			tr.drop = func(_, _ uint64) bool { sent++; return false }
			for shard := range uint32(shards) {
				tr.write(1, shard, Quorum, "x")
				tr.runPrecisely(primary, c.pause)
			}
			if tr.runPrecisely(primary, commitDelay-c.pause); len(tr.node(2).all.Applies) != shards {
				t.Errorf("the replica has applied %d of %d writes", len(tr.node(2).all.Applies), shards)
			}
			if sent/shards != c.packetsPerWrite {
				t.Errorf("got %d packets for %d writes, want %d per write", sent, shards, c.packetsPerWrite)
			}
		})
	}
}
