package raftdriver

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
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
