package multiraft

import (
	"fmt"
	"testing"
	"time"
)

const testCacheBytes = 40 * entryStorageOverhead

// laggingCluster returns four shards whose replicas on node 3 are cut off and lack evicted entries.
func laggingCluster(t *testing.T, reads int) *testCluster {
	tr := newTestCluster(t, 3, Config{Shards: 4, Limits: Limits{CacheBytes: testCacheBytes, Reads: reads, MessageBytes: 500}})
	for shard := range uint32(4) {
		tr.create(shard, 1, 2, 3)
	}
	tr.drop = cutOff(3)
	for i := range uint32(800) {
		tr.write(1, i%4, Quorum, fmt.Sprint(i))
	}
	tr.run(time.Second)
	return tr
}

func TestLogsInMemoryAreBoundedPerNode(t *testing.T) {
	for _, n := range laggingCluster(t, 0).nodes {
		size, counted := 0, 0
		for _, g := range n.m.groups {
			counted += g.storage.cachedBytes
			for _, e := range g.storage.log {
				size += entrySize(e)
			}
		}
		if size > testCacheBytes || counted != size {
			t.Errorf("node %d holds %d bytes of entries and counts %d, want at most %d", n.id, size, counted, testCacheBytes)
		}
	}
}

func TestLaggingReplicaCatchesUpAfterEviction(t *testing.T) {
	for _, c := range []struct {
		name                            string
		reads, failReadEvery, snapshots int
	}{
		{name: "from the stored log"},
		{name: "with one read at a time", reads: 1},
		{name: "from snapshots if the log is unreadable", failReadEvery: 1, snapshots: 4},
	} {
		t.Run(c.name, func(t *testing.T) {
			tr := laggingCluster(t, c.reads)
			primary, lagging := tr.node(1), tr.node(3)
			tr.drop, primary.disk.failReadEvery, lagging.all.Installs = nil, c.failReadEvery, nil
			tr.run(10 * time.Second)
			for shard := range uint32(4) {
				if got, want := lagging.state[shard].lists["a"], primary.state[shard].lists["a"]; got != want {
					t.Errorf("shard %d has %q, want %q", shard, got, want)
				}
			}
			if got := len(lagging.all.Installs); got != c.snapshots || primary.disk.logReads == 0 {
				t.Errorf("got %d snapshots and %d reads, want %d snapshots and some reads", got, primary.disk.logReads, c.snapshots)
			}
		})
	}
}

func TestLogIsNotReadForPausedReplica(t *testing.T) {
	tr := laggingCluster(t, 0)
	tr.step(3, Room{Full: true})
	tr.drop = nil
	tr.run(5 * time.Second)
	if got := tr.node(1).disk.logReads; got != 0 {
		t.Errorf("the log was read %d times, want 0", got)
	}
}
