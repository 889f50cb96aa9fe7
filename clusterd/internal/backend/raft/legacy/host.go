package legacy

import (
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// Host is what this package needs from the driver. All methods but Replica are called from any goroutine.
type Host interface {
	// FullState returns a shard's state, or nil if the node has no legacy replica of it.
	FullState(shard uint32) *shardstate.State
	Replica(shard uint32) Replica
	Disk() Disk
	Write(storewriter.Job)
	// SnapshotWritten receives the result of each request, which it must pass to [Snapshots.Finish].
	SnapshotWritten(multiraft.SnapshotReady)
	RowsBuilt(Built)
	RowsStaged(Staged)
}

// Replica describes a legacy replica.
type Replica struct {
	Bytes int64
	// Applied and Stored are the log indexes of its state and of its current snapshot.
	Applied, Stored uint64
}

// Disk describes the node's disk. The zero value means that nothing is known.
type Disk struct {
	store.Space
	Reserve int64
	// Short means that obsolete data should be deleted soon, and Full that only the reserve is left.
	Short, Full bool
}

// margin returns the space that a snapshot must leave for the logs. Once it is complete it
// cannot be given up, and it frees nothing until the logs' earlier writes have succeeded.
func (d Disk) margin() int64 { return min(d.Reserve/4, d.Free/2) }

func (d Disk) hasFree(bytes int64) bool { return d.Space == store.Space{} || bytes <= d.Free }

// fitsRows reports whether states of a size can be converted without the reserve. Rows have longer keys
// than a snapshot, which stays until they are complete.
func (d Disk) fitsRows(bytes int64) bool { return d.hasFree(d.Reserve + 2*bytes) }
