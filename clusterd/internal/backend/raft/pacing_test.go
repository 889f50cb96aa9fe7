package raft

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
)

func TestOutputIsHeldOnlyDuringAWrite(t *testing.T) {
	dr, now := newManualDriver(t, new(store.Memory)), time.Unix(1, 0)
	dr.hold.drainedAt = now
	check := func(when string, after, want time.Duration) {
		t.Helper()
		if got := dr.hold.remaining(now.Add(after)); got != want {
			t.Errorf("%s: output is held for %v, want %v", when, got, want)
		}
	}
	check("idle disk", 0, 0)
	dr.write(multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Hard: true}}})
	check("during a write", time.Millisecond, maxHold-time.Millisecond)
	check("during a slow write", time.Second, 0)
	dr.writeAll()
	for _, item := range dr.inbox.Take() {
		dr.step(now, item)
	}
	check("after the write", time.Millisecond, 0)
}

func TestSnapshotsTakeTurnsUnlessLogsOutgrowThem(t *testing.T) {
	dr, now := beginLargeSnapshot(t), time.Now()
	size := dr.State(0).Size()
	dr.locals[0].size = size
	check := func(when string, want int) {
		t.Helper()
		dr.startSnapshots(now)
		if dr.snapshots.encoding.Wait(); len(dr.snapshots.waiting) != want {
			t.Fatalf("%s: %d snapshots wait, want %d", when, len(dr.snapshots.waiting), want)
		}
	}
	for range 3 {
		dr.queueSnapshot(multiraft.SnapshotRequest{Index: 10})
	}
	check("during the first snapshot", 3)
	dr.handleSnapshotWritten(now, finishSnapshot(t, dr))
	check("after the first snapshot", 2)
	dr.write(multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Entries: []multiraft.Entry{{Index: 11, Data: make([]byte, size)}}}}})
	check("after the logs grew by the size of one", 1)
}

const backlogShards, backlogShardSize = 256, 4 << 20

// newSnapshotBacklog returns a driver whose shards are all due for a snapshot, as after a bulk load.
// The shards only claim their size, and their snapshots complete instantly.
func newSnapshotBacklog(t *testing.T) *Driver {
	dr := newManualDriver(t, new(store.Memory))
	dr.locals = make([]localShard, backlogShards)
	for shard := range uint32(backlogShards) {
		dr.locals[shard].replica.Store(shardstate.New(0, 1))
		dr.locals[shard].size = backlogShardSize
		dr.queueSnapshot(multiraft.SnapshotRequest{Shard: shard})
	}
	return dr
}

func TestSnapshotBacklogIsWrittenAtTheRateOfTheLogs(t *testing.T) {
	const seconds, stepsPerSecond = 20, 16
	for _, logRate := range []int{0, 256 << 10, 8 << 20} {
		dr, now := newSnapshotBacklog(t), time.Unix(1, 0)
		batch := []store.Op{{Value: make([]byte, logRate/stepsPerSecond)}}
		for range seconds * stepsPerSecond {
			now = now.Add(time.Second / stepsPerSecond)
			dr.snapshots.noteLogged(batch)
			dr.startSnapshots(now)
		}
		got := (backlogShards - len(dr.snapshots.waiting)) * backlogShardSize
		if want := snapshotBurst + seconds*(logRate+idleSnapshotRate); got < want-backlogShardSize || got > want+backlogShardSize {
			t.Errorf("got %d MiB of snapshots for %d MiB of logs, want about %d", got>>20, seconds*logRate>>20, want>>20)
		}
	}
}

func TestUrgentSnapshotsAreNotDelayed(t *testing.T) {
	dr, now := newSnapshotBacklog(t), time.Unix(1, 0)
	dr.startSnapshots(now)
	dr.inbox.Take()
	dr.handleReady(now, multiraft.Ready{AwaitedSnapshots: []uint32{200, 0, 100, 200}})
	dr.startSnapshots(now)
	if got := dr.inbox.Take(); len(got) != 2 || got[0] != (snapshotWritten{shard: 200}) || got[1] != (snapshotWritten{shard: 100}) {
		t.Errorf("got snapshots %v, want the awaited ones of shards 200 and 100", got)
	}
	dr.diskStats.Store(&diskStats{pressure: 1})
	if dr.startSnapshots(now); len(dr.snapshots.waiting) > 0 {
		t.Errorf("%d snapshots wait although space is short", len(dr.snapshots.waiting))
	}
}
