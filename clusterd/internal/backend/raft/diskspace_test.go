package raft

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

func TestSnapshotDoesNotMakeADiskFull(t *testing.T) {
	const shard = 100 << 20
	var m meter
	m.largestShard.Store(shard)
	space := store.Space{Used: 10 << 30, Free: fullBytes + shard + 1}
	if got := m.read(storewriter.Stats{Space: space, SpaceKnown: true}, shard); got.fullness == full {
		t.Error("the disk is full while the snapshot is written")
	}
	if got := m.read(storewriter.Stats{Space: space, SpaceKnown: true}, 0); got.fullness != full {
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
	dr := newManualDriver(t, new(store.Memory))
	dr.handleReady(dr.leases.base, multiraft.Ready{
		Installs:  []multiraft.Install{{}},
		Applies:   []multiraft.Apply{{Index: 10, Data: command(1, 1, "a", strings.Repeat("x", 10<<20))}},
		Snapshots: []multiraft.SnapshotRequest{{Index: 10}},
	})
	dr.legacySnapshots.Start(dr.leases.base)
	dr.legacySnapshots.Wait()
	dr.diskStats.Store(&diskStats{space: store.Space{Used: 1, Free: 15 << 20}, reserve: 1})
	if free, _ := dr.spaceForPackets(); free > 5<<20 {
		t.Errorf("leaders may send %d bytes beside a snapshot of 10 MiB, want at most 5 MiB", free)
	}
	dr.writeAll()
	dr.step(dr.leases.base, dr.inbox.Take()[0])
	if free, _ := dr.spaceForPackets(); free != 15<<20 {
		t.Errorf("after the snapshot: got %d bytes, want all that is free", free)
	}
}

func TestLargeDiskWarnsEarly(t *testing.T) {
	for free, want := range map[int64]fullness{110 << 30: hasSpace, 90 << 30: nearlyFull, 1 << 30: nearlyFull, 100 << 20: full} {
		if got := new(meter).read(storewriter.Stats{Space: store.Space{Used: 1<<40 - free, Free: free}, SpaceKnown: true}, 0); got.fullness != want {
			t.Errorf("with %d MiB of 1 TiB free: got fullness %d, want %d", free>>20, got.fullness, want)
		}
	}
}
