package durable

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/sharding/internal/groups"
	"github.com/pando-go/pando/clusterd/sharding/store"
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
	sh.snapshot(groups.SnapshotRequest{Index: 10})
	sh.snapshotWrites.Wait()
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
