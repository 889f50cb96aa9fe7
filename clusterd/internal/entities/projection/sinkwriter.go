package projection

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/batcher"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

const (
	// sharedTarget is the duration for which transactions of several shards are sized.
	sharedTarget = 2 * time.Second
	// deadlockMemory is how long a deadlock keeps such transactions small.
	deadlockMemory = 10 * time.Minute
)

// sinkWriter runs the transactions of one projection for all shards of a node. The shards that wait for a
// connection share the next transaction, and thereby its round trips. It is safe for concurrent use.
type sinkWriter struct {
	host *Host
	name string
	sink typed.Sink
	// A transaction takes a slot of the projection, and then one that all projections of the pool share.
	own, pool wait.Slots
	offsets   batcher.Batcher[int, *durablepb.Offset]
	commits   batcher.Batcher[sinkPart, time.Duration] // it returns the time per record

	mu         sync.Mutex
	pace       time.Duration // per record, in the last transaction
	deadlocked time.Time
	ceiling    int // the most records in a shared transaction since then
}

// sinkPart is one shard's part of a transaction.
type sinkPart struct {
	typed.OffsetChange // without its context and its function
	items              []feedItem
	alone              bool // it is likely to fail, so it shares no transaction
	probe              bool // it is likely to hang, so it gets little time; implies alone
}

type (
	offsetRequest = batcher.Request[int, *durablepb.Offset]
	commitRequest = batcher.Request[sinkPart, time.Duration]
)

// sinkError is the failure of a transaction that no record has caused.
type sinkError struct{ error }

func (e sinkError) Unwrap() error { return e.error }

func newSinkWriter(host *Host, name string, sink typed.Sink, connections int, pool wait.Slots) *sinkWriter {
	s := &sinkWriter{host: host, name: name, sink: sink, own: make(wait.Slots, connections), pool: pool}
	s.offsets.Workers, s.offsets.Fit, s.offsets.Serve = 1, func(all []offsetRequest) int { return len(all) }, s.readOffsets
	s.commits.Workers, s.commits.Fit = connections, s.fit
	s.commits.Serve = func(ctx context.Context, parts []commitRequest) { s.commit(ctx, parts, parts[0].In.probe) }
	return s
}

// withConnection calls f once the projection may use another connection.
func (s *sinkWriter) withConnection(ctx context.Context, f func() error) error {
	return s.own.Do(ctx, func() error { return s.pool.Do(ctx, f) })
}

func (s *sinkWriter) readOffsets(ctx context.Context, requests []offsetRequest) {
	shards := make([]int, len(requests))
	for i, r := range requests {
		shards[i] = r.In
	}
	var stored map[int]typed.StoredOffset
	err := s.withConnection(ctx, func() (err error) {
		ctx, cancel := context.WithTimeout(ctx, projectionTimeout)
		defer cancel()
		stored, err = s.sink.Offsets(ctx, s.name, shards)
		return err
	})
	for _, r := range requests {
		if err != nil {
			r.Fail(err)
		} else {
			r.Reply(stored[r.In].Offset, stored[r.In].Damage)
		}
	}
}

// fit returns how many of the waiting parts may share a transaction.
func (s *sinkWriter) fit(waiting []commitRequest) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	left := recordsWithin(sharedTarget, s.pace)
	if time.Since(s.deadlocked) < deadlockMemory {
		left = min(left, s.ceiling)
	}
	for i, r := range waiting {
		left -= len(r.In.items)
		if left < 0 || r.In.alone {
			return i
		}
	}
	return len(waiting)
}

// recordsWithin returns the size of a transaction that takes about the given time.
func recordsWithin(target, pace time.Duration) int {
	return int(min(max(target/max(pace, 1), 1), shardstate.FeedPageEntries))
}

// commit runs the parts in one transaction. If one of them makes that fail, it repeats the others without
// it. That is safe even if the outcome is unknown, because the sink compares the offsets.
func (s *sinkWriter) commit(ctx context.Context, parts []commitRequest, probe bool) {
	if len(parts) == 0 {
		return
	}
	tx := &sharedTransaction{call: newProjectionCall(s.host, s.name), parts: parts, applied: make([]atomic.Bool, len(parts))}
	err := s.withConnection(ctx, func() error { return tx.run(ctx, s.sink, s.timeout(probe)) })
	pace, culprit := s.learn(tx, err), tx.current.Load()
	switch {
	case err == nil:
		for i, r := range parts {
			if tx.applied[i].Load() {
				r.Reply(pace, nil)
			} else {
				r.Fail(sinkError{typed.ErrConflict})
			}
		}
	case tx.records.Load() == 0, errors.Is(err, typed.ErrConflict), ctx.Err() != nil:
		for _, r := range parts {
			r.Fail(sinkError{err})
		}
	case len(parts) == 1:
		parts[0].Fail(tx.explain(err))
	case culprit != nil:
		i := *culprit
		parts[i].Fail(tx.explain(err))
		s.commit(ctx, parts[:i], probe)
		s.commit(ctx, parts[i+1:], probe)
	case errors.Is(err, errSharedTooLong):
		for i := range parts {
			s.commit(ctx, parts[i:i+1], false)
		}
	default: // a queued statement or a deferred constraint has failed
		s.commit(ctx, parts[:len(parts)/2], probe || tx.timedOut)
		s.commit(ctx, parts[len(parts)/2:], probe || tx.timedOut)
	}
}

func (s *sinkWriter) timeout(probe bool) time.Duration {
	if !probe {
		return projectionTimeout
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return min(sharedTarget+4*s.pace, projectionTimeout)
}

// learn sizes the next transactions by one that has ended, and returns its time per record.
func (s *sinkWriter) learn(tx *sharedTransaction, err error) (pace time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch records := tx.records.Load(); {
	case errors.Is(err, typed.ErrDeadlock):
		s.deadlocked, s.ceiling = time.Now(), int(records/4)
	case err == nil && records > 0:
		s.pace = tx.took / time.Duration(records)
		return s.pace
	}
	return 0
}

// sharedTransaction is one attempt to commit some parts. If it is abandoned, its goroutine may still
// change the atomic fields.
type sharedTransaction struct {
	call     *projectionCall
	parts    []commitRequest
	took     time.Duration
	timedOut bool

	applied []atomic.Bool       // by part: the sink has accepted its offset
	current atomic.Pointer[int] // the part whose handlers are running or have failed
	records atomic.Int64        // that were passed to a handler
}

var (
	errSharedTooLong = errors.New("the transaction has too little time left for another shard")
	errSinkTimeout   = errors.New("the transaction has timed out")
)

func (t *sharedTransaction) run(ctx context.Context, sink typed.Sink, timeout time.Duration) error {
	began, changes := time.Now(), make([]typed.OffsetChange, len(t.parts))
	for i, r := range t.parts {
		part, cancel := context.WithDeadline(r.Context, began.Add(timeout))
		defer cancel()
		changes[i] = r.In.OffsetChange
		changes[i].Context, changes[i].Apply = part, func(tx context.Context) error { return t.apply(tx, i, began) }
	}
	err := t.call.run(ctx, timeout, func(ctx context.Context) error { return sink.CommitAll(ctx, t.call.name, changes) })
	t.took = time.Since(began)
	t.timedOut = t.took >= timeout
	return err
}

func (t *sharedTransaction) apply(tx context.Context, i int, began time.Time) error {
	if t.records.Load() > 0 && time.Since(began) > transactionTarget {
		return errSharedTooLong
	}
	t.applied[i].Store(true)
	t.current.Store(&i)
	part := &t.parts[i].In
	for j := range part.items {
		t.records.Add(1)
		if err := t.call.handle(tx, part.To.Build, &part.items[j]); err != nil {
			return err
		}
	}
	t.current.Store(nil)
	return nil
}

// explain returns the error for the part that has made the transaction fail. A handler may fail because
// of what an earlier one has done, so a record is blamed only if it has run alone, or hangs.
func (t *sharedTransaction) explain(err error) error {
	_, abandoned := errors.AsType[abandonedError](err)
	if t.timedOut && !abandoned {
		err = fmt.Errorf("%w: %w", errSinkTimeout, err)
	}
	switch item := t.call.current.Load(); {
	case len(t.parts) == 1 && len(t.parts[0].In.items) == 1:
		return t.parts[0].In.items[0].failed(err)
	case item == nil:
		return err
	case abandoned || t.records.Load() == 1:
		return item.failed(err)
	default:
		return fmt.Errorf("%s: %w", describeRecord(item.name()), err)
	}
}
