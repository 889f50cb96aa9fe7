package pgstore

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

//go:embed sink.sql
var sinkTable string

// Sink implements [typed.Sink]. It needs only the table of offsets, and creates that if it is missing.
type Sink struct{ db *DB }

// NewSink returns a sink without using the pool. An empty schema means DefaultSchema.
func NewSink(pool *pgxpool.Pool, schema string) Sink {
	return Sink{&DB{pool: pool, schema: cmp.Or(schema, DefaultSchema), settings: settings}}
}

// SinkTx is the context that [Sink.Commit] passes on.
type SinkTx struct {
	context.Context
	pgx.Tx
}

// Check implements [typed.Sink].
func (s Sink) Check() error {
	if s.db.pool == nil {
		return errors.New("the sink's pool is nil")
	}
	return Config{Schema: s.db.schema}.validate()
}

// Pool implements [typed.Sink].
func (s Sink) Pool() (identity any, connections int) {
	return s.db.pool, int(s.db.pool.Config().MaxConns)
}

// Offset implements [typed.Sink].
func (s Sink) Offset(ctx context.Context, projection string, shard int) (offset *durablepb.Offset, err error) {
	const undefinedTable = "42P01"
	var build, commits int64
	var data []byte
	tx := s.db.beginRead()
	tx.queue(`SELECT build, commits, data FROM pando.projection_offsets WHERE projection = $1 AND shard = $2`, projection, shard).
		each([]any{&build, &commits, &data}, func() { offset = new(durablepb.Offset) })
	switch err = tx.run(ctx); {
	case hasCode(err, undefinedTable):
		return nil, s.createTable(ctx)
	case err != nil:
		return nil, fmt.Errorf("read the offset: %w", err)
	case offset != nil && (proto.Unmarshal(data, offset) != nil || offset.Build != uint64(build) || offset.Commits != uint64(commits)):
		return nil, errors.New("its row in the table projection_offsets is damaged; delete the row, and rebuild the projection")
	}
	return offset, nil
}

func (s Sink) createTable(ctx context.Context) error {
	err := pgx.BeginTxFunc(ctx, s.db.pool, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		if err := s.db.lockSchema(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, qualify(sinkTable, s.db.schema))
		return err
	})
	if err != nil {
		return fmt.Errorf("create the table %s.projection_offsets: %w", s.db.schema, explain(err))
	}
	return nil
}

// sinkSettings makes a frozen node lose its lock on an offset. The shard trims its feed after a commit,
// so that commit must be durable.
const sinkSettings = `SELECT set_config('idle_in_transaction_session_timeout', '15s', true),
	CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END`

// Commit implements [typed.Sink]. It changes the offset first, so an overlapping worker waits for that
// row, and then fails without having run a handler.
func (s Sink) Commit(ctx context.Context, projection string, shard int, from, to *durablepb.Offset, apply func(context.Context) error) error {
	const deadlock = "40P01"
	sql := `INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING`
	args := []any{projection, shard, int64(to.Build), int64(to.Commits), shardstate.Marshal(to)}
	if from != nil {
		sql = `UPDATE pando.projection_offsets SET build = $3, commits = $4, data = $5 WHERE projection = $1 AND shard = $2 AND build = $6 AND commits = $7`
		args = append(args, int64(from.Build), int64(from.Commits))
	}
	err := pgx.BeginTxFunc(ctx, s.db.pool, pgx.TxOptions{BeginQuery: "BEGIN ISOLATION LEVEL READ COMMITTED; " + sinkSettings}, func(tx pgx.Tx) error {
		switch tag, err := tx.Exec(ctx, qualify(sql, s.db.schema), args...); {
		case err != nil:
			return fmt.Errorf("store the offset: %w", explain(err))
		case tag.RowsAffected() == 0:
			return typed.ErrConflict
		}
		return apply(SinkTx{ctx, tx})
	})
	switch {
	case hasCode(err, deadlock):
		return typed.ErrConflict
	case errors.Is(err, pgx.ErrTxCommitRollback):
		return errors.New("a handler has ignored the error of a statement, which aborted the transaction")
	}
	return shortenConnectError(err)
}

func hasCode(err error, code string) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && e.Code == code
}
