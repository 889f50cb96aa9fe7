package raft

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// beginLargeSnapshot returns a driver that is about to write a snapshot of 10 MiB.
func beginLargeSnapshot(t *testing.T) *Driver {
	dr := newManualDriver(t, new(store.Memory))
	state := shardstate.New(0, dr.span())
	for i := range uint64(10) {
		if _, _, ok, err := state.Apply(command(1, i+1, fmt.Sprint(i), strings.Repeat("x", 1<<20))); !ok {
			t.Fatal(err)
		}
	}
	dr.locals[0].replica.Store(state)
	dr.snapshot(waitingSnapshot{multiraft.SnapshotRequest{Index: 10}, state})
	dr.snapshots.encoding.Wait()
	return dr
}

// finishSnapshot writes all that is queued, and returns the result that the driver receives.
func finishSnapshot(t *testing.T, dr *Driver) snapshotWritten {
	dr.writeAll()
	told := dr.inbox.Take()
	if len(told) != 1 {
		t.Fatalf("the shell is told %v, want one result", told)
	}
	return told[0].(snapshotWritten)
}

func storedSnapshotBytes(t *testing.T, dr *Driver) (n int) {
	from, to := layout.PartsOf(0, layout.TakenHere, 10)
	if err := dr.cfg.Store.Range(from, to, func(_, v []byte) error { n += len(v); return nil }); err != nil {
		t.Fatal(err)
	}
	return n
}

func TestLogDoesNotWaitForAWholeSnapshot(t *testing.T) {
	dr := beginLargeSnapshot(t)
	before := 0
	dr.disk.Put(storewriter.Job{Done: func() { before = storedSnapshotBytes(t, dr) }})
	got := finishSnapshot(t, dr)
	if before == 0 || before >= 10<<20 {
		t.Errorf("the log was written after %d bytes of the snapshot, want after a part", before)
	}
	if err := layout.LoadState(shardstate.New(0, dr.span()), dr.cfg.Store, 0, layout.SnapshotID{From: layout.TakenHere, Index: got.index}, got.size); err != nil || got.size < 10<<20 {
		t.Errorf("got %+v, %v, want the whole snapshot", got, err)
	}
}

func TestUnfinishedSnapshotLeavesNothing(t *testing.T) {
	for name, interrupt := range map[string]func(*Driver){
		"the replica is removed": func(dr *Driver) { dr.locals[0].replica.Store(nil) },
		"the disk is full": func(dr *Driver) {
			dr.cfg.Store.(*store.Memory).Fault = func(ops []store.Op, _ bool) error {
				if len(ops) > 1 {
					return store.ErrFull
				}
				return nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dr := beginLargeSnapshot(t)
			dr.disk.WriteNext()
			interrupt(dr)
			if got := finishSnapshot(t, dr); got.index != 0 || storedSnapshotBytes(t, dr) != 0 {
				t.Errorf("got %+v and %d stored bytes, want no snapshot", got, storedSnapshotBytes(t, dr))
			}
		})
	}
}

// TestLogGetsTheRoomOfAnUnfinishedSnapshot: the deletion of its parts is queued behind the log.
func TestLogGetsTheRoomOfAnUnfinishedSnapshot(t *testing.T) {
	dr := beginLargeSnapshot(t)
	dr.cfg.Store.(*store.Memory).Limit = snapshotChunk + 1<<20
	dr.disk.WriteNext()
	dr.disk.Put(storewriter.Job{Ops: []store.Op{store.Put([]byte("entry"), make([]byte, 2<<20))}})
	if got := finishSnapshot(t, dr); got.index != 0 {
		t.Errorf("got %+v, want no snapshot", got)
	}
}

func TestSnapshotsWaitForRoom(t *testing.T) {
	dr, now := beginLargeSnapshot(t), time.Now()
	dr.locals[0].size = dr.State(0).Size()
	check := func(when string, free int64, want int) {
		t.Helper()
		dr.diskStats.Store(&diskStats{space: store.Space{Used: 1, Free: free}})
		dr.startSnapshots(now)
		if dr.snapshots.encoding.Wait(); len(dr.snapshots.waiting) != want {
			t.Fatalf("%s: %d snapshots wait, want %d", when, len(dr.snapshots.waiting), want)
		}
	}
	for range 3 {
		dr.queueSnapshot(multiraft.SnapshotRequest{Index: 10})
	}
	dr.snapshots.credit = 1 << 30 // so that only space limits them
	check("room for one", 15<<20, 3)
	dr.handleSnapshotWritten(now, snapshotWritten{stateBytes: dr.locals[0].size})
	check("no room, after a failure", 1<<20, 3)
	now = now.Add(snapshotRetryPause)
	check("no room, later", 1<<20, 2)
	check("room for all", 1<<30, 0)
}

func TestSnapshotDoesNotMakeADiskFull(t *testing.T) {
	const shard = 100 << 20
	var m meter
	m.largestShard.Store(shard)
	space := store.Space{Used: 10 << 30, Free: fullBytes + shard + 1}
	m.borrowed.Store(shard)
	if got := m.read(storewriter.Stats{Space: space, SpaceKnown: true}); got.fullness == full {
		t.Error("the disk is full while the snapshot is written")
	}
	m.borrowed.Store(0)
	if got := m.read(storewriter.Stats{Space: space, SpaceKnown: true}); got.fullness != full {
		t.Error("the disk is not full, though the snapshot has freed nothing")
	}
}

// TestBatchThatDoesNotFitIsSplit: the store has room to copy the pages of one shard at a time.
func TestBatchThatDoesNotFitIsSplit(t *testing.T) {
	s := new(store.Memory)
	dr := newManualDriver(t, s)
	var written []string
	s.Fault = func(ops []store.Op, sync bool) error {
		if len(ops) > 2 {
			return store.ErrFull
		}
		written = append(written, fmt.Sprint(layout.ShardOfKey(ops[0].Key), len(ops), sync, len(dr.inbox.Take())))
		return nil
	}
	dr.write(multiraft.Ready{Batch: 1, Sync: true, Writes: []multiraft.Write{{Hard: true}, {Shard: 1, Hard: true}, {Compact: 1}}})
	dr.disk.WriteNext()
	if got, want := strings.Join(written, "; "), "0 2 true 0; 1 1 true 0"; got != want || len(dr.inbox.Take()) != 1 {
		t.Errorf("shard, ops, sync, reports: got %s, want %s, and then one report", got, want)
	}
}

// TestSnapshotKeepsItsRoom: a write admitted into the same room would not fit, and would block the
// record that frees the snapshot's predecessor.
func TestSnapshotKeepsItsRoom(t *testing.T) {
	dr := beginLargeSnapshot(t)
	dr.diskStats.Store(&diskStats{space: store.Space{Used: 1, Free: 15 << 20}, reserve: 1})
	if free, _ := dr.spaceForPackets(); free > 5<<20 {
		t.Errorf("leaders may send %d bytes beside a snapshot of 10 MiB, want at most 5 MiB", free)
	}
	dr.handleSnapshotWritten(time.Now(), finishSnapshot(t, dr))
	if free, _ := dr.spaceForPackets(); free != 15<<20 {
		t.Errorf("after the snapshot: got %d bytes, want all that is free", free)
	}
}
