package ring

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// This file is admission control: a coordinator makes calls wait that would hinder each other.

// limit is how much of one sort of work a node has in flight.
type limit struct {
	size    int64
	maxHold time.Duration // a call that takes longer no longer counts
}

var (
	// Two Paxos rounds for one key preempt each other. So do merged writes that have no room for siblings.
	conflictingWrites = limit{1, callTimeout}
	// Each concurrent write leaves a sibling, which all later ones read and merge.
	mergesOfKey = limit{16, callTimeout}
	// More would only wait at the replicas, where a time-out leaves their outcome unknown.
	requests = limit{1024, time.Second}
	// The transport drops what does not fit into its queue, which by default is twice this size.
	largeWriteBytes = limit{8 << 20, 2 * time.Second}
)

// largeWrite is the size above which a value counts towards largeWriteBytes instead of requests.
const largeWrite = 4 << 10

// queueID names the calls that share a limit. Each level has its own queues, since a silent replica
// holds up only some levels.
type queueID struct {
	limit
	level    replica.Level
	position string // "" = all keys
}

func queueOfRequest(req replica.Request) (id queueID, cost int64) {
	if size := replica.ValueBytes(req.Write); size > largeWrite {
		return queueID{limit: largeWriteBytes, level: req.Level}, int64(size)
	}
	return queueID{limit: requests, level: req.Level}, 1
}

func queueOfKey(l limit, req replica.Request) queueID {
	return queueID{l, req.Level, replica.Position(req.Write.Table, req.Write.Partition, req.Write.Key)}
}

// queues holds the queues that are in use.
type queues struct {
	mu   sync.Mutex
	byID map[queueID]*queue
}

type queue struct {
	*semaphore.Weighted
	calls int // waiting or admitted
}

// addCalls changes the number of a queue's calls, and forgets an empty queue.
func (qs *queues) addCalls(id queueID, n int) *queue {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	q := qs.byID[id]
	if q == nil {
		q = &queue{Weighted: semaphore.NewWeighted(id.size)}
		qs.byID[id] = q
	}
	q.calls += n
	if q.calls == 0 {
		delete(qs.byID, id)
	}
	return q
}

// admit waits in FIFO order until a call of that cost may start. ctx must have a deadline.
func (s *service) admit(ctx context.Context, id queueID, cost int64) (done func(), err error) {
	if s == nil {
		return nil, ErrNotInstalled
	}
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	q, queuedAt := s.queues.addCalls(id, 1), time.Now()
	if q.Acquire(ctx, cost) != nil {
		s.queues.addCalls(id, -1)
		return nil, s.contextError(ctx, errOverloaded)
	}
	release := func() {
		q.Release(cost)
		s.queues.addCalls(id, -1)
	}
	deadline, _ := ctx.Deadline()
	if s.tooLate(queuedAt, deadline) {
		release()
		return nil, errTooLate
	}
	overdue := time.AfterFunc(min(id.maxHold, time.Until(deadline)), release)
	return func() {
		if overdue.Stop() {
			release()
		}
	}, nil
}

// tooLate reports whether a call has spent most of its time in a queue, and is unlikely to finish in
// the rest. Without this check, an overloaded node starts each call just before its deadline.
func (s *service) tooLate(queuedAt, deadline time.Time) bool {
	now := time.Now()
	return deadline.Sub(now) <= min(now.Sub(queuedAt), 4*time.Duration(s.latency.Load()))
}

// recordLatency updates the moving average. Concurrent samples may get lost.
func (s *service) recordLatency(took time.Duration) {
	s.latency.Store((7*s.latency.Load() + int64(took)) / 8)
}

var (
	errOverloaded = fmt.Errorf("%w in time: this node is busy with earlier calls", ErrTooFew)
	errTooLate    = fmt.Errorf("%w: %w", errOverloaded, context.DeadlineExceeded)
)
