package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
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
	maps.DeleteFunc(d.skipped, func(shard int, _ time.Time) bool { return !slices.Contains(wanted, shard) })
	var err error
	for shards := range slices.Chunk(wanted, claimBatch) {
		if d.mayAct() && d.leaseFault.get() == nil {
			err = cmp.Or(err, d.claim(ctx, shards))
		}
	}
	err = cmp.Or(err, d.checkBlocked())
	d.claimFault.set(err)
	d.noteError(ctx, "claim shards", err)
	if err != nil {
		pause(ctx, claimInterval, nil) // the reports of other nodes must not hasten the retry
	}
}

var errClaimBlocked = errors.New("another transaction keeps its row in the table shards locked")

// checkBlocked returns an error if claims have skipped a shard for half a lease.
func (d *Driver) checkBlocked() error {
	for _, shard := range slices.Sorted(maps.Keys(d.skipped)) {
		if time.Since(d.skipped[shard]) > d.cfg.Lease/2 {
			return fmt.Errorf("shard %d has no primary, because %w", shard, errClaimBlocked)
		}
	}
	return nil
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
	d.checkChain(chain, err)
	if err != nil || chain != d.chain {
		return err
	}
	for _, row := range claims {
		d.skipped[row.Shard] = cmp.Or(d.skipped[row.Shard], time.Now())
	}
	for _, row := range claimed {
		delete(d.skipped, row.Shard)
		err = cmp.Or(err, d.beginRun(row, states[row.Shard]))
	}
	return err
}

func (d *Driver) claimAndLoad(ctx context.Context, chain *pgstore.Chain, claims []pgstore.ShardRow) ([]pgstore.ShardRow, map[int]*shardstate.State, error) {
	limited, cancel := context.WithTimeout(ctx, d.cfg.leaseTimeout())
	defer cancel()
	claimed, err := d.db.Claim(limited, chain, claims)
	if len(claimed) == 0 {
		return nil, nil, err
	}
	if err := d.syncVersion(ctx); err != nil && !errors.Is(err, pgstore.ErrNotRecorded) { // maintainSchema reports that
		return nil, nil, err
	}
	var shards []int
	for _, row := range claimed {
		shards = append(shards, row.Shard)
	}
	states, err := d.db.LoadShards(ctx, chain.Epoch(), shards)
	return claimed, states, err
}
