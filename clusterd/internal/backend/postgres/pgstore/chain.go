package pgstore

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// ReceiptLifetime is how long the database keeps the receipt of a transaction.
const ReceiptLifetime = 2 * time.Minute

// Chain detects that the database may have lost transactions. Each transaction checks the server's epoch
// and the receipts of this node's latest acknowledged transactions, and inserts its own receipt. After
// [ErrLostCommits] or [ErrNewEpoch], or if it was not used for ReceiptLifetime, a chain must be replaced
// together with all cached data.
//
// The zero value is ready for use. It is safe for concurrent use.
type Chain struct {
	mu     sync.Mutex
	epoch  int64 // of the first acknowledged transaction; see [connpool.EpochSQL]
	lastID int64
	heads  []int64 // the acknowledged receipts that no acknowledged transaction has checked
}

// Receipt identifies one attempt of a transaction.
type Receipt struct {
	chain  *Chain
	id     int64
	checks []int64
}

// Next returns the receipt for a new transaction.
func (c *Chain) Next() *Receipt {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lastID == 0 {
		c.lastID = NewToken()
	}
	c.lastID++
	return &Receipt{c, c.lastID, append([]int64{}, c.heads...)}
}

// Epoch returns the chain's epoch, or 0 before its first transaction.
func (c *Chain) Epoch() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.epoch
}

// chainSQL defines "chain", whose only row has the arguments of Receipt.acknowledge. $2 is Receipt.checks.
const chainSQL = `WITH chain AS (SELECT count(*) = cardinality($2::bigint[]) AS intact, ` + connpool.EpochSQL + ` AS epoch
	FROM pando.commits WHERE id = ANY ($2::bigint[]))`

// acknowledge records that the receipt's transaction was committed.
func (r *Receipt) acknowledge(intact bool, epoch int64) error {
	if !intact {
		return ErrLostCommits
	}
	c := r.chain
	c.mu.Lock()
	defer c.mu.Unlock()
	c.epoch = cmp.Or(c.epoch, epoch)
	if c.epoch != epoch {
		return ErrNewEpoch
	}
	c.heads = append(slices.DeleteFunc(c.heads, func(id int64) bool { return slices.Contains(r.checks, id) }), r.id)
	return nil
}

// runIn runs a transaction as part of a chain. Its statements take effect even if the chain is broken.
func (tx *transaction) runIn(ctx context.Context, c *Chain) error {
	var intact bool
	var epoch int64
	r := c.Next()
	tx.queue(chainSQL+`, receipt AS (INSERT INTO pando.commits (id) VALUES ($1)) SELECT * FROM chain`, r.id, r.checks).scan(&intact, &epoch)
	if err := tx.run(ctx); err != nil {
		return err
	}
	return r.acknowledge(intact, epoch)
}

// ExchangeReceipts commits a new receipt outside any chain, and returns which of the sought ones exist.
func (db *DB) ExchangeReceipts(ctx context.Context, sought []int64) (written int64, found []int64, err error) {
	written = NewToken()
	tx := db.begin()
	tx.queue(`WITH receipt AS (INSERT INTO pando.commits (id) VALUES ($1))
		SELECT ARRAY(SELECT id FROM pando.commits WHERE id = ANY ($2::bigint[]))`, written, sought).scan(&found)
	err = tx.run(ctx)
	return written, found, err
}

// inEpoch makes a read fail with [ErrNewEpoch] on a server with another epoch, such as a former primary
// that still answers. The epoch 0 accepts any server.
func (tx *transaction) inEpoch(epoch int64) *transaction {
	tx.wantEpoch = epoch
	return tx
}

// Sweep deletes some old receipts, expired idempotency keys, trimmed feed entries and dropped items, and
// reports whether there may be more. A key must have expired by its shard's stored time, which no later
// owner can be behind.
func (db *DB) Sweep(ctx context.Context) (more bool, err error) {
	tx := db.beginAs(connpool.Read)
	tx.queue(`WITH receipts AS (DELETE FROM pando.commits WHERE ctid = ANY (ARRAY(
			SELECT ctid FROM pando.commits WHERE created < now() - $1::bigint * interval '1s' LIMIT 20000 FOR UPDATE SKIP LOCKED)) RETURNING 1),
		keys AS (DELETE FROM pando.idempotency_keys WHERE ctid = ANY (ARRAY(
			SELECT k.ctid FROM pando.marks m, LATERAL (
				SELECT ctid FROM pando.idempotency_keys WHERE shard = m.shard AND expiry < m.value FOR UPDATE SKIP LOCKED) k
			WHERE m.name = $2 LIMIT 5000)) RETURNING 1)
		SELECT (SELECT count(*) FROM receipts) = 20000 OR (SELECT count(*) FROM keys) = 5000`,
		int64(ReceiptLifetime/time.Second), floorMark).scan(&more)
	tx.sweepFeeds(&more)
	tx.sweepMaps(&more)
	err = tx.run(ctx)
	return more && err == nil, err
}

// sweep deletes some rows of a table that meet a condition on a row "b" of bounds. It sets more if there
// may be others.
func (tx *transaction) sweep(more *bool, table, bounds, condition string) {
	var full bool
	tx.queue(`WITH deleted AS (DELETE FROM `+table+` WHERE ctid = ANY (ARRAY(SELECT found.ctid FROM `+bounds+` b,
			LATERAL (SELECT ctid FROM `+table+` WHERE `+condition+` FOR UPDATE SKIP LOCKED) found LIMIT `+maxDeleted+`)) RETURNING 1)
		SELECT count(*) = `+maxDeleted+` FROM deleted`).each([]any{&full}, func() { *more = *more || full })
}
