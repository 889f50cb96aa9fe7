package legacy

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// testHost has a writer that the test drives.
type testHost struct {
	snapshots Snapshots
	store     store.Memory
	writer    *storewriter.Writer
	disk      Disk
	state     *shardstate.State // of all shards
	size      int               // that each shard claims
	results   []multiraft.SnapshotReady
}

func newTestHost(t *testing.T) *testHost {
	h := &testHost{state: shardstate.New(0, slots.Count)}
	h.snapshots.Host = h
	h.writer = storewriter.New(storewriter.Config{Store: &h.store, OnFault: func(err error) { t.Fatalf("a write waits: %v", err) }})
	return h
}

func (h *testHost) FullState(uint32) *shardstate.State        { return h.state }
func (h *testHost) Replica(uint32) Replica                    { return Replica{Bytes: int64(h.size)} }
func (h *testHost) RowsBuilt(Built)                           {}
func (h *testHost) RowsStaged(Staged)                         {}
func (h *testHost) Disk() Disk                                { return h.disk }
func (h *testHost) Write(j storewriter.Job)                   { h.writer.Put(j) }
func (h *testHost) SnapshotWritten(r multiraft.SnapshotReady) { h.results = append(h.results, r) }

func (h *testHost) takeResults() (results []multiraft.SnapshotReady) {
	results, h.results = h.results, nil
	return results
}

// beginLargeSnapshot returns a host that is about to write a snapshot of 10 MiB.
func beginLargeSnapshot(t *testing.T) *testHost {
	h := newTestHost(t)
	for i := range uint64(10) {
		h.state.Commit(&durablepb.Command{Run: 1, Seq: i + 1, Changes: []*durablepb.Change{{Kind: "k", Id: fmt.Sprint(i), Replace: true, State: make([]byte, 1<<20)}}})
	}
	h.snapshots.snapshot(waitingSnapshot{multiraft.SnapshotRequest{Index: 10}, h.state})
	h.snapshots.Wait()
	return h
}

// finishSnapshot writes all that is queued, and returns the result that the driver receives.
func finishSnapshot(t *testing.T, h *testHost) multiraft.SnapshotReady {
	for h.writer.WriteNext() {
	}
	told := h.takeResults()
	if len(told) != 1 {
		t.Fatalf("got %v, want one result", told)
	}
	return told[0]
}

func storedSnapshotBytes(t *testing.T, h *testHost) (n int) {
	from, to := layout.PartsOf(0, layout.TakenHere, 10)
	if err := h.store.Range(from, to, func(_, v []byte) error { n += len(v); return nil }); err != nil {
		t.Fatal(err)
	}
	return n
}

func TestLogDoesNotWaitForAWholeSnapshot(t *testing.T) {
	h := beginLargeSnapshot(t)
	before := 0
	h.writer.Put(storewriter.Job{Done: func() { before = storedSnapshotBytes(t, h) }})
	got := finishSnapshot(t, h)
	if before == 0 || before >= 10<<20 {
		t.Errorf("the log was written after %d bytes of the snapshot, want after a part", before)
	}
	if err := layout.LoadState(shardstate.New(0, slots.Count), &h.store, 0, layout.SnapshotID{From: layout.TakenHere, Index: got.Index}, got.Size); err != nil || got.Size < 10<<20 {
		t.Errorf("got %+v, %v, want the whole snapshot", got, err)
	}
}

func TestUnfinishedSnapshotLeavesNothing(t *testing.T) {
	for name, interrupt := range map[string]func(*testHost){
		"the replica is removed": func(h *testHost) { h.state = nil },
		"the disk is full": func(h *testHost) {
			h.store.Fault = func(ops []store.Op, _ bool) error {
				if len(ops) > 1 {
					return store.ErrFull
				}
				return nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := beginLargeSnapshot(t)
			h.writer.WriteNext()
			interrupt(h)
			if got := finishSnapshot(t, h); got.Index != 0 || storedSnapshotBytes(t, h) != 0 {
				t.Errorf("got %+v and %d stored bytes, want no snapshot", got, storedSnapshotBytes(t, h))
			}
		})
	}
}

// TestLogGetsTheRoomOfAnUnfinishedSnapshot: the deletion of its parts is queued behind the log.
func TestLogGetsTheRoomOfAnUnfinishedSnapshot(t *testing.T) {
	h := beginLargeSnapshot(t)
	h.store.Limit = snapshotChunk + 1<<20
	h.writer.WriteNext()
	h.writer.Put(storewriter.Job{Ops: []store.Op{store.Put([]byte("entry"), make([]byte, 2<<20))}})
	if got := finishSnapshot(t, h); got.Index != 0 {
		t.Errorf("got %+v, want no snapshot", got)
	}
}

func TestSnapshotsWaitForRoom(t *testing.T) {
	h, now := beginLargeSnapshot(t), time.Now()
	h.size = h.state.Size()
	check := func(when string, free int64, want int) {
		t.Helper()
		h.disk.Space = store.Space{Used: 1, Free: free}
		h.snapshots.Start(now)
		if h.snapshots.Wait(); len(h.snapshots.waiting) != want {
			t.Fatalf("%s: %d snapshots wait, want %d", when, len(h.snapshots.waiting), want)
		}
	}
	for range 3 {
		h.snapshots.Request(multiraft.SnapshotRequest{Index: 10})
	}
	h.snapshots.credit = 1 << 30 // so that only space limits them
	check("room for one", 15<<20, 3)
	h.snapshots.Finish(now, multiraft.SnapshotReady{StateBytes: h.size})
	check("no room, after a failure", 1<<20, 3)
	now = now.Add(snapshotRetryPause)
	check("no room, later", 1<<20, 2)
	check("room for all", 1<<30, 0)
}

func TestSnapshotsTakeTurnsUnlessLogsOutgrowThem(t *testing.T) {
	h, now := beginLargeSnapshot(t), time.Now()
	size := h.state.Size()
	h.size = size
	check := func(when string, want int) {
		t.Helper()
		h.snapshots.Start(now)
		if h.snapshots.Wait(); len(h.snapshots.waiting) != want {
			t.Fatalf("%s: %d snapshots wait, want %d", when, len(h.snapshots.waiting), want)
		}
	}
	for range 3 {
		h.snapshots.Request(multiraft.SnapshotRequest{Index: 10})
	}
	check("during the first snapshot", 3)
	h.snapshots.Finish(now, finishSnapshot(t, h))
	check("after the first snapshot", 2)
	h.snapshots.NoteLogged([]store.Op{{Value: make([]byte, size)}})
	check("after the logs grew by the size of one", 1)
}

const backlogShards, backlogShardSize = 256, 4 << 20

// newSnapshotBacklog returns a host whose shards are all due for a snapshot, as after a bulk load.
// The shards only claim their size, and their snapshots complete instantly.
func newSnapshotBacklog(t *testing.T) *testHost {
	h := newTestHost(t)
	h.size = backlogShardSize
	for shard := range uint32(backlogShards) {
		h.snapshots.Request(multiraft.SnapshotRequest{Shard: shard})
	}
	return h
}

func TestSnapshotBacklogIsWrittenAtTheRateOfTheLogs(t *testing.T) {
	const seconds, stepsPerSecond = 20, 16
	for _, logRate := range []int{0, 256 << 10, 8 << 20} {
		h, now := newSnapshotBacklog(t), time.Unix(1, 0)
		batch := []store.Op{{Value: make([]byte, logRate/stepsPerSecond)}}
		for range seconds * stepsPerSecond {
			now = now.Add(time.Second / stepsPerSecond)
			h.snapshots.NoteLogged(batch)
			h.snapshots.Start(now)
		}
		got := (backlogShards - len(h.snapshots.waiting)) * backlogShardSize
		if want := snapshotBurst + seconds*(logRate+idleSnapshotRate); got < want-backlogShardSize || got > want+backlogShardSize {
			t.Errorf("got %d MiB of snapshots for %d MiB of logs, want about %d", got>>20, seconds*logRate>>20, want>>20)
		}
	}
}

func TestUrgentSnapshotsAreNotDelayed(t *testing.T) {
	h, now := newSnapshotBacklog(t), time.Unix(1, 0)
	h.snapshots.Start(now)
	h.takeResults()
	for _, shard := range []uint32{200, 0, 100, 200} {
		h.snapshots.Expedite(shard)
	}
	h.snapshots.Start(now)
	if got := h.takeResults(); len(got) != 2 || got[0] != (multiraft.SnapshotReady{Shard: 200}) || got[1] != (multiraft.SnapshotReady{Shard: 100}) {
		t.Errorf("got snapshots %v, want the awaited ones of shards 200 and 100", got)
	}
	h.disk.Short = true
	if h.snapshots.Start(now); len(h.snapshots.waiting) > 0 {
		t.Errorf("%d snapshots wait although space is short", len(h.snapshots.waiting))
	}
}
