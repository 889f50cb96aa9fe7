package postgres

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

const (
	claimInterval = 250 * time.Millisecond
	claimBatch    = 32 // shards
)

// claimWanted claims the shards that this node should serve and that no other node does.
func (d *Driver) claimWanted(ctx context.Context) {
	d.mu.Lock()
	wanted := d.table.Wanted()
	d.mu.Unlock()
	var err error
	for shards := range slices.Chunk(wanted, claimBatch) {
		if d.mayAct() && d.leaseFault.get() == nil {
			err = cmp.Or(err, d.claim(ctx, shards))
		}
	}
	d.claimFault.set(err)
	if d.noteError(ctx, "claim shards", err); err != nil {
		pause(ctx, claimInterval, nil) // the reports of other nodes must not hasten the retry
	}
}

func (d *Driver) claim(ctx context.Context, shards []int) error {
	read, err := d.db.ReadShards(ctx, shards)
	if err != nil {
		return err
	}
	var claims []pgstore.ShardRow
	d.mu.Lock()
	chain, table := d.chain, d.table
	for _, row := range read {
		if !d.mayAct() { // checked after the read, or a deposed node could replace its successor's token
			break
		}
		if claim, ok := table.Claim(row.Shard, row.Claim, d.lease.Tenure()); ok {
			row.Claim, row.Run = claim, max(row.Run, d.shards[row.Shard].lastRun)+1
			claims = append(claims, row)
		}
	}
	d.mu.Unlock()
	if len(claims) == 0 {
		return nil
	}
	claimed, states, err := d.claimAndLoad(ctx, chain, claims)

	d.mu.Lock()
	defer d.mu.Unlock()
	defer d.reconcileNow.raise()
	for _, row := range claims {
		table.Drop(row.Shard)
	}
	if d.checkChain(chain, err); err != nil || chain != d.chain {
		return err
	}
	for _, row := range claimed {
		err = cmp.Or(err, d.beginRun(row, states[row.Shard]))
	}
	return err
}

func (d *Driver) claimAndLoad(ctx context.Context, chain *pgstore.Chain, claims []pgstore.ShardRow) ([]pgstore.ShardRow, map[int]*shardstate.State, error) {
	claimed, err := d.db.Claim(ctx, chain, claims)
	if len(claimed) == 0 {
		return nil, nil, err
	}
	if err := d.syncProtocol(ctx); err != nil {
		return nil, nil, err
	}
	var shards []int
	for _, row := range claimed {
		shards = append(shards, row.Shard)
	}
	states, err := d.db.LoadShards(ctx, shards)
	return claimed, states, err
}
