package pgstore

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

func TestSystemLoadsFailInAnotherEpoch(t *testing.T) {
	t.Parallel()
	f, ctx := newFixture(t), t.Context()
	errOf := func(_ any, err error) error { return err }
	for epoch, want := range map[int64]error{f.chain.Epoch(): nil, f.chain.Epoch() + 1: ErrNewEpoch} {
		for name, err := range map[string]error{
			"entities": errOf(f.db.LoadEntities(ctx, epoch, []shardstate.Key{{}})),
			"keys":     errOf(f.db.LoadKeys(ctx, epoch, []IdempotencyKey{{}})),
			"items":    errOf(f.db.LoadItems(ctx, epoch, []shardstate.ItemRange{{}})),
			"pages":    errOf(f.db.Items(ctx, epoch, shardstate.ItemRange{})),
			"timers":   errOf(f.db.NextTimers(ctx, epoch, 0, entities.TimerPosition{}, 1)),
			"ids":      errOf(feedReader{db: f.db, epoch: epoch}.IDs(ctx, new(durablepb.IDRange))),
			"names":    errOf(f.db.Names(ctx, epoch)),
			"shards":   errOf(f.db.LoadShards(ctx, epoch, []int{0})),
			"outbox":   f.db.loadOutboxes(ctx, epoch, map[int]*shardLoad{0: {lastSend: 1}}),
			"feeds":    f.db.loadFeeds(ctx, epoch, nil, nil),
		} {
			if !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", name, err, want)
			}
		}
	}
}
