package connpool

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// Timeout bounds [Pool.Send], the BEGIN of a [Tx], and each pause within [Pool.Transact].
const Timeout = 15 * time.Second

const (
	beginSQL  = "BEGIN ISOLATION LEVEL READ COMMITTED"
	serverSQL = `SELECT current_setting('transaction_read_only') = 'on', ` + EpochSQL
	// settings fixes synchronous_commit even if it is on, because a reload could turn it off before the commit.
	settings = `set_config('client_encoding', 'UTF8', true), set_config('client_min_messages', 'warning', true),
		set_config('synchronous_commit', coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'on'), true)`
	// PlannerSettings are expressions that make the rest of a transaction use indexes. Every frequent
	// statement has one good plan, which must be chosen even while a table is empty, because plans are cached.
	PlannerSettings = `set_config('plan_cache_mode', 'force_generic_plan', true),
		set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true), set_config('jit', 'off', true)`
	batchSettingsSQL = serverSQL + `, pg_advisory_xact_lock_shared(` + markerKey + `, $1::int),
		set_config('lock_timeout', least(1000, $1::int / 2 + 1)::text, true), ` + settings + `, ` + PlannerSettings
	interactiveSettingsSQL = serverSQL + `, pg_advisory_xact_lock_shared(` + markerKey + `, %[1]d),
		set_config('idle_in_transaction_session_timeout', '%[1]d', true), ` + settings
)

// Send runs a batch as one READ COMMITTED transaction in one round trip, with the [PlannerSettings]. It waits
// at most a second for each lock. After an error the transaction may have been committed, or may still be.
// The epoch is that of the server, or 0 if it has not answered.
//
// The statements are prepared before the encoding is set, so only their arguments may have non-ASCII text.
func (p *Pool) Send(ctx context.Context, class Class, statements *pgx.Batch) (epoch int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	began := time.Now()
	c, err := p.Acquire(ctx, class)
	if err != nil {
		return 0, err
	}
	defer func() { c.Release(err) }()
	deadline, _ := ctx.Deadline()
	var batch pgx.Batch
	batch.Queue(beginSQL)
	batch.Queue(batchSettingsSQL, deadline.Sub(began).Milliseconds()).Query(c.checkServer)
	batch.QueuedQueries = append(batch.QueuedQueries, statements.QueuedQueries...)
	c.QueueCommit(&batch)
	err = c.SendBatch(ctx, &batch).Close()
	return c.epoch, err
}

// QueueBegin queues the start of a transaction like that of [Pool.Begin]. maxPause should be a constant,
// because it becomes part of a prepared statement.
func (c *Conn) QueueBegin(batch *pgx.Batch, maxPause time.Duration) {
	batch.Queue(beginSQL)
	batch.Queue(fmt.Sprintf(interactiveSettingsSQL, maxPause.Milliseconds())).Query(c.checkServer)
}

// QueueCommit queues the COMMIT, whose errors include [ErrUnconfirmed] and [pgx.ErrTxCommitRollback].
func (c *Conn) QueueCommit(batch *pgx.Batch) {
	batch.Queue("COMMIT").Fn = func(results pgx.BatchResults) error {
		return c.confirm(func() error {
			tag, err := results.Exec()
			if tag.String() == "ROLLBACK" {
				return pgx.ErrTxCommitRollback
			}
			return err
		})
	}
}

// checkServer reads the result of a statement with the settings.
func (c *Conn) checkServer(rows pgx.Rows) error {
	readOnly, err := pgx.CollectOneRow(rows, func(row pgx.CollectableRow) (readOnly bool, err error) {
		ignored := make([]any, len(row.RawValues())-2)
		err = row.Scan(append([]any{&readOnly, &c.epoch}, ignored...)...)
		return readOnly, err
	})
	if err != nil {
		return err
	}
	if readOnly {
		return ErrReadOnly
	}
	c.pool.noteEpoch(c.epoch)
	return nil
}

// Transact runs f in a READ COMMITTED transaction, which it commits if f returns nil. Only ctx bounds the
// statements. f must wrap the errors of statements, so that a standby and a blocked lock are recognized.
func (p *Pool) Transact(ctx context.Context, class Class, f func(pgx.Tx) error) (err error) {
	tx, err := p.Begin(ctx, class, Timeout)
	if err != nil {
		return err
	}
	defer func() { tx.Close(err) }()
	if err := f(tx.Tx); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

// Tx is a transaction of several round trips. It is not safe for concurrent use.
type Tx struct {
	pgx.Tx
	conn *Conn
}

// Begin starts a READ COMMITTED transaction, which ends if the server has to wait for the next statement
// for longer than maxPause. The caller must close it, also after a commit.
func (p *Pool) Begin(ctx context.Context, class Class, maxPause time.Duration) (*Tx, error) {
	c, err := p.Acquire(ctx, class)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	tx, err := c.BeginTx(ctx, pgx.TxOptions{BeginQuery: beginSQL + "; " + fmt.Sprintf(interactiveSettingsSQL, maxPause.Milliseconds())})
	if err != nil {
		c.Release(err)
		return nil, err
	}
	return &Tx{tx, c}, nil
}

// Commit commits the transaction. After an error it may have been committed, or may still be.
func (tx *Tx) Commit(ctx context.Context) error {
	return tx.conn.confirm(func() error { return tx.Tx.Commit(ctx) })
}

// Close rolls back the transaction unless it was committed. cause is the error that ended it, or nil.
func (tx *Tx) Close(cause error) {
	if !isReadOnly(cause) {
		ctx, cancel := context.WithTimeout(context.Background(), responseTimeout)
		defer cancel()
		_ = tx.Rollback(ctx) // also makes later statements fail, which would run on a released connection
	}
	tx.conn.Release(cause)
}
