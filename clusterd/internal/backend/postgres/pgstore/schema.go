package pgstore

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"regexp"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/slots"
)

// Defaults of [Config].
const (
	DefaultSchema = "pando"
	DefaultShards = 256
)

// version1 is released, and must never change.
//
//go:embed schema.sql
var version1 string

// Config names a schema, and describes it in case it has to be created.
type Config struct {
	Schema  string // empty means DefaultSchema
	Cluster string // the name of the only cluster that may use the schema
	Shards  int    // 0 means the stored number, or DefaultShards
	// Abandoned is the counter of an [UnfinalizedError] whose cluster has stopped renewing its lease, or 0.
	Abandoned int64
}

var (
	schemaName  = regexp.MustCompile(`^[a-z_][a-z0-9_]{0,62}$`)
	clusterName = regexp.MustCompile(`^[\w.-]{0,64}$`)
)

func (c Config) validate() (err error) {
	if c.Schema != "" && !schemaName.MatchString(c.Schema) {
		err = fmt.Errorf("schema name %.80q: want 1 to 63 lower-case letters, digits or '_', and no digit first", c.Schema)
	}
	if !clusterName.MatchString(c.Cluster) {
		err = errors.Join(err, fmt.Errorf("cluster name %.80q: want 1 to 64 letters, digits, '-', '_' or '.'", c.Cluster))
	}
	if c.Shards < 0 || c.Shards > slots.Count || c.Shards&(c.Shards-1) != 0 {
		err = errors.Join(err, fmt.Errorf("%d shards: want a power of two up to %d", c.Shards, slots.Count))
	}
	return err
}

// SQL returns the statements that create or migrate the schema.
func (c Config) SQL() (string, error) {
	if err := c.validate(); err != nil {
		return "", err
	}
	return script(cmp.Or(c.Schema, DefaultSchema)), nil
}

func createSchema(name string) string {
	return "CREATE SCHEMA IF NOT EXISTS " + pgx.Identifier{name}.Sanitize()
}

const takeMigrationLock = `SELECT set_config('idle_in_transaction_session_timeout', '10s', true), pg_advisory_xact_lock(hashtext('pando'), hashtext($1))`

// lockSchema takes the migration lock, and creates the schema if it is missing.
func (db *DB) lockSchema(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, takeMigrationLock, db.schema)
	if err != nil {
		return fmt.Errorf("wait for the migration lock, which pandoctl copy-to-postgres also holds: %w", err)
	}
	var exists bool
	err = tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1)`, db.schema).Scan(&exists)
	if err == nil && !exists {
		_, err = tx.Exec(ctx, createSchema(db.schema))
	}
	return err
}

// create creates version 1 of the schema if that is missing, and refuses a version that is too new.
func (db *DB) create(ctx context.Context, tx pgx.Tx) error {
	if err := db.lockSchema(ctx, tx); err != nil {
		return err
	}
	if err := db.checkKeys(ctx, tx); err != nil {
		return err
	}
	var hasTables bool
	var version int
	err := tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'migrations')`, db.schema).Scan(&hasTables)
	if hasTables {
		err = tx.QueryRow(ctx, qualify(readVersion, db.schema)).Scan(&version)
	}
	if err != nil {
		return err
	}
	if version > 0 {
		return checkVersion(version)
	}
	if _, err := tx.Exec(ctx, qualify(version1+sinkTable, db.schema)); err != nil {
		return fmt.Errorf("create the tables: %w", err)
	}
	return nil
}

var createTable = regexp.MustCompile(`CREATE TABLE (?:IF NOT EXISTS )?(pando\.(\w+))`)

// checkKeys refuses a schema that is only partly restored. pg_restore adds the key of a table after its rows.
func (db *DB) checkKeys(ctx context.Context, tx pgx.Tx) error {
	var tables []string
	for _, match := range createTable.FindAllStringSubmatch(version1+sinkTable+migrationSQL, -1) {
		tables = append(tables, match[2])
	}
	var keyless string
	err := tx.QueryRow(ctx, `SELECT coalesce(string_agg(relname, ', ' ORDER BY relname), '') FROM pg_class c
		WHERE relnamespace = to_regnamespace(quote_ident($1)) AND relname = ANY ($2::text[]) AND relkind = 'r'
			AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisunique)`, db.schema, tables).Scan(&keyless)
	if keyless != "" {
		return fmt.Errorf("these tables have no primary key, so a restore is probably unfinished and rows may be missing: %s; "+
			"wait for it, or repeat it in an empty database with pg_restore --single-transaction", keyless)
	}
	return err
}

// tables returns the qualified names of the tables of version 1 that nodes write, except that of a [Sink].
func (db *DB) tables() (tables []string) {
	for _, match := range createTable.FindAllStringSubmatch(version1, -1) {
		if match[1] != "pando.migrations" {
			tables = append(tables, qualify(match[1], db.schema))
		}
	}
	return tables
}

// checkPrivileges finds at the start what would otherwise fail the first timer or send.
func (db *DB) checkPrivileges(ctx context.Context, tx pgx.Tx) error {
	var missing string
	err := tx.QueryRow(ctx, `SELECT coalesce(string_agg(p || ' on ' || t, ', '), '')
		FROM unnest($1::text[]) t, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p WHERE NOT has_table_privilege(t, p)`, db.tables()).Scan(&missing)
	if missing != "" {
		return fmt.Errorf("%s: %s", privilegeAdvice, missing)
	}
	return err
}

// register gives an unused schema to the cluster, and refuses that of another.
func (db *DB) register(ctx context.Context, tx pgx.Tx, cfg Config) error {
	var name string
	err := tx.QueryRow(ctx, qualify(`WITH created AS (
			INSERT INTO pando.cluster (store_id, name, shards) SELECT $1::bigint, $2::text, $3::int WHERE NOT EXISTS (SELECT FROM pando.cluster) RETURNING *),
		shards AS (INSERT INTO pando.shards (shard) SELECT generate_series(0, shards - 1) FROM created)
		SELECT store_id, name, shards FROM created UNION ALL SELECT store_id, name, shards FROM pando.cluster`, db.schema),
		NewToken(), cfg.Cluster, cmp.Or(cfg.Shards, DefaultShards)).Scan(&db.ID, &name, &db.Shards)
	switch {
	case err != nil:
		return err
	case name != cfg.Cluster:
		return &NameError{Stored: name, wanted: cfg.Cluster, schema: db.schema}
	case cfg.Shards != 0 && cfg.Shards != db.Shards:
		return fmt.Errorf("the schema has %d shards, not %d; their number cannot change", db.Shards, cfg.Shards)
	}
	return nil
}
