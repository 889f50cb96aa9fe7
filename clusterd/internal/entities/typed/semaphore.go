package typed

import (
	"encoding/json"

	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Semaphore is the state of an entity of [LimitKind], which stands for one key of a limit. The entity exists
// only while it has tasks.
type Semaphore struct {
	// Running is the number of tasks that hold a permit.
	Running int
	// Tasks get increasing positions up to Last. Those up to Admitted have been granted a permit, so the queue
	// advances exactly when Admitted rises.
	Admitted, Last int64
}

// The maps of a semaphore.
const (
	// PositionsMap holds the position of each task that holds or awaits a permit, by its key.
	PositionsMap = "positions"
	// RequestsMap holds the [PermitRequest] of those tasks, by position. Earlier releases delete a request when
	// they grant it, and not when it is released. A holder's request may therefore be missing or left over.
	RequestsMap = "waiting"
)

// LimitStatus describes one key of a limit.
type LimitStatus struct {
	Semaphore
	// Waiting is the number of tasks that await a permit.
	Waiting int
	// Holders lists some of the tasks that hold a permit, oldest first.
	Holders []PermitRequest
}

// ReadLimit describes the turn's entity, which is of [LimitKind]. It makes one read for each of up to
// maxHolders holders. After an error the turn has failed.
func ReadLimit(t *Turn, maxHolders int) (s LimitStatus) {
	_, state := shardstate.SplitState(t.Record.State)
	if len(state) == 0 || t.Fail(json.Unmarshal(state, &s.Semaphore)) {
		return s
	}
	positions, requests := &Map{Name: PositionsMap}, &Map{Name: RequestsMap, IntKeys: true}
	s.Waiting = positions.Len(t) - s.Running
	if maxHolders == 0 {
		return s
	}
	for _, item := range requests.Page(t, items.Span{Limit: maxHolders}) {
		var r PermitRequest
		if items.IntOf(item.Key) > s.Admitted || t.Fail(json.Unmarshal(item.Value, &r)) {
			break
		}
		if positions.Get(t, []byte(r.TaskKey)) != nil {
			s.Holders = append(s.Holders, r)
		}
	}
	return s
}
