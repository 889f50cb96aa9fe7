package raft

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/store"
)

// maxViewAge ends a view whose reader is too slow to finish, but never stalls long enough to time out.
const maxViewAge = 24 * time.Hour

// The reasons for which a node aborts a view.
var (
	errViewExpired     = fmt.Errorf("the backup or transfer has not finished within %v: %w", maxViewAge, context.DeadlineExceeded)
	errViewFillsDisk   = fmt.Errorf("%w for the writes made during the backup or transfer", store.ErrFull)
	errViewFillsMemory = fmt.Errorf("%w: the writes made during the backup or transfer take %d MiB of memory; try again under less load, or use Pebble", rows.ErrClosed, maxHeldBytes>>20)
)

// openViews tracks the views of a node's replicas. The loop owns it.
type openViews []openView

type openView struct {
	*rows.View
	deadline time.Time
}

func (o *openViews) add(now time.Time, v *rows.View) {
	*o = append(*o, openView{v, now.Add(maxViewAge)})
}

// expire aborts the views that are overdue, and forgets those that have ended.
func (o *openViews) expire(now time.Time) {
	*o = slices.DeleteFunc(*o, func(v openView) bool {
		if now.After(v.deadline) {
			v.Abort(errViewExpired)
		}
		return v.Err() != nil
	})
}

// evict aborts the views that prevent checkpoints.
func (o *openViews) evict(cause error) {
	for _, v := range *o {
		if v.Pinned() {
			v.Abort(cause)
		}
	}
}
