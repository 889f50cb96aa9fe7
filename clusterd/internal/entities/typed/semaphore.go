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
	// RequestsMap holds the [PermitRequest] of those tasks, by position. In data that releases before 510fe830
	// have stored, a holder's request may be missing or left over.
	RequestsMap = "waiting"
)

// QueueOf returns the state in a limit's record, which may be nil, and the number of tasks that await a
// permit. Both are zero if the state is damaged.
func QueueOf(rec *shardstate.Record) (s Semaphore, waiting int) {
	if rec == nil {
		return Semaphore{}, 0
	}
	_, state := shardstate.SplitState(rec.State)
	if err := json.Unmarshal(state, &s); err != nil {
		return Semaphore{}, 0
	}
	return s, int(rec.Map(PositionsMap).GetCount()) - s.Running
}

// readHolders returns the oldest tasks that hold a permit of the turn's entity, whose state is s. It makes one
// read for each. After an error the turn has failed.
func readHolders(t *Turn, s Semaphore) (holders []PermitRequest) {
	const maxHolders = 5
	positions, requests := &Map{Name: PositionsMap}, &Map{Name: RequestsMap, IntKeys: true}
	for _, item := range requests.Page(t, items.Span{Limit: maxHolders}) {
		var r PermitRequest
		if items.IntOf(item.Key) > s.Admitted || t.Fail(json.Unmarshal(item.Value, &r)) {
			break
		}
		if positions.Get(t, []byte(r.TaskKey)) != nil {
			holders = append(holders, r)
		}
	}
	return holders
}
