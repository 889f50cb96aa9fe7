package pgstore

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

//go:embed sink.sql
var sinkTable string

const (
	// sinkBeginTimeout bounds the first round trip of a transaction, which runs no statement of a handler.
	sinkBeginTimeout = 5 * time.Second
	// serializeFor is how long a deadlock makes transactions of queued statements run one at a time.
	serializeFor = 10 * time.Minute
)

// Sink implements [typed.Sink]. It needs only the table of offsets, and creates that if it is missing.
type Sink struct {
	db         *DB
	deadlocked atomic.Pointer[time.Time] // when queued statements last ran into a deadlock
}

// NewSink returns a sink without using the pool. An empty schema means DefaultSchema.
func NewSink(pool *pgxpool.Pool, schema string) *Sink {
	db := &DB{schema: cmp.Or(schema, DefaultSchema)}
	if pool != nil {
		db.conns = connpool.For(pool)
	}
	return &Sink{db: db}
}

// Check implements [typed.Sink].
func (s *Sink) Check() error {
	if s.db.conns == nil {
		return errors.New("the sink's pool is nil")
	}
	return Config{Schema: s.db.schema}.validate()
}

// Pool implements [typed.Sink].
func (s *Sink) Pool() (identity any, connections int) { return s.db.conns, s.db.conns.Size() }

var errDamagedOffset = errors.New("its row in the table projection_offsets is damaged; delete the row, and rebuild the projection")

// Offsets implements [typed.Sink]. An offset may be visible although a synchronous standby lacks it. The
// row locks, which block no update, make this transaction a write, whose commit waits for the standby.
func (s *Sink) Offsets(ctx context.Context, projection string, shards []int) (map[int]typed.StoredOffset, error) {
	const undefinedTable = "42P01"
	var shard int
	var build, commits int64
	var data []byte
	found := map[int]typed.StoredOffset{}
	tx := s.db.beginAs(connpool.Sink)
	tx.queue(`SELECT shard, build, commits, data FROM pando.projection_offsets WHERE projection = $1 AND shard = ANY ($2::int[]) FOR KEY SHARE`, projection, shards).
		each([]any{&shard, &build, &commits, &data}, func() {
			offset := new(durablepb.Offset)
			if proto.Unmarshal(data, offset) != nil || offset.Build != uint64(build) || offset.Commits != uint64(commits) {
				found[shard] = typed.StoredOffset{Damage: errDamagedOffset}
			} else {
				found[shard] = typed.StoredOffset{Offset: offset}
			}
		})
	switch err := tx.run(ctx); {
	case connpool.HasCode(err, undefinedTable):
		return nil, s.createTable(ctx)
	case err != nil:
		return nil, fmt.Errorf("read the offset: %w", err)
	}
	return found, nil
}

func (s *Sink) createTable(ctx context.Context) error {
	err := s.db.conns.Transact(ctx, connpool.Sink, func(tx pgx.Tx) error {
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

// CommitAll implements [typed.Sink]. It takes two round trips, in addition to those that handlers wait for.
func (s *Sink) CommitAll(ctx context.Context, projection string, changes []typed.OffsetChange) error {
	conn, err := s.db.conns.Acquire(ctx, connpool.Sink)
	if err != nil {
		return explain(err)
	}
	defer conn.Release(nil)
	defer conn.Abort()                         // if a handler panics
	defer context.AfterFunc(ctx, conn.Abort)() // if it hangs
	err = s.transact(ctx, conn, projection, changes)
	conn.Release(err)
	switch {
	case isDeadlock(err):
		return typed.ErrDeadlock
	case errors.Is(err, connpool.ErrUnconfirmed): // Offsets finds out
		return fmt.Errorf("%w: %w", typed.ErrConflict, err)
	}
	return err
}

func (s *Sink) transact(ctx context.Context, conn *connpool.Conn, projection string, changes []typed.OffsetChange) error {
	tx, accepted, err := s.begin(ctx, conn, projection, changes)
	if err != nil {
		return fmt.Errorf("store the offset: %w", explain(err))
	}
	defer tx.invalidate(ctx)
	if len(accepted) < len(changes) { // a node that has vanished may hold a lock
		s.db.conns.ReportBlocked()
	}
	if slices.ContainsFunc(accepted, func(c typed.OffsetChange) bool { return conn.Supersedes(c.StoreEpoch) }) {
		return typed.ErrConflict // a failover may have lost the records
	}
	for _, c := range accepted {
		if err := c.Apply(tx.bind(c.Context)); err != nil || tx.err != nil {
			return cmp.Or(tx.err, err)
		}
		if conn.PgConn().TxStatus() == 'E' {
			return errors.New("a handler has ignored the error of a statement, which aborted the transaction")
		}
	}
	return s.commit(ctx, conn, tx, projection)
}

const (
	insertOffsetSQL = `INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING`
	// updateOffsetSQL does not wait for an overlapping worker, which would delay the other shards.
	updateOffsetSQL = `UPDATE pando.projection_offsets SET build = $3, commits = $4, data = $5 WHERE projection = $1 AND shard = (
		SELECT shard FROM pando.projection_offsets WHERE projection = $1 AND shard = $2 AND build = $6 AND commits = $7 FOR NO KEY UPDATE SKIP LOCKED)`
)

// begin starts a transaction, and returns the changes whose offsets it has replaced. The offsets come
// first, so that an overlapping worker fails without having run a handler.
func (s *Sink) begin(ctx context.Context, conn *connpool.Conn, projection string, changes []typed.OffsetChange) (tx *QueuingTx, accepted []typed.OffsetChange, err error) {
	ctx, cancel := context.WithTimeout(ctx, sinkBeginTimeout)
	defer cancel()
	var batch pgx.Batch
	batch.BeginTx(sinkTxOptions)
	batch.QueuedQueries = nil // the results have a pgx.Tx now, but QueueBegin has its own BEGIN
	conn.QueueBegin(&batch, connpool.Timeout)
	for _, c := range changes {
		sql, args := insertOffsetSQL, []any{projection, c.Shard, int64(c.To.Build), int64(c.To.Commits), shardstate.Marshal(c.To)}
		if c.From != nil {
			sql, args = updateOffsetSQL, append(args, int64(c.From.Build), int64(c.From.Commits))
		}
		batch.Queue(qualify(sql, s.db.schema), args...).Exec(func(tag pgconn.CommandTag) error {
			if tag.RowsAffected() > 0 {
				accepted = append(accepted, c)
			}
			return nil
		})
	}
	results := conn.SendBatch(ctx, &batch)
	err = results.Close()
	return &QueuingTx{Tx: results.Tx()}, accepted, err
}

// commit sends the queued statements together with COMMIT.
//
// Transactions that update the same rows in different orders deadlock. If all their statements are queued,
// they can take turns instead, because none then holds the lock for that while it waits for the network.
func (s *Sink) commit(ctx context.Context, conn *connpool.Conn, tx *QueuingTx, projection string) error {
	const lockKey = `(1886547818, hashtext($1))` // "proj"
	var batch pgx.Batch
	concurrent := false
	switch last := s.deadlocked.Load(); {
	case tx.interactive || tx.queued.Len() == 0:
	case last != nil && time.Since(*last) < serializeFor:
		batch.Queue(`SELECT pg_advisory_xact_lock`+lockKey, s.db.schema+"."+projection)
	default:
		batch.Queue(`SELECT pg_advisory_xact_lock_shared`+lockKey, s.db.schema+"."+projection)
		concurrent = true
	}
	batch.QueuedQueries = append(batch.QueuedQueries, tx.queued.QueuedQueries...)
	conn.QueueCommit(&batch)
	err := tx.Tx.SendBatch(ctx, &batch).Close()
	if concurrent && isDeadlock(err) {
		s.deadlocked.Store(new(time.Now()))
		return typed.ErrConflict
	}
	return err
}

func isDeadlock(err error) bool { return connpool.HasCode(err, "40P01") }
