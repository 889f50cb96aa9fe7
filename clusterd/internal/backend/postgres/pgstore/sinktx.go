package pgstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// maxQueuedStatements bounds the statements that wait for one round trip.
const maxQueuedStatements = 1024

// SinkTx is the context that [Sink.CommitAll] passes on. It is also a pgx.Tx.
type SinkTx struct {
	context.Context
	*QueuingTx
}

type queuingTxKey struct{}

// QueuingTxOf returns the transaction of a [SinkTx] or of a context that wraps one, or nil.
func QueuingTxOf(ctx context.Context) *QueuingTx {
	tx, _ := ctx.Value(queuingTxKey{}).(*QueuingTx)
	return tx
}

// QueuingTx is a pgx.Tx that can hold back statements. It sends them before any other, so all run in the
// order of the calls. It is not safe for concurrent use.
type QueuingTx struct {
	pgx.Tx
	queued pgx.Batch
	// err fails all later statements and the commit. The server does not know of errors in arguments.
	err error
	// interactive means that statements were sent before the commit.
	interactive bool
	// savepoints means that a handler has a pgx.Tx whose statements would overtake queued ones.
	savepoints bool
}

func (t *QueuingTx) bind(ctx context.Context) SinkTx {
	return SinkTx{context.WithValue(ctx, queuingTxKey{}, t), t}
}

// Queue adds a statement to the next round trip.
func (t *QueuingTx) Queue(ctx context.Context, sql string, args ...any) error {
	if t.err != nil || t.savepoints {
		_, err := t.Exec(ctx, sql, args...)
		return err
	}
	t.queued.Queue(sql, args...)
	if t.queued.Len() < maxQueuedStatements {
		return nil
	}
	return t.flush(ctx)
}

func (t *QueuingTx) flush(ctx context.Context) error {
	t.interactive = true
	if t.err == nil && t.queued.Len() > 0 {
		if err := t.Tx.SendBatch(ctx, &t.queued).Close(); err != nil {
			t.err = fmt.Errorf("a queued statement has failed: %w", err)
		}
		t.queued = pgx.Batch{}
	}
	return t.err
}

// Exec implements pgx.Tx.
func (t *QueuingTx) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	if err := t.flush(ctx); err != nil {
		return pgconn.CommandTag{}, err
	}
	return t.Tx.Exec(ctx, sql, args...)
}

// Query implements pgx.Tx.
func (t *QueuingTx) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	if err := t.flush(ctx); err != nil {
		return pgx.FailedBatchResults(new(pgx.Batch), err).Query()
	}
	return t.Tx.Query(ctx, sql, args...)
}

// QueryRow implements pgx.Tx.
func (t *QueuingTx) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	if err := t.flush(ctx); err != nil {
		return pgx.FailedBatchResults(new(pgx.Batch), err).QueryRow()
	}
	return t.Tx.QueryRow(ctx, sql, args...)
}

// SendBatch implements pgx.Tx.
func (t *QueuingTx) SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults {
	if err := t.flush(ctx); err != nil {
		return pgx.FailedBatchResults(b, err)
	}
	return t.Tx.SendBatch(ctx, b)
}

// CopyFrom implements pgx.Tx.
func (t *QueuingTx) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, rows pgx.CopyFromSource) (int64, error) {
	if err := t.flush(ctx); err != nil {
		return 0, err
	}
	return t.Tx.CopyFrom(ctx, table, columns, rows)
}

// Begin implements pgx.Tx.
func (t *QueuingTx) Begin(ctx context.Context) (pgx.Tx, error) {
	if err := t.flush(ctx); err != nil {
		return nil, err
	}
	t.savepoints = true
	return t.Tx.Begin(ctx)
}

// sinkTxOptions let invalidate close a pgx.Tx whose COMMIT was sent in a batch.
var sinkTxOptions = pgx.TxOptions{CommitQuery: "SELECT"}

// invalidate keeps a handler that has retained the transaction from using the released connection.
func (t *QueuingTx) invalidate(ctx context.Context) {
	t.err = pgx.ErrTxClosed
	if t.savepoints {
		_ = t.Tx.Commit(ctx) // commits nothing; see sinkTxOptions
	}
}
