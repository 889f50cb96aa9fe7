package raft

import (
	"context"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
)

// rowStore gives the runtime access to the rows of one replica. It runs the reads in the node's pools and
// reports their failures.
type rowStore struct {
	*rowAccess
	shard uint32
	rows  *rows.Shard
}

var (
	_ entities.Store        = rowStore{}
	_ shardstate.FeedReader = rowStore{}
)

// rowAccess is what the row stores of a node share.
type rowAccess struct {
	// Point reads have their own pool, so that calls do not wait behind scans.
	points, scans *readPool
	faults        *readFaults
	overlays      *overlays
	volatile      bool
}

// reportHangs treats a read that does not return like one that has failed. It runs periodically.
func (a *rowAccess) reportHangs(now time.Time) {
	const scanTimeout = time.Minute // a scan may cross many deleted rows
	if a.points.busySince(now.Add(-storewriter.HangTimeout)) || a.scans.busySince(now.Add(-scanTimeout)) {
		a.faults.record(errReadHangs)
	}
}

// Traits implements [entities.Store].
func (s rowStore) Traits() entities.Traits {
	return entities.Traits{Capped: s.volatile, Keys: s.rows.Keys}
}

// CheckWrite implements [entities.Store].
func (s rowStore) CheckWrite(shardstate.Key) error {
	if s.overlays.full() || s.overlays.heldFull() && !s.rows.CanCheckpoint() {
		return errCheckpointsBehind
	}
	return nil
}

// LoadEntity implements [entities.Store].
func (s rowStore) LoadEntity(entity shardstate.Key, done func(*durablepb.Entity, error)) {
	startRead(s, s.points, func() (*durablepb.Entity, error) { return s.rows.LoadEntity(entity) }, done)
}

// LoadKey implements [entities.Store].
func (s rowStore) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	startRead(s, s.points, func() (*durablepb.Receipt, error) { return s.rows.LoadKey(entity, key) }, done)
}

// Replies implements [entities.Store].
func (s rowStore) Replies(ctx context.Context, entity shardstate.Key, after shardstate.ReplyPosition) (shardstate.ReplyPage, error) {
	return awaitRead(ctx, s, s.scans, func() (shardstate.ReplyPage, error) { return s.rows.Replies(entity, after) })
}

// NextTimers implements [entities.Store].
func (s rowStore) NextTimers(ctx context.Context, r entities.TimerRange) (entities.TimerPage, error) {
	return awaitRead(ctx, s, s.scans, func() (entities.TimerPage, error) { return s.rows.NextTimers(r) })
}

// Names implements [entities.Store]. The resident state has them all.
func (rowStore) Names(context.Context) ([]shardstate.Name, error) { return nil, nil }

// Items implements [entities.Store].
func (s rowStore) Items(ctx context.Context, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	pool := s.scans
	if r.Single() {
		pool = s.points
	}
	return awaitRead(ctx, s, pool, func() ([]*durablepb.Item, error) { return s.rows.Items(r) })
}

// Entries implements [shardstate.FeedReader].
func (s rowStore) Entries(ctx context.Context, after, upTo uint64) (shardstate.FeedPage, error) {
	return awaitRead(ctx, s, s.scans, func() (shardstate.FeedPage, error) { return s.rows.Entries(ctx, after, upTo) })
}

// History implements [shardstate.FeedReader].
func (s rowStore) History(ctx context.Context, id string, r *durablepb.HistoryRequest) (shardstate.FeedPage, error) {
	return awaitRead(ctx, s, s.scans, func() (shardstate.FeedPage, error) { return s.rows.History(ctx, id, r) })
}

// Histories implements [shardstate.FeedReader].
func (s rowStore) Histories(ctx context.Context, kind string, after *durablepb.Backfill, upTo uint64) (shardstate.FeedPage, error) {
	return awaitRead(ctx, s, s.scans, func() (shardstate.FeedPage, error) { return s.rows.Histories(ctx, kind, after, upTo) })
}

// States implements [shardstate.FeedReader].
func (s rowStore) States(ctx context.Context, kind, afterID string) (shardstate.FeedPage, error) {
	return awaitRead(ctx, s, s.scans, func() (shardstate.FeedPage, error) { return s.rows.States(ctx, kind, afterID) })
}

// IDs implements [shardstate.FeedReader].
func (s rowStore) IDs(ctx context.Context, r *durablepb.IDRange) (*durablepb.IDPage, error) {
	return awaitRead(ctx, s, s.scans, func() (*durablepb.IDPage, error) { return s.rows.IDs(ctx, r) })
}

// startRead runs a read in a pool, and passes its result to done.
func startRead[T any](s rowStore, pool *readPool, read func() (T, error), done func(T, error)) {
	queued := pool.submit(func() {
		value, err := read()
		s.faults.Report(s.shard, err)
		done(value, err)
	})
	if !queued {
		var none T
		done(none, rows.ErrClosed)
	}
}

// awaitRead is like startRead, but waits for the result. A read whose caller has given up is skipped.
func awaitRead[T any](ctx context.Context, s rowStore, pool *readPool, read func() (T, error)) (T, error) {
	var none, value T
	finished := make(chan error, 1)
	startRead(s, pool, func() (T, error) {
		if err := ctx.Err(); err != nil {
			return none, err
		}
		return read()
	}, func(v T, err error) {
		value = v
		finished <- err
	})
	select {
	case err := <-finished:
		return value, err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}
