package pgstore

import (
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
)

// Fence is the condition under which a shard's writes take effect.
type Fence struct {
	Shard int
	Token int64
}

// ShardRow is the row of a shard.
type ShardRow struct {
	Fence
	ownership.Claim
	Run uint64
}

// ReadShards returns the rows of some shards.
func (db *DB) ReadShards(ctx context.Context, shards []int) (rows []ShardRow, err error) {
	var r ShardRow
	var uid int64
	tx := db.beginAs(connpool.Load)
	tx.queue(`SELECT shard, token, run, tenure, address, uid, view, seq FROM pando.shards WHERE shard = ANY ($1::int[])`, shards).
		each([]any{&r.Shard, &r.Token, &r.Run, &r.Tenure, &r.Node.Address, &uid, &r.View, &r.Seq}, func() {
			r.Node.UID = uint64(uid)
			rows = append(rows, r)
		})
	err = tx.run(ctx)
	return rows, err
}

// Claim stores rows whose tokens are unchanged and whose tenure is current, and returns them with their
// new tokens. It skips a shard whose previous owner is still committing.
func (db *DB) Claim(ctx context.Context, chain *Chain, rows []ShardRow) (claimed []ShardRow, err error) {
	var t table
	byShard := map[int]ShardRow{}
	for _, r := range rows {
		token := NewToken()
		t.add(r.Shard, r.Token, token, r.Run, r.Tenure, r.Node.Address, r.Node.UID, r.View, r.Seq)
		r.Token = token
		byShard[r.Shard] = r
	}
	var shard int
	unnest, args := t.unnest(nil)
	tx := db.begin()
	tx.queue(`WITH free AS (
			SELECT r.* FROM `+unnest+` r (shard, old, token, run, tenure, address, uid, view, seq) JOIN pando.shards s USING (shard)
			WHERE s.token = r.old AND r.tenure = (SELECT tenure FROM pando.cluster FOR SHARE) FOR UPDATE OF s SKIP LOCKED)
		UPDATE pando.shards s SET (token, run, tenure, address, uid, view, seq) = (r.token, r.run, r.tenure, r.address, r.uid, r.view, r.seq)
		FROM free r WHERE s.shard = r.shard RETURNING s.shard`, args...).
		each([]any{&shard}, func() { claimed = append(claimed, byShard[shard]) })
	if err := tx.runIn(ctx, chain); err != nil {
		return nil, err
	}
	if len(claimed) < len(rows) {
		db.conns.ReportBlocked()
	}
	return claimed, nil
}

// ErrFenced means that another claim has replaced a shard's token.
var ErrFenced = errors.New("another node has claimed the shard")

// Resolve finds out whether a commit that returned an error has taken effect for a shard. It first
// replaces the token, which waits for that commit or shuts it out. After an error other than ErrFenced,
// ErrLostCommits and ErrNewEpoch it may be repeated with the same arguments.
func (db *DB) Resolve(ctx context.Context, commit *Receipt, f Fence, newToken int64) (committed bool, err error) {
	tx := db.begin()
	tx.queue(`UPDATE pando.shards SET token = $3 WHERE shard = $1 AND token IN ($2, $3)`, f.Shard, f.Token, newToken)
	var owned bool
	tx.queue(`SELECT EXISTS (SELECT FROM pando.shards WHERE shard = $1 AND token = $2),
		EXISTS (SELECT FROM pando.commits WHERE id = $3 AND $1 = ANY (shards))`,
		f.Shard, newToken, commit.id).scan(&owned, &committed)
	if err = tx.runIn(ctx, commit.chain); err == nil && !owned {
		err = ErrFenced
	}
	return committed, err
}
