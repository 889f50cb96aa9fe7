package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// NewPool returns a pool for a URL that [ParseURL] accepts.
func NewPool(ctx context.Context, url string) (*pgxpool.Pool, error) {
	cfg, err := ParseURL(url)
	if err != nil {
		return nil, err
	}
	return pgxpool.NewWithConfig(context.WithoutCancel(ctx), cfg)
}

func newDB(pool *pgxpool.Pool, cfg Config) (*DB, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	if err := checkParsed(&pool.Config().ConnConfig.Config); err != nil { // the program may have made the pool
		return nil, err
	}
	if pool.Config().ConnConfig.DefaultQueryExecMode == pgx.QueryExecModeSimpleProtocol {
		return nil, errors.New("the pool uses the simple protocol, which has no parameters; use default_query_exec_mode=exec")
	}
	return &DB{conns: connpool.For(pool), schema: cmp.Or(cfg.Schema, DefaultSchema), extents: newHistoryExtents()}, nil
}

// Open checks the server, creates or migrates the schema under a lock, and checks that it matches cfg.
// If a cluster holds a schema of version 1, it changes nothing and returns an [UnfinalizedError].
func Open(ctx context.Context, pool *pgxpool.Pool, cfg Config) (*DB, error) {
	db, err := newDB(pool, cfg)
	if err != nil {
		return nil, err
	}
	db.conns.ReportBlocked() // a vanished node may hold the migration lock
	register := func(ctx context.Context, tx pgx.Tx) error { return db.register(ctx, tx, cfg) }
	upgradable := func(ctx context.Context, tx pgx.Tx) error { return db.checkUpgradable(ctx, tx, cfg.Abandoned) }
	err = db.conns.Transact(ctx, connpool.Write, func(tx pgx.Tx) error {
		for _, step := range []func(context.Context, pgx.Tx) error{db.checkServer, db.create, db.checkPrivileges, register, upgradable, db.complete, db.readProtocol} {
			if err := step(ctx, tx); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("open schema %s: %w", db.schema, explain(err))
	}
	return db, nil
}

// OpenExisting is like [Open] for a reader of the lease and the join secret. It writes nothing.
func OpenExisting(ctx context.Context, pool *pgxpool.Pool, cfg Config) (*DB, error) {
	const undefinedTable = "42P01"
	db, err := newDB(pool, cfg)
	if err != nil {
		return nil, err
	}
	var name string
	tx := db.beginAs(connpool.Lease)
	tx.queue(`SELECT store_id, name, shards FROM pando.cluster`).scan(&db.ID, &name, &db.Shards)
	err = tx.run(ctx)
	switch {
	case errors.Is(err, pgx.ErrNoRows) || connpool.HasCode(err, undefinedTable):
		return nil, fmt.Errorf("no node has used the schema %s yet", db.schema)
	case err != nil:
		return nil, fmt.Errorf("open schema %s: %w", db.schema, err)
	case name != cfg.Cluster:
		return nil, &NameError{Stored: name, wanted: cfg.Cluster, schema: db.schema}
	}
	return db, nil
}

func (db *DB) checkServer(ctx context.Context, tx pgx.Tx) error {
	const minVersion = 15 // the oldest that pgx supports
	var version int
	var readOnly, encoding string
	err := tx.QueryRow(ctx, `SELECT current_setting('server_version_num')::int / 10000, current_setting('transaction_read_only'),
		current_setting('server_encoding')`).Scan(&version, &readOnly, &encoding)
	switch {
	case err != nil:
		return err
	case version < minVersion:
		return fmt.Errorf("the server is PostgreSQL %d; want %d or later", version, minVersion)
	case readOnly == "on":
		return connpool.ErrReadOnly
	case encoding != "UTF8":
		return fmt.Errorf("the database has the encoding %s; want UTF8", encoding)
	}
	return nil
}
