package postgres

import (
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// The exported methods in this file implement [entities.Backend].
var _ entities.Database = (*Driver)(nil)

// mayAct reports whether the node is an admitted host, and holds both its membership lease and that of the schema.
func (d *Driver) mayAct() bool { return d.mayHost() && d.node.MayAct() && d.holdsLease() }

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
func (d *Driver) Upgrading() bool              { return d.upgrading.Load() }
