package raft

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/store"
)

// maxSnapshotAge ends a snapshot whose reader is too slow to finish, but never stalls long enough to time out.
const maxSnapshotAge = 24 * time.Hour

// The reasons for which a node aborts a snapshot.
var (
	errSnapshotExpired     = fmt.Errorf("the backup or transfer has not finished within %v: %w", maxSnapshotAge, context.DeadlineExceeded)
	errSnapshotFillsDisk   = fmt.Errorf("%w for the writes made during the backup or transfer", store.ErrFull)
	errSnapshotFillsMemory = fmt.Errorf("%w: the writes made during the backup or transfer take %d MiB of memory; try again under less load", rows.ErrClosed, maxHeldBytes>>20)
)

// rowSnapshots tracks the snapshots of a node's replicas. The loop owns it.
type rowSnapshots []rowSnapshot

type rowSnapshot struct {
	*rows.Snapshot
	deadline time.Time
}

func (o *rowSnapshots) add(now time.Time, s *rows.Snapshot) {
	*o = append(*o, rowSnapshot{s, now.Add(maxSnapshotAge)})
}

// expire aborts the snapshots that are overdue, and forgets those that have ended.
func (o *rowSnapshots) expire(now time.Time) {
	*o = slices.DeleteFunc(*o, func(s rowSnapshot) bool {
		if now.After(s.deadline) {
			s.Abort(errSnapshotExpired)
		}
		return s.Err() != nil
	})
}

// evict aborts the snapshots that prevent checkpoints.
func (o *rowSnapshots) evict(cause error) {
	for _, s := range *o {
		if s.Pinned() {
			s.Abort(cause)
		}
	}
}
