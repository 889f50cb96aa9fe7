package raft

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// shardOfSize returns a snapshot with n entities of each of two kinds, and some of all else.
func shardOfSize(n int) *durablepb.Shard {
	s := &durablepb.Shard{
		Run: 7, Seq: 3, Sent: 2, Sends: []*durablepb.Send{{Kind: "k", Id: "0", Number: 2}},
		Received: []*durablepb.Received{{Shard: 1, Low: 4}},
		Kinds:    []*durablepb.Kind{{Name: "emptied"}, {Name: "j"}, {Name: "k"}},
	}
	for i := range n {
		id := fmt.Sprint(i)
		s.Kinds[1].Entities = append(s.Kinds[1].Entities, &durablepb.Entity{Id: id, State: []byte(id)})
		s.Kinds[2].Entities = append(s.Kinds[2].Entities, &durablepb.Entity{
			Id: id, Events: []*durablepb.Event{{Type: "t", Data: []byte(id)}}, Timers: []*durablepb.Timer{{Name: "t", Seq: 1, Due: int64(i)}},
		})
	}
	return s
}

// stage has a snapshot of index 10 written in parts of a size.
func (dr *Driver) stage(data []byte, size int) {
	at := uint64(0)
	for part := range slices.Chunk(data, size) {
		dr.handleReady(dr.leases.base, multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Part: &multiraft.StagedPart{Index: 10, Offset: at, Data: part}}}})
		at += uint64(len(part))
	}
}

// arrive stages a snapshot, stores it as the one that holds, and returns what installs it.
func (dr *Driver) arrive(t *testing.T, data []byte, size int) multiraft.Install {
	t.Helper()
	dr.stage(data, size)
	meta := multiraft.SnapshotMeta{Index: 10, Size: uint64(len(data))}
	dr.handleReady(dr.leases.base, multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Install: &meta}}})
	dr.writeAll()
	return multiraft.Install{SnapshotMeta: meta}
}

// TestInstallDoesNotGrowWithTheShard: all shards of a node wait while a snapshot is installed, and
// their leases run out. So the work is done part by part, and leads to the state that is stored.
func TestInstallDoesNotGrowWithTheShard(t *testing.T) {
	for name, c := range map[string]struct {
		data []byte
		part int
	}{ // order: each is for itself
		"large":        {storeformat.Marshal(nil, shardOfSize(5000)), 64 << 10},
		"byte by byte": {storeformat.Marshal(nil, shardOfSize(300)), 1},
		"no checksum":  {shardstate.Marshal(shardOfSize(300)), 100},
	} {
		t.Run(name, func(t *testing.T) {
			dr := newManualDriver(t, new(store.Memory))
			dr.stage(storeformat.Marshal(nil, shardOfSize(500))[:999], 100) // another sender has begun
			in := dr.arrive(t, c.data, c.part)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			err := dr.install(in)
			runtime.ReadMemStats(&after)
			if n := after.Mallocs - before.Mallocs; err != nil || n > 1000 {
				t.Errorf("got %v and %d allocations, want few", err, n)
			}
			got, want := dr.State(0), shardstate.New(0, slots.Count)
			if err := want.Restore(c.data); err != nil {
				t.Fatal(err)
			}
			if !proto.Equal(sortedSnapshot(got), sortedSnapshot(want)) || got.Size() != want.Size() || got.TimerCount() != want.TimerCount() ||
				got.LastRun() != 7 || sortedSnapshot(got).Seq != 3 {
				t.Error("the state is not that of the snapshot")
			}
		})
	}
}

// TestDamagedSnapshotIsNotInstalled: the sender's disk has changed a byte, or lost the end.
func TestDamagedSnapshotIsNotInstalled(t *testing.T) {
	dr, data := newManualDriver(t, new(store.Memory)), storeformat.Marshal(nil, shardOfSize(1))
	for at := 1; at < len(data); at++ {
		changed := bytes.Clone(data)
		changed[at] ^= 0x82
		for _, damaged := range [][]byte{changed, data[:at]} {
			dr.write(multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Destroy: true}}})
			if err := dr.install(dr.arrive(t, damaged, 7)); !errors.Is(err, storeformat.ErrChecksum) {
				t.Errorf("at byte %d: got %v, want a wrong checksum", at, err)
			}
		}
	}
}

func sortedSnapshot(st *shardstate.State) *durablepb.Shard {
	s := st.Freeze().Message()
	for _, k := range s.Kinds {
		slices.SortFunc(k.Entities, func(a, b *durablepb.Entity) int { return strings.Compare(a.Id, b.Id) })
	}
	return s
}
