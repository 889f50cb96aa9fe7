package contain

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
)

// seats separates the suspects of all shards of a node.
type seats struct {
	free *semaphore.Weighted
	// gate lets only one task or batch at a time queue for free, so that turns overtake the others.
	gate    *semaphore.Weighted
	waiting atomic.Int64 // suspects
}

func newSeats() *seats {
	return &seats{free: semaphore.NewWeighted(suspects.Seats), gate: semaphore.NewWeighted(1)}
}

// take waits for the seats of a suspect, and returns their number.
func (s *seats) take(ctx context.Context, isolation suspects.Isolation, turn bool) (int64, error) {
	n := isolation.Seats(s.waiting.Add(1) - 1)
	defer s.waiting.Add(-1)
	if !turn {
		if err := s.gate.Acquire(ctx, 1); err != nil {
			return 0, err
		}
		defer s.gate.Release(1)
	}
	return n, s.free.Acquire(ctx, n)
}

// takeOrSkip returns the seats of a bystander, or 0 if they are not free by the deadline. It asks for that
// only if it has to wait.
func (s *seats) takeOrSkip(ctx context.Context, deadline func() time.Time) int64 {
	n := suspects.Bystander.Seats(0)
	taken := s.free.TryAcquire(n)
	if taken {
		return n
	}
	ctx, cancel := context.WithDeadline(ctx, deadline())
	defer cancel()
	if err := s.free.Acquire(ctx, n); err != nil {
		return 0
	}
	return n
}

func (s *seats) release(n int64) { s.free.Release(n) }
