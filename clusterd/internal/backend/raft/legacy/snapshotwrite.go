package legacy

import (
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// snapshotWrite is a snapshot on its way to the disk. It queues one chunk at a time, so the logs of
// all shards are written between two chunks.
type snapshotWrite struct {
	host       Host
	shard      uint32
	index      uint64
	of         *shardstate.State
	stateBytes int
	margin     int64 // of free space that it must leave
	data       []byte
}

// snapshotChunk is as much as a shard's log can grow meanwhile, so the log cannot outrun the snapshot.
const snapshotChunk = commitlog.MaxInflightBytes

// writeFrom queues the chunk at an offset. The disk's goroutine continues with the next.
func (w snapshotWrite) writeFrom(at int) {
	var ops []store.Op
	if at == 0 {
		ops = w.dropParts()
	}
	end := min(at+snapshotChunk, len(w.data))
	ops = layout.PutParts(ops, w.shard, layout.SnapshotID{Index: w.index, From: layout.TakenHere}, uint64(at), w.data[at:end], w.host.Disk().Full)
	w.host.Write(storewriter.Job{Ops: ops, Sync: end == len(w.data), Dropped: w.abort, Done: func() {
		switch {
		case w.host.FullState(w.shard) != w.of: // removed, replaced or converted
			w.abort()
		case w.margin > 0 && w.host.Disk().Free < w.margin:
			w.abort()
		case end < len(w.data):
			w.writeFrom(end)
		default:
			w.host.SnapshotWritten(multiraft.SnapshotReady{Shard: w.shard, Index: w.index, Size: uint64(end), StateBytes: w.stateBytes})
		}
	}})
}

// abort deletes what was written. The log stays, and the group asks again.
func (w snapshotWrite) abort() {
	failed := multiraft.SnapshotReady{Shard: w.shard, StateBytes: w.stateBytes}
	w.host.Write(storewriter.Job{Ops: w.dropParts(), Frees: w.dropParts(), Done: func() { w.host.SnapshotWritten(failed) }})
}

func (w snapshotWrite) dropParts() []store.Op {
	return []store.Op{store.DeleteRange(layout.PartsOf(w.shard, layout.TakenHere, w.index))}
}
