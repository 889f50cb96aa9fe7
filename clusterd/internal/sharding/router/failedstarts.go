package router

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// failedStarts tracks the entities that ought to run but fail to start: those that have moved here, and those
// that always run. An entity that a message starts is not tracked, since its caller may have chosen a bad ID.
// It is safe for concurrent use.
type failedStarts struct {
	queues sync.Map // the set of *queue
}

// add records a failed start. It runs on the entity's goroutine.
func (f *failedStarts) add(e *entity) {
	if e.state != nil || e.alwaysRuns() {
		f.queues.Store(e.queue, nil)
	}
}

// remove records a successful start.
func (f *failedStarts) remove(q *queue) { f.queues.Delete(q) }

// count returns the number of entities by kind, and forgets those that have left this node.
func (f *failedStarts) count() map[string]int {
	counts := map[string]int{}
	for key := range f.queues.Range {
		q := key.(*queue)
		q.lock()
		if s := q.slot; s.state == here && s.queues[q.id] == q {
			counts[s.kind]++
		} else {
			f.remove(q)
		}
		q.unlock()
	}
	return counts
}

// findings omit the errors, which may contain secrets.
func (f *failedStarts) findings() (found []health.Finding) {
	counts := f.count()
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		found = append(found, health.Finding{
			Condition: health.StartFailing,
			Text:      fmt.Sprintf("in-memory entities of the kind %s cannot start (%d)", kind, counts[kind]),
			Remedy:    "find the error in the node's log; after an upgrade, roll the node back with a graceful stop, which keeps the states",
		})
	}
	return found
}
