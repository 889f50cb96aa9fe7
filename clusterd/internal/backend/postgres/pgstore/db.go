package pgstore

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// DB is an open schema.
type DB struct {
	// ID is random, and distinguishes this schema from all that were created separately.
	ID int64
	// Shards is the number of shards.
	Shards int

	pool     *pgxpool.Pool
	schema   string
	settings string // the statement that follows BEGIN
	outer    pgx.Tx // of an [Import]; all transactions become part of it
}

// transactionTimeout bounds a transaction, including the wait for a connection.
const transactionTimeout = 15 * time.Second

// settings apply to one transaction. Every frequent statement has one good plan, which uses indexes.
// The planner must choose it even while a table is empty, because plans are cached.
const settings = `SELECT set_config('lock_timeout', '1s', true), set_config('plan_cache_mode', 'force_generic_plan', true),
	set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true), set_config('jit', 'off', true)`

// transaction collects the statements of one round trip.
type transaction struct {
	db    *DB
	batch pgx.Batch
}

// begin starts a transaction that writes.
func (db *DB) begin() *transaction { return db.beginWith("BEGIN ISOLATION LEVEL READ COMMITTED") }

// beginRead starts a transaction that reads. READ WRITE makes it fail on a standby, whose data is stale.
func (db *DB) beginRead() *transaction {
	return db.beginWith("BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE")
}

func (db *DB) beginWith(sql string) *transaction {
	tx := &transaction{db: db}
	tx.batch.Queue(sql)
	tx.batch.Queue(db.settings)
	return tx
}

// query is a statement in a transaction.
type query struct{ *pgx.QueuedQuery }

func (tx *transaction) queue(sql string, args ...any) query {
	return query{tx.batch.Queue(qualify(sql, tx.db.schema), args...)}
}

// scan reads the query's only row when the transaction runs.
func (q query) scan(into ...any) { q.QueryRow(func(row pgx.Row) error { return row.Scan(into...) }) }

// each reads every row when the transaction runs, and calls f after each.
func (q query) each(into []any, f func()) {
	q.Query(func(rows pgx.Rows) error {
		_, err := pgx.ForEachRow(rows, into, func() error { f(); return nil })
		return err
	})
}

// run sends the transaction. After an error it may have been committed, or may still be.
func (tx *transaction) run(ctx context.Context) error {
	if tx.db.outer != nil {
		return tx.runInImport(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, transactionTimeout)
	defer cancel()
	conn, err := tx.db.pool.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("get a connection from the pool: %w", explain(err))
	}
	defer conn.Release()
	tx.batch.Queue("COMMIT")
	if err = conn.SendBatch(ctx, &tx.batch).Close(); conn.Conn().PgConn().TxStatus() == 'E' {
		_, _ = conn.Exec(ctx, "ROLLBACK") // if this fails, the pool closes the connection
	}
	return explain(err)
}

func qualify(sql, schema string) string {
	if schema == DefaultSchema {
		return sql
	}
	return strings.ReplaceAll(sql, DefaultSchema+".", pgx.Identifier{schema}.Sanitize()+".")
}

// NewToken returns a random positive number.
func NewToken() int64 { return 1 + rand.Int64N(math.MaxInt64) }

// storedKind reverses typed.DeclaredName. Tables hold the declared names of kinds.
func storedKind(declared string) string {
	if declared == "" {
		return ""
	}
	return shardstate.TypedPrefix + declared
}
