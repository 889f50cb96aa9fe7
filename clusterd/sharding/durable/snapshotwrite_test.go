package durable

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// beginLargeSnapshot returns a shell that is about to write a snapshot of 10 MiB.
func beginLargeSnapshot(t *testing.T) *shell {
	sh := newStillShell(t, new(store.Memory))
	sh.disk.onStats = func(diskStats) {}
	rep := newReplica(0, sh.span())
	for i := range uint64(10) {
		if _, _, ok, err := rep.apply(command(1, i+1, fmt.Sprint(i), strings.Repeat("x", 1<<20))); !ok {
			t.Fatal(err)
		}
	}
	sh.locals[0].replica.Store(rep)
	sh.snapshot(waitingSnapshot{multiraft.SnapshotRequest{Index: 10}, rep})
	sh.snapshots.encoding.Wait()
	return sh
}

// finishSnapshot writes all that is queued, and returns what the shell is told.
func finishSnapshot(t *testing.T, sh *shell) snapshotWritten {
	for jobs := sh.disk.nextBatch(); len(jobs) > 0; jobs = sh.disk.nextBatch() {
		sh.disk.write(jobs)
	}
	told := sh.inbox.Take()
	if len(told) != 1 {
		t.Fatalf("the shell is told %v, want one result", told)
	}
	return told[0].(snapshotWritten)
}

func storedSnapshotBytes(t *testing.T, sh *shell) (n int) {
	from, to := partsOf(0, takenHere, 10)
	if err := sh.disk.store.Range(from, to, func(_, v []byte) error { n += len(v); return nil }); err != nil {
		t.Fatal(err)
	}
	return n
}

func TestLogDoesNotWaitForAWholeSnapshot(t *testing.T) {
	sh := beginLargeSnapshot(t)
	before := 0
	sh.disk.put(job{done: func() { before = storedSnapshotBytes(t, sh) }})
	got := finishSnapshot(t, sh)
	if before == 0 || before >= 10<<20 {
		t.Errorf("the log was written after %d bytes of the snapshot, want after a part", before)
	}
	if err := newReplica(0, sh.span()).load(sh.disk.store, 0, snapshotID{from: takenHere, index: got.index}, got.size); err != nil || got.size < 10<<20 {
		t.Errorf("got %+v, %v, want the whole snapshot", got, err)
	}
}

func TestUnfinishedSnapshotLeavesNothing(t *testing.T) {
	for name, interrupt := range map[string]func(*shell){
		"the replica is removed": func(sh *shell) { sh.locals[0].replica.Store(nil) },
		"the disk is full": func(sh *shell) {
			sh.disk.store.(*store.Memory).Fault = func(ops []store.Op, _ bool) error {
				if len(ops) > 1 {
					return store.ErrFull
				}
				return nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			sh := beginLargeSnapshot(t)
			sh.disk.write(sh.disk.nextBatch())
			interrupt(sh)
			if got := finishSnapshot(t, sh); got.index != 0 || storedSnapshotBytes(t, sh) != 0 {
				t.Errorf("got %+v and %d stored bytes, want no snapshot", got, storedSnapshotBytes(t, sh))
			}
		})
	}
}

// TestBatchIsBoundedInBytes: one write of a gigabyte would be taken for a disk that hangs.
func TestBatchIsBoundedInBytes(t *testing.T) {
	d, value := new(disk), make([]byte, 1<<20)
	for range 1000 {
		d.put(job{ops: []store.Op{store.Put([]byte("k"), value)}})
	}
	if n := len(d.nextBatch()); n > 16 {
		t.Errorf("a batch has %d MiB, want at most 16", n)
	}
}

// TestLogGetsTheRoomOfAnUnfinishedSnapshot: the deletion of its parts is queued behind the log.
func TestLogGetsTheRoomOfAnUnfinishedSnapshot(t *testing.T) {
	sh := beginLargeSnapshot(t)
	sh.disk.store.(*store.Memory).Limit = snapshotChunk + 1<<20
	sh.disk.onFault = func(err error) { t.Fatalf("the log waits: %v", err) }
	sh.disk.write(sh.disk.nextBatch())
	sh.disk.put(job{ops: []store.Op{store.Put(entryKey(0, 11), make([]byte, 2<<20))}})
	if got := finishSnapshot(t, sh); got.index != 0 {
		t.Errorf("got %+v, want no snapshot", got)
	}
}

func TestSnapshotsWaitForRoom(t *testing.T) {
	sh, now := beginLargeSnapshot(t), time.Now()
	sh.locals[0].size = sh.replica(0).size()
	check := func(when string, free int64, want int) {
		t.Helper()
		sh.diskStats.Store(&diskStats{space: store.Space{Used: 1, Free: free}})
		sh.startSnapshots(now)
		if sh.snapshots.encoding.Wait(); len(sh.snapshots.waiting) != want {
			t.Fatalf("%s: %d snapshots wait, want %d", when, len(sh.snapshots.waiting), want)
		}
	}
	for range 3 {
		sh.queueSnapshot(multiraft.SnapshotRequest{Index: 10})
	}
	check("room for one", 15<<20, 3)
	sh.handleSnapshotWritten(now, snapshotWritten{stateBytes: sh.locals[0].size})
	check("no room, after a failure", 1<<20, 3)
	now = now.Add(snapshotRetryPause)
	check("no room, later", 1<<20, 2)
	check("room for all", 1<<30, 0)
}

func TestSnapshotDoesNotMakeADiskFull(t *testing.T) {
	const shard = 100 << 20
	var m meter
	space := store.Space{Used: 10 << 30, Free: fullBytes + shard + 1}
	if got := m.read(space, true, shard, shard); got.fullness == full {
		t.Error("the disk is full while the snapshot is written")
	}
	if got := m.read(space, true, shard, 0); got.fullness != full {
		t.Error("the disk is not full, though the snapshot has freed nothing")
	}
}

// TestBatchThatDoesNotFitIsSplit: the store has room to copy the pages of one shard at a time.
func TestBatchThatDoesNotFitIsSplit(t *testing.T) {
	s := new(store.Memory)
	sh := newStillShell(t, s)
	var written []string
	s.Fault = func(ops []store.Op, sync bool) error {
		if len(ops) > 2 {
			return store.ErrFull
		}
		written = append(written, fmt.Sprint(shardOfKey(ops[0].Key), len(ops), sync, len(sh.inbox.Take())))
		return nil
	}
	sh.disk.onStats, sh.disk.onFault = func(diskStats) {}, func(err error) { t.Fatalf("the batch waits: %v", err) }
	sh.write(multiraft.Ready{Batch: 1, Sync: true, Writes: []multiraft.Write{{Hard: true}, {Shard: 1, Hard: true}, {Compact: 1}}})
	sh.disk.write(sh.disk.nextBatch())
	if got, want := strings.Join(written, "; "), "0 2 true 0; 1 1 true 0"; got != want || len(sh.inbox.Take()) != 1 {
		t.Errorf("shard, ops, sync, reports: got %s, want %s, and then one report", got, want)
	}
}

// sizedState is a Sourced whose snapshot has about that many bytes.
type sizedState struct {
	Sourced
	bytes int
}

func (s sizedState) Snapshot() (proto.Message, error) {
	return wrapperspb.Bytes(make([]byte, s.bytes)), nil
}

// TestEntitySnapshotsSpareCriticalDisks: entities that shrink step by step would otherwise write
// their whole size to the log.
func TestEntitySnapshotsSpareCriticalDisks(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	for _, tt := range []struct {
		bytes          int
		critical, want bool
	}{{40_000, false, true}, {40_000, true, false}, {4000, true, true}} {
		sh.disks[0].critical.Store(tt.critical)
		c := &Context{home: &home{svc: &service{shell: sh}}, entity: &entity{rec: &record{bytes: 100_000}}, events: make([]*durablepb.Event, 1)}
		var ch durablepb.Change
		if c.compactOnFullDisk(sizedState{bytes: tt.bytes}, &ch); ch.Replace != tt.want {
			t.Errorf("%+v: snapshot %v", tt, ch.Replace)
		}
	}
}

// TestSnapshotKeepsItsRoom: a write admitted into the same room would not fit, and would block the
// record that frees the snapshot's predecessor.
func TestSnapshotKeepsItsRoom(t *testing.T) {
	sh := beginLargeSnapshot(t)
	sh.diskStats.Store(&diskStats{space: store.Space{Used: 1, Free: 15 << 20}, reserve: 1})
	if free, _ := sh.freeSpace(); free > 5<<20 {
		t.Errorf("leaders may send %d bytes beside a snapshot of 10 MiB, want at most 5 MiB", free)
	}
	sh.handleSnapshotWritten(time.Now(), finishSnapshot(t, sh))
	if free, _ := sh.freeSpace(); free != 15<<20 {
		t.Errorf("after the snapshot: got %d bytes, want all that is free", free)
	}
}
