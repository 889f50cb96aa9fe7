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

func newDB(pool *pgxpool.Pool, cfg Config) (*DB, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	if pool.Config().ConnConfig.DefaultQueryExecMode == pgx.QueryExecModeSimpleProtocol {
		return nil, errors.New("the pool uses the simple protocol, which has no parameters; use default_query_exec_mode=exec")
	}
	return &DB{conns: connpool.For(pool), schema: cmp.Or(cfg.Schema, DefaultSchema)}, nil
}

// Open checks the server, creates or migrates the schema under a lock, and checks that it matches cfg.
func Open(ctx context.Context, pool *pgxpool.Pool, cfg Config) (*DB, error) {
	db, err := newDB(pool, cfg)
	if err != nil {
		return nil, err
	}
	db.conns.ReportBlocked() // a vanished node may hold the migration lock
	register := func(ctx context.Context, tx pgx.Tx) error { return db.register(ctx, tx, cfg) }
	err = db.conns.Transact(ctx, connpool.Write, func(tx pgx.Tx) error {
		for _, step := range []func(context.Context, pgx.Tx) error{db.checkServer, db.migrate, db.checkPrivileges, register} {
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

func (db *DB) checkServer(ctx context.Context, tx pgx.Tx) error {
	const minVersion = 13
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
