package pgstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Import fills a schema in one transaction, so nodes see all of its data or none. It holds the
// migration lock, for which starting nodes wait. It is not safe for concurrent use.
type Import struct {
	// Repeated is true if the schema has data but has never served, as after an earlier import. Then
	// nothing is written, and the data is only compared.
	Repeated bool
	// Rows counts what was passed to Shard and Add.
	Rows RowCounts

	db      *DB
	cluster string
	// discardedBuilds are the builds of projections that the schema had before, and that the source lacks.
	discardedBuilds map[int64]bool
	// These describe the table of a [Sink], which may belong to another user.
	hasOffsets, mayReadOffsets, mayDeleteOffsets bool
}

// RowCounts has the number of rows of the tables that hold an application's data. An import writes no
// erasures or dropped maps.
type RowCounts struct{ Entities, Timers, Outbox, Calls, Keys, Feed, History, Erasures, Maps, Items, DroppedMaps int }

// Part is a portion of the data that a shard loads on demand. Its feed, histories and items are
// consecutive.
type Part struct {
	Kinds         []*durablepb.Kind
	Keys          []*durablepb.Receipt
	Feed, History []*durablepb.FeedEntry
	Maps          []MapItems
}

// MapItems holds items of one map, in key order.
type MapItems struct {
	ID    []byte
	Items []*durablepb.Item
}

func partOf(s *durablepb.Shard) Part {
	return Part{Kinds: s.Kinds, Keys: s.Ledger.GetKeys(), Feed: s.Feed, History: s.History}
}

// BeginImport creates the schema if it is missing. An existing schema must have no running cluster, and no
// data of an application unless that is from the same import. The caller must close the import.
func BeginImport(ctx context.Context, pool *pgxpool.Pool, cfg Config) (*Import, error) {
	db, err := newDB(pool, cfg)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	db.conns.ReportBlocked() // a vanished node may hold the migration lock
	db.outer, err = db.conns.Begin(ctx, connpool.Write, importPause)
	if err != nil {
		return nil, explain(err)
	}
	im := &Import{db: db, cluster: cfg.Cluster, discardedBuilds: map[int64]bool{}}
	register := func(ctx context.Context, tx pgx.Tx) error { return db.register(ctx, tx, cfg) }
	for _, step := range []func(context.Context, pgx.Tx) error{setImportTimeouts, db.checkServer, db.create, db.checkPrivileges, db.complete, im.prepareTarget, im.findOffsets, register, setImportTimeouts} {
		if err := step(ctx, db.outer); err != nil {
			im.Close()
			return nil, fmt.Errorf("open schema %s: %w", db.schema, explain(err))
		}
	}
	return im, nil
}

// RequireProtocol records the protocol version of the source.
func (im *Import) RequireProtocol(ctx context.Context, protocol uint32) error {
	if im.Repeated || versionFor(protocol) <= minVersion {
		return nil
	}
	return im.db.Finalize(ctx, "", protocol)
}

// importPause leaves time to read a large shard between two statements.
const importPause = 5 * time.Minute

// setImportTimeouts overrides the server's timeouts, and those that a migration has set. Servers before
// version 17 have no transaction_timeout.
func setImportTimeouts(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, fmt.Sprint(`SET LOCAL lock_timeout = '10s'; SET LOCAL statement_timeout = 0;
		SELECT set_config(name, '0', true) FROM pg_settings WHERE name = 'transaction_timeout';
		SET LOCAL idle_in_transaction_session_timeout = `, importPause.Milliseconds()))
	return err
}

// Shard stores a snapshot that has only typed entities, and reads it back as a node would. It may reorder
// the snapshot's lists.
func (im *Import) Shard(ctx context.Context, shard int, s *durablepb.Shard) error {
	im.Rows.add(partOf(s))
	im.Rows.Outbox += len(s.Sends)
	im.Rows.Calls += len(s.Ledger.GetSessions())
	for _, c := range s.FeedState.GetCursors() {
		delete(im.discardedBuilds, int64(c.Offset.GetBuild()))
	}
	return copyData(ctx, im, shard, s, im.db.writeSnapshot, im.db.verifySnapshot)
}

// Add is like [Import.Shard] for further data of a shard that has been passed to it.
func (im *Import) Add(ctx context.Context, shard int, p Part) error {
	im.Rows.add(p)
	return copyData(ctx, im, shard, p, im.db.writePart, im.db.verifyPart)
}

func copyData[T any](ctx context.Context, im *Import, shard int, data T, write, verify func(context.Context, int, T) error) error {
	if !im.Repeated {
		if err := write(ctx, shard, data); err != nil {
			return fmt.Errorf("write shard %d: %w", shard, err)
		}
	}
	if err := verify(ctx, shard, data); err != nil {
		return im.explainMismatch(fmt.Errorf("verify shard %d: %w", shard, err))
	}
	return nil
}

// MissingOffsets returns the projections of a shard that have committed to a sink, but whose offsets are
// not in this schema. It returns none if the user may not read the offsets.
func (im *Import) MissingOffsets(ctx context.Context, shard int, feed *durablepb.FeedState) (names []string, err error) {
	for _, c := range feed.GetCursors() {
		if c.Mode != durablepb.Cursor_RUNNING || c.Offset.GetCommits() == 0 || im.hasOffsets && !im.mayReadOffsets {
			continue
		}
		found := false
		if im.hasOffsets {
			tx := im.db.beginRead()
			tx.queue(`SELECT EXISTS (SELECT FROM pando.projection_offsets WHERE projection = $1 AND shard = $2 AND build = $3)`,
				c.Name, shard, int64(c.Offset.Build)).scan(&found)
			if err := tx.run(ctx); err != nil {
				return nil, fmt.Errorf("read the offsets of shard %d: %w", shard, err)
			}
		}
		if !found {
			names = append(names, c.Name)
		}
	}
	return names, nil
}

func (im *Import) findOffsets(ctx context.Context, tx pgx.Tx) error {
	return tx.QueryRow(ctx, `SELECT t IS NOT NULL, has_table_privilege(t, 'SELECT') IS TRUE, has_table_privilege(t, 'DELETE') IS TRUE FROM to_regclass($1) t`,
		qualify("pando.projection_offsets", im.db.schema)).Scan(&im.hasOffsets, &im.mayReadOffsets, &im.mayDeleteOffsets)
}

func (im *Import) explainMismatch(err error) error {
	if im.Repeated && errors.Is(err, errMismatch) {
		return fmt.Errorf("%w (%w)", errNotEmpty, err)
	}
	return err
}

func (c *RowCounts) add(p Part) {
	for _, kind := range p.Kinds {
		for _, e := range kind.Entities {
			c.Maps += len(e.Maps)
			c.Timers += len(e.Timers)
			if len(e.State) > 0 && !entities.IsBookkeeping(kind.Name) {
				c.Entities++
			}
		}
	}
	for _, m := range p.Maps {
		c.Items += len(m.Items)
	}
	c.Keys += len(p.Keys)
	c.Feed += len(p.Feed)
	c.History += len(p.History)
}

// VerifyCounts checks that the tables have no rows beyond those that have been verified.
func (im *Import) VerifyCounts(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Minute)
	defer cancel()
	if _, err := im.db.outer.Exec(ctx, `SET LOCAL enable_seqscan = on`); err != nil {
		return err
	}
	var got RowCounts
	err := im.db.outer.QueryRow(ctx, qualify(`SELECT (SELECT count(*) FROM pando.entities), (SELECT count(*) FROM pando.timers),
		(SELECT count(*) FROM pando.outbox), (SELECT count(*) FROM pando.calls), (SELECT count(*) FROM pando.idempotency_keys),
		(SELECT count(*) FROM pando.feed), (SELECT count(*) FROM pando.history), (SELECT count(*) FROM pando.erasures),
		(SELECT count(*) FROM pando.maps), (SELECT count(*) FROM pando.items), (SELECT count(*) FROM pando.dropped_maps)`, im.db.schema)).
		Scan(&got.Entities, &got.Timers, &got.Outbox, &got.Calls, &got.Keys, &got.Feed, &got.History, &got.Erasures, &got.Maps, &got.Items, &got.DroppedMaps)
	if err == nil && got != im.Rows {
		return im.explainMismatch(fmt.Errorf("%w: it has the rows %+v, want %+v", errMismatch, got, im.Rows))
	}
	return explain(err)
}

// Commit makes the data visible. After an error it may or may not be.
func (im *Import) Commit(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, importTimeout)
	defer cancel()
	return explain(im.db.outer.Commit(ctx))
}

// Close discards everything unless it was committed.
func (im *Import) Close() { im.db.outer.Close(nil) }

// importTimeout bounds one round trip of an import.
const importTimeout = 2 * time.Minute

// runInImport sends the statements as part of the import's transaction.
func (tx *transaction) runInImport(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, importTimeout)
	defer cancel()
	var batch pgx.Batch
	batch.Queue(`SELECT ` + connpool.PlannerSettings)
	tx.queue(`SELECT ` + connpool.EpochSQL).scan(&tx.epoch)
	batch.QueuedQueries = append(batch.QueuedQueries, tx.batch.QueuedQueries...)
	return tx.db.outer.SendBatch(ctx, &batch).Close()
}
