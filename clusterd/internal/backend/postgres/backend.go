package postgres

import (
	"cmp"
	"context"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// The exported methods in this file implement [entities.Backend] and [entities.Store].
var _ entities.Store = (*Driver)(nil)

// mayAct reports whether the node holds both its membership lease and that of the schema.
func (d *Driver) mayAct() bool { return d.node.MayAct() && d.holdsLease() }

func (d *Driver) MayServe(shard int) bool {
	r := d.shards[shard].run.Load()
	return r != nil && !r.closing.Load() && d.mayAct()
}

func (d *Driver) State(shard int) *shardstate.State {
	if r := d.shards[shard].run.Load(); r != nil {
		return r.state
	}
	return nil
}

func (*Driver) Capacity(int) entities.Capacity { return entities.Capacity{} }
func (*Driver) FreeSpace() (int64, bool)       { return 0, false }
func (*Driver) Generation() uint64             { return 0 }
func (d *Driver) Reachable(shard int) bool     { return d.shards[shard].reachable.Load() }
func (d *Driver) Protocol() uint32             { return d.db.Protocol() }
func (d *Driver) Upgrading() bool              { return d.upgrading.Load() }
func (d *Driver) CacheBytes() int64            { return d.cfg.CacheBytes }

func (d *Driver) CheckWrite(shard int, entity shardstate.Key) error {
	s := &d.shards[shard]
	err := cmp.Or(d.leaseFault.get(), s.quarantine.Load().check(entity))
	if r := s.run.Load(); err == nil && r != nil {
		return r.fault.get()
	}
	return err
}

func (d *Driver) LoadEntity(entity shardstate.Key, done func(*durablepb.Entity, error)) {
	d.entityLoads.add(entity, done, d.checkRead(entity))
}

func (d *Driver) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	d.keyLoads.add(pgstore.IdempotencyKey{Entity: entity, Key: key}, done, d.checkRead(entity))
}

// checkRead fails quickly in an outage, and keeps a malformed name from failing a whole batch.
func (d *Driver) checkRead(entity shardstate.Key) error {
	return cmp.Or(d.leaseFault.get(), typed.CheckText("kind", entity.Kind), typed.CheckText("entity id", entity.ID))
}

func (d *Driver) NextTimers(ctx context.Context, shard int, after entities.TimerPosition, limit int) ([]entities.TimerPosition, error) {
	page, err := d.db.NextTimers(ctx, d.epoch.Load(), shard, after, limit)
	d.noteError(ctx, "read timers", err)
	return page, err
}

func (d *Driver) List(ctx context.Context, shard int, kind, after string) (*durablepb.Page, error) {
	return d.db.List(ctx, d.epoch.Load(), shard, kind, after)
}

func (d *Driver) Names(ctx context.Context) ([]shardstate.Name, error) {
	return d.db.Names(ctx, d.epoch.Load())
}
