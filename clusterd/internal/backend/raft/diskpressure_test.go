package raft

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// shardWithGarbage returns a shard that has stored a feed entry of a size, and then trimmed it.
func shardWithGarbage(t *testing.T, disk store.Store, shard uint32, size int) *rows.Shard {
	s := rows.New(rows.Config{Store: disk, Shard: shard, Generation: 1, Slots: 1})
	for i, feed := range []*durablepb.FeedChange{
		{Entries: []*durablepb.FeedEntry{{Number: 1, Projected: true, Data: make([]byte, size)}}},
		{State: &durablepb.FeedState{Trimmed: 1}},
	} {
		_, err := s.Commit(&durablepb.Command{Run: 1, Seq: uint64(i + 1), Feed: feed})
		batch := s.Checkpoint()
		if err := errors.Join(err, disk.Apply(batch.Ops, true)); err != nil {
			t.Fatal(err)
		}
		batch.Done()
	}
	return s
}

func TestSweepsContinueBehindWriteThatDoesNotFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &store.Memory{Limit: 12_000}
		shards := []*rows.Shard{shardWithGarbage(t, disk, 0, 1), shardWithGarbage(t, disk, 1, 10_000)}
		writer := storewriter.New(storewriter.Config{Store: disk})
		writer.Start()
		defer writer.Stop(t.Context())
		garbage, written := make(chan struct{}), make(chan struct{})
		writer.Put(storewriter.Job{Ops: []store.Op{store.Put([]byte("log"), make([]byte, 5000))}, Done: func() { close(written) }})
		go janitor{
			shards: 2, rowsOf: func(shard uint32) *rows.Shard { return shards[shard] },
			disk: writer, faults: new(readFaults), garbage: garbage, quit: t.Context().Done(),
		}.sweep()
		garbage <- struct{}{}
		select {
		case <-written:
		case <-time.After(time.Minute):
			t.Errorf("the write still waits, and the store has %d bytes", disk.Size())
		}
	})
}

func TestRowSnapshotEndsBeforeItsLogFillsDisk(t *testing.T) {
	dr := newRowDriver(t, struct{ store.Store }{new(store.Memory)}) // without views
	dr.diskStats.Store(&diskStats{space: store.Space{Used: 1, Free: 4000}, reserve: 1000})
	overwrite := func(seq uint64) {
		dr.handleReady(dr.leases.base, multiraft.Ready{Applies: []multiraft.Apply{{Index: seq, Data: command(1, seq, "a", strings.Repeat("x", 2000))}}})
		dr.maintainRows(dr.leases.base)
	}
	view := dr.snapshotRows(0)
	overwrite(1)
	if _, _, err := view.Read(rows.Position{}, streamPartBytes); err != nil {
		t.Fatalf("got %v while the disk has space", err)
	}
	overwrite(2)
	if _, _, err := view.Read(rows.Position{}, streamPartBytes); !errors.Is(err, store.ErrFull) || !dr.rowsOf(0).CanCheckpoint() {
		t.Fatalf("got %v, want ErrFull and checkpoints", err)
	}
	next := dr.snapshotRows(0)
	defer next.Close()
	view.Close()
	overwrite(3)
	if part, _, err := next.Read(rows.Position{}, streamPartBytes); !bytes.Contains(part, []byte("xxx")) || dr.rowsOf(0).CanCheckpoint() {
		t.Errorf("got %d bytes and %v from the next view, want the state and no checkpoints", len(part), err)
	}
}
