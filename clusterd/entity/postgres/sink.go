package postgres

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Tx is the context and the transaction of a projection's handler. Its methods are those of pgx.Tx,
// without the ones that would end it. It is valid until the handler returns. Each call waits for a round
// trip; see [Queue].
//
// The isolation level is READ COMMITTED. The server ends a transaction that is idle for 15 seconds.
type Tx interface {
	context.Context
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
	CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, rows pgx.CopyFromSource) (int64, error)
	// Begin sets a savepoint, so that the handler can continue after a statement has failed.
	Begin(ctx context.Context) (pgx.Tx, error)
}

// Queue is like tx.Exec, but does not wait for the database. The statements that the handlers of many
// records have queued are sent in one round trip: with the commit, or before the next use of a method of
// [Tx]. Use it for each statement whose result the handler does not need.
//
// If a queued statement fails, the projection stops at its record as if the handler had failed. sql must be
// a single statement, whose tables exist. The arguments are encoded later, so they must not be modified.
//
// Queue calls tx.Exec once the transaction has had a savepoint, and if tx is a test's own implementation.
func Queue(tx Tx, sql string, args ...any) error {
	if queuing := pgstore.QueuingTxOf(tx); queuing != nil {
		return queuing.Queue(tx, sql, args...)
	}
	_, err := tx.Exec(tx, sql, args...)
	return err
}

// Sink returns the destination for [entity.ProjectInto]. The entities may have any backend. Offsets are
// stored in the table pando.projection_offsets, which is created if it is missing.
//
// A node's projections use at most half of the pool's connections, and each at most a quarter.
//
// Up to 256 records of a node's shards share a transaction, or fewer if the handler is slow. It must end
// within a minute. Shards that update the same rows can deadlock. The transaction is then retried, but
// PostgreSQL takes a second to notice. For the next ten minutes, transactions that only use [Queue] take
// turns, and others combine fewer shards.
//
// The sink handles failovers, text encoding and synchronous_commit as the backend does, even if the
// entities are stored elsewhere. A projection that loses its offsets stops until it is rebuilt.
func Sink(pool *pgxpool.Pool) entity.Sink[Tx] { return Config{}.Sink(pool) }

// Sink is like the function [Sink], with the offsets in c.Schema. It ignores the other settings.
func (c Config) Sink(pool *pgxpool.Pool) entity.Sink[Tx] {
	return sink{pgstore.NewSink(pool, c.Schema)}
}

type sink struct{ *pgstore.Sink }

func (sink) Transaction(ctx context.Context) Tx { return ctx.(pgstore.SinkTx) }

// Offset implements [typed.SingleShardSink].
func (s sink) Offset(ctx context.Context, projection string, shard int) (*durablepb.Offset, error) {
	stored, err := s.Offsets(ctx, projection, []int{shard})
	return stored[shard].Offset, cmp.Or(err, stored[shard].Damage)
}

// Commit implements [typed.SingleShardSink].
func (s sink) Commit(ctx context.Context, projection string, shard int, from, to *durablepb.Offset, apply func(context.Context) error) error {
	omitted := typed.ErrConflict
	err := s.CommitAll(ctx, projection, []typed.OffsetChange{{Shard: shard, From: from, To: to, Context: ctx, Apply: func(tx context.Context) error {
		omitted = nil
		return apply(tx)
	}}})
	return cmp.Or(err, omitted)
}
