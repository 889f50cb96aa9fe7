package postgres

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	keyTTL         = 24 * time.Hour // for the kinds that set none
	minOutboxBytes = 64 << 20       // that a node's sends may take, however small its cache is
)

// shardStore implements [entities.Store].
type shardStore struct {
	d     *Driver
	shard int
}

func (shardStore) Traits() entities.Traits { return entities.Traits{} }

func (s shardStore) CheckWrite(entity shardstate.Key) error {
	shard := &s.d.shards[s.shard]
	fault := s.d.leaseFault.get()
	if r := shard.run.Load(); fault == nil && r != nil {
		fault = r.fault.get()
	}
	if fault != nil {
		return entities.OutageError{Err: fault}
	}
	return shard.quarantine.Load().check(entity)
}

func (s shardStore) LoadEntity(entity shardstate.Key, done func(*durablepb.Entity, error)) {
	s.d.entityLoads.add(entity, done, s.checkRead(entity))
}

func (s shardStore) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	s.d.keyLoads.add(pgstore.IdempotencyKey{Entity: entity, Key: key}, done, s.checkRead(entity))
}

func (s shardStore) Replies(ctx context.Context, entity shardstate.Key, after shardstate.ReplyPosition) (shardstate.ReplyPage, error) {
	if err := s.checkRead(entity); err != nil {
		return shardstate.ReplyPage{}, err
	}
	page, err := s.d.db.Replies(ctx, s.d.epoch.Load(), entity, after)
	s.d.noteError(ctx, "read idempotency keys", err)
	return page, err
}

// checkRead fails quickly in an outage, and keeps a malformed name from failing a whole batch.
func (s shardStore) checkRead(entity shardstate.Key) error {
	return cmp.Or(s.d.leaseFault.get(), typed.CheckText("kind", entity.Kind), typed.CheckText("entity id", entity.ID))
}

// NextTimers ignores the upper bound, so that an idle shard need not poll the database.
func (s shardStore) NextTimers(ctx context.Context, r entities.TimerRange) (entities.TimerPage, error) {
	positions, err := s.d.db.NextTimers(ctx, s.d.epoch.Load(), s.shard, r.After, r.Limit)
	s.d.noteError(ctx, "read timers", err)
	return entities.TimerPage{Positions: positions, End: math.MaxInt64}, err
}

func (s shardStore) Items(ctx context.Context, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	if err := s.d.leaseFault.get(); err != nil {
		return nil, err
	}
	if r.Single() {
		return s.d.itemLoads.await(ctx, r)
	}
	page, err := s.d.db.Items(ctx, s.d.epoch.Load(), r)
	s.d.noteError(ctx, "read items", err)
	return page, err
}

// Names returns the names of the whole database for the first shard, and none for the others.
func (s shardStore) Names(ctx context.Context) ([]shardstate.Name, error) {
	if s.shard != 0 {
		return nil, nil
	}
	return s.d.db.Names(ctx, s.d.epoch.Load())
}
