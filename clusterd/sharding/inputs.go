package sharding

import (
	"sync"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

// inputs holds what other goroutines have for the machine, until the next Tick.
type inputs struct {
	mu   sync.Mutex
	list []placement.Input
}

func (q *inputs) add(in placement.Input) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.list = append(q.list, in)
}

func (q *inputs) take() []placement.Input {
	q.mu.Lock()
	defer q.mu.Unlock()
	list := q.list
	q.list = nil
	return list
}
