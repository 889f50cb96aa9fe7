package pgstore

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// ReceiptLifetime is how long the database keeps the receipt of a transaction.
const ReceiptLifetime = 2 * time.Minute

// Chain detects that the database has lost transactions of this node. Each transaction checks the
// receipts of the latest acknowledged ones, and inserts its own. After [ErrLostCommits], or if it was not
// used for ReceiptLifetime, a chain must be replaced together with all cached data.
//
// The zero value is ready for use. It is safe for concurrent use.
type Chain struct {
	mu     sync.Mutex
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

// intactSQL defines "intact", which has a row unless the chain is broken. $2 is Receipt.checks.
const intactSQL = `WITH intact AS (SELECT FROM pando.commits WHERE id = ANY ($2::bigint[]) HAVING count(*) = cardinality($2::bigint[]))`

// acknowledge records that the receipt's transaction was committed.
func (r *Receipt) acknowledge(intact bool) error {
	if !intact {
		return ErrLostCommits
	}
	c := r.chain
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heads = append(slices.DeleteFunc(c.heads, func(id int64) bool { return slices.Contains(r.checks, id) }), r.id)
	return nil
}

// runIn runs a transaction as part of a chain. Its statements take effect even if the chain is broken.
func (tx *transaction) runIn(ctx context.Context, c *Chain) error {
	r, intact := c.Next(), false
	tx.queue(intactSQL+` INSERT INTO pando.commits (id) VALUES ($1) RETURNING EXISTS (SELECT FROM intact)`, r.id, r.checks).scan(&intact)
	if err := tx.run(ctx); err != nil {
		return err
	}
	return r.acknowledge(intact)
}

// Sweep deletes some old receipts, expired idempotency keys and trimmed feed entries, and reports whether
// there may be more. A key must have expired by its shard's stored time, which no later owner can be behind.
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
	err = tx.run(ctx)
	return more && err == nil, err
}
