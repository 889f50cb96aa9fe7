package pgstore

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// DB is an open schema.
type DB struct {
	// ID is random, and distinguishes this schema from all that were created separately.
	ID int64
	// Shards is the number of shards.
	Shards int
	// Protocol is the protocol version that the data required when [Open] ran, or 0 if the schema was unused.
	Protocol uint32

	conns   *connpool.Pool
	schema  string
	pages   pageReaders
	extents *historyExtents
	outer   *connpool.Tx // of an [Import]; all transactions become part of it
}

// transaction collects the statements of one round trip.
type transaction struct {
	db    *DB
	class connpool.Class
	batch pgx.Batch
	// epoch is that of the server once the transaction has run. See inEpoch for wantEpoch.
	epoch, wantEpoch int64
}

// begin starts a transaction that writes.
func (db *DB) begin() *transaction { return db.beginAs(connpool.Write) }

// beginRead starts a read that no write waits for.
func (db *DB) beginRead() *transaction { return db.beginAs(connpool.Read) }

func (db *DB) beginAs(class connpool.Class) *transaction {
	return &transaction{db: db, class: class}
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
func (tx *transaction) run(ctx context.Context) (err error) {
	if tx.db.outer != nil {
		err = tx.runInImport(ctx)
	} else {
		tx.epoch, err = tx.db.conns.Send(ctx, tx.class, &tx.batch)
	}
	if tx.wantEpoch != 0 && tx.epoch != 0 && tx.epoch != tx.wantEpoch && !errors.Is(err, connpool.ErrReadOnly) {
		return ErrNewEpoch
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
