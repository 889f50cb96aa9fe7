package caller

import (
	"context"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

const (
	// windowBytes is a quarter of the default send queue to a node or a client.
	windowBytes = 4 << 20
	// minAllowance is the size of a result that costs about as much as the read that asks for it.
	minAllowance = 1 << 10
)

// window is the flow control for the live reads of one caller. One change can answer thousands of them,
// and the entity's node cannot see how much a gateway or the caller can take. So a read that waits accepts
// only a result within its allowance. Of a larger one it learns the size, and fetches it in its turn.
type window struct {
	readers  atomic.Int64
	fetching *semaphore.Weighted
}

func newWindow() *window { return &window{fetching: semaphore.NewWeighted(windowBytes)} }

// join counts a reader until it calls leave.
func (w *window) join()  { w.readers.Add(1) }
func (w *window) leave() { w.readers.Add(-1) }

// allowance returns the size of the largest result that a reader may receive without a reservation.
func (w *window) allowance() int { return max(windowBytes/int(w.readers.Load()), minAllowance) }

// reserve waits until a result of this size may be fetched. The limit leaves it room to grow meanwhile.
func (w *window) reserve(ctx context.Context, size int) (limit int, err error) {
	limit = min(size+size/4, windowBytes)
	return limit, w.fetching.Acquire(ctx, int64(limit))
}

func (w *window) release(limit int) { w.fetching.Release(int64(limit)) }
