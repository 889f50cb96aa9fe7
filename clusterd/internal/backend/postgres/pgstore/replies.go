package pgstore

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Replies implements part of [entities.Store].
func (db *DB) Replies(ctx context.Context, epoch int64, entity shardstate.Key, after shardstate.ReplyPosition) (page shardstate.ReplyPage, err error) {
	if after.Bucket != 0 { // the position was copied from the embedded backend, whose order is different
		after.Key = ""
	}
	var skipped [][]byte
	for _, outcome := range shardstate.OutcomesWithoutData {
		skipped = append(skipped, shardstate.Marshal(outcome))
	}
	r := &durablepb.Receipt{Target: new(durablepb.Target)}
	tx := db.beginRead().inEpoch(epoch)
	tx.queue(`SELECT key, method, expiry, fingerprint FROM pando.idempotency_keys
		WHERE kind = $1 AND id = $2 AND key > $3 AND outcome <> ALL ($4::bytea[]) ORDER BY key LIMIT $5`,
		typed.DeclaredName(entity.Kind), entity.ID, after.Key, skipped, shardstate.ReplyPageSize).
		each([]any{&r.Key, &r.Target.Method, &r.KeyExpiry, &r.Fingerprint}, func() { page.Add(0, r) })
	err = tx.run(ctx)
	return page, err
}

// NextKeyExpiries returns, by shard, the earliest expiry among the idempotency keys that [DB.Sweep] may not
// delete yet. It omits the shards that have none.
func (db *DB) NextKeyExpiries(ctx context.Context, shards []int) (map[int]int64, error) {
	var shard int
	var expiry int64
	next := map[int]int64{}
	tx := db.beginRead()
	tx.queue(`SELECT s, expiry FROM unnest($1::int[]) s, LATERAL (SELECT expiry FROM pando.idempotency_keys
		WHERE shard = s AND expiry >= coalesce((SELECT value FROM pando.marks WHERE shard = s AND name = $2), 0)
		ORDER BY expiry LIMIT 1) k`, shards, floorMark).each([]any{&shard, &expiry}, func() { next[shard] = expiry })
	err := tx.run(ctx)
	return next, err
}
