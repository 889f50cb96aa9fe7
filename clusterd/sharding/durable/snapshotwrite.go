package durable

import (
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/sharding/internal/groups"
	"github.com/pando-go/pando/clusterd/sharding/store"
)

// snapshot freezes a shard's state and writes it in the background.
func (sh *shell) snapshot(r groups.SnapshotRequest) {
	l := &sh.locals[r.Shard]
	rep := l.replica.Load()
	if rep == nil {
		return // given up
	}
	// Raft's own entries count in the index and are not applied here.
	index := max(l.applied, r.Index)
	if held := sh.layout.current[r.Shard].index; held >= index { // one came from another node meanwhile, in other bytes
		sh.put(snapshotWritten{shard: r.Shard, index: held})
		return
	}
	frozen := rep.freeze()
	sh.snapshotWrites.Go(func() {
		w := snapshotWrite{sh, r.Shard, index, rep, storeformat.Marshal(nil, frozen.message())}
		w.writeFrom(0)
	})
}

// snapshotWrite is a snapshot on its way to the disk. It queues one chunk at a time, so the logs of
// all shards are written between two chunks.
type snapshotWrite struct {
	sh    *shell
	shard uint32
	index uint64
	of    *replica
	data  []byte
}

// snapshotChunk is as much as a shard's log can grow meanwhile, so the log cannot outrun the snapshot.
const snapshotChunk = maxInflightBytes

// writeFrom queues the chunk at an offset. The disk's goroutine goes on with the next.
func (w snapshotWrite) writeFrom(at int) {
	var ops []store.Op
	if at == 0 {
		ops = w.dropParts()
	}
	end := min(at+snapshotChunk, len(w.data))
	for ; at < end; at += partSize {
		ops = append(ops, store.Put(partKey(w.shard, takenHere, w.index, uint64(at)), w.data[at:min(at+partSize, end)]))
	}
	w.sh.disk.put(job{ops: ops, sync: end == len(w.data), fail: w.abort, done: func() {
		switch {
		case w.sh.replica(int(w.shard)) != w.of: // removed or replaced, and its parts were deleted
			w.abort()
		case end < len(w.data):
			w.writeFrom(end)
		default:
			w.sh.put(snapshotWritten{w.shard, w.index, uint64(end)})
		}
	}})
}

// abort deletes what was written. The log stays, and the group asks again.
func (w snapshotWrite) abort() {
	w.sh.disk.put(job{ops: w.dropParts(), done: func() { w.sh.put(snapshotWritten{shard: w.shard}) }})
}

func (w snapshotWrite) dropParts() []store.Op {
	return []store.Op{store.DeleteRange(partsOf(w.shard, takenHere, w.index))}
}
