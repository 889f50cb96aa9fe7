package postgres

import (
	"slices"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// shard is what outlasts the runs of a shard. Changing it requires the driver's lock.
type shard struct {
	actor      entities.Shard // nil before the first run
	lastRun    uint64
	run        atomic.Pointer[run]
	reachable  atomic.Bool
	quarantine atomic.Pointer[quarantine]
}

// run is one unbroken period in which this node serves a shard.
type run struct {
	shard   int
	number  uint64
	state   *shardstate.State
	chain   *pgstore.Chain
	token   int64       // owned by the goroutine that commits
	closing atomic.Bool // the run takes no new work, and ends once its commands are committed
	fault   fault       // of the commit in flight

	// The driver's lock guards the following fields.
	queue      []*durablepb.Command
	queueBytes int
	busy       bool // the run is in Driver.ready, or has a commit in flight
	progress   entities.Progress
}

func (r *run) fence() pgstore.Fence { return pgstore.Fence{Shard: r.shard, Token: r.token} }

// beginRun starts to serve a claimed shard. Callers hold the lock.
func (d *Driver) beginRun(row pgstore.ShardRow, state *shardstate.State) (err error) {
	s := &d.shards[row.Shard]
	if s.actor == nil {
		if s.actor, err = d.rt.Spawn(row.Shard); err != nil {
			return err
		}
	}
	s.lastRun = row.Run
	d.epoch.Store(state.Epoch())
	s.actor.BeginRun(row.Run, state, shardStore{d, row.Shard})
	s.run.Store(&run{shard: row.Shard, number: row.Run, state: state, chain: d.chain, token: row.Token})
	s.actor.Advance(entities.Progress{}) // the actor may have looked before it could serve
	d.table.Serve(row.Shard, row.Run)
	return nil
}

func (d *Driver) isCurrent(r *run) bool { return d.shards[r.shard].run.Load() == r }

// endRun ends a run and releases its shard, unless it has ended already. Callers hold the lock.
func (d *Driver) endRun(r *run) {
	if d.isCurrent(r) {
		d.stopRun(r)
		d.releaseShard(d.table, r.shard)
	}
}

// handOver ends a current run, and releases its shard once the messages of its entities have arrived.
// Callers hold the lock.
func (d *Driver) handOver(r *run) {
	if !d.rt.NeedsBarrier(r.shard) {
		d.endRun(r)
		return
	}
	d.stopRun(r)
	table := d.table // a rejoin replaces it
	d.workers.Go(func() {
		d.rt.AwaitBarrier(r.shard)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.releaseShard(table, r.shard)
	})
}

// stopRun ends a current run and drops its cache. Callers hold the lock.
func (d *Driver) stopRun(r *run) {
	s := &d.shards[r.shard]
	s.run.Store(nil)
	s.actor.EndRun(r.progress)
	d.ready = slices.DeleteFunc(d.ready, func(other *run) bool { return other == r })
}

// releaseShard lets the planned owner claim a shard. Callers hold the lock.
func (d *Driver) releaseShard(table *ownership.Table, shard int) {
	table.Drop(shard)
	d.reconcileNow.raise()
	d.claimNow.raise()
}

// dropShards ends all runs, and voids the claims in progress. Callers hold the lock.
func (d *Driver) dropShards() {
	d.chain = new(pgstore.Chain)
	for r := range d.runs {
		d.endRun(r)
	}
}

// runs yields the current runs.
func (d *Driver) runs(yield func(*run) bool) {
	for i := range d.shards {
		if r := d.shards[i].run.Load(); r != nil && !yield(r) {
			return
		}
	}
}
