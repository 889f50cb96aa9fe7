package pgstore

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// The table migrations records the finalized protocol version, so that it outlasts all nodes. A release refuses a
// schema version that it does not know.
//
// New tables and columns arrive in two steps. [DB.Migrate] adds them, and nodes that use the previous version ignore
// them. [DB.Finalize] then records the version. This release cannot serve from version 1, so [Open] takes both steps
// for such a schema.
const (
	minVersion     = 2 // has all tables, and stands for protocol version 4
	latestVersion  = 3 // stands for protocol version 5
	protocolOffset = 2 // from a schema version to its protocol version
)

// versionFor returns the schema version that stands for a protocol version.
func versionFor(protocol uint32) int { return min(int(protocol)-protocolOffset, latestVersion) }

const (
	readVersion   = `SELECT greatest(max(version), 0) FROM pando.migrations`
	recordVersion = `INSERT INTO pando.migrations (version) SELECT $1::int FROM pando.cluster WHERE holder IN ($2, '') FOR SHARE ON CONFLICT DO NOTHING`
)

// ErrNotMigrated means that the schema lacks objects or grants that the database user may not add.
var ErrNotMigrated = errors.New("the database user may not migrate the schema")

// ErrNotRecorded is the [ErrNotMigrated] of a schema that can serve, but lacks its cluster's protocol version.
var ErrNotRecorded = fmt.Errorf("%w to record the finalized protocol version", ErrNotMigrated)

func checkVersion(version int) error {
	if version > latestVersion {
		return fmt.Errorf("the schema has version %d, and this release supports versions up to %d; use a newer release", version, latestVersion)
	}
	return nil
}

// progress is how far the migration has come, from the point of view of the database user.
type progress struct {
	missing  []int32  // indexes into migration
	denied   []string // privileges that the user lacks
	mayAlter bool
}

const readProgress = `WITH steps AS (
		SELECT s.*, c.oid FROM unnest($2::text[], $3::text[], $4::boolean[]) WITH ORDINALITY s (relation, col, is_table, n)
		LEFT JOIN pg_class c ON c.relname = s.relation::name AND c.relnamespace = to_regnamespace(quote_ident($1)))
	SELECT ARRAY(SELECT n::int - 1 FROM steps s WHERE oid IS NULL
			OR col <> '' AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = s.oid AND attname = col::name) ORDER BY n),
		ARRAY(SELECT p || ' on ' || relation FROM steps, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p WHERE is_table AND NOT has_table_privilege(oid, p)
			UNION ALL SELECT 'INSERT on migrations' WHERE NOT has_table_privilege('pando.migrations', 'INSERT') AND (` + readVersion + `) < $5),
		has_schema_privilege(relnamespace, 'CREATE') AND pg_has_role(relowner, 'USAGE')
	FROM pg_class WHERE oid = to_regclass('pando.cluster')`

// progressArgs returns the arguments of readProgress.
func (db *DB) progressArgs() []any {
	var relations, columns []string
	var isTable []bool
	for _, s := range migration {
		relations, columns, isTable = append(relations, s.relation), append(columns, s.column), append(isTable, s.isTable)
	}
	return []any{db.schema, relations, columns, isTable, minVersion}
}

// check returns ErrNotMigrated unless the user can complete the migration and use the result.
func (p progress) check(schema string) error {
	lacks := p.denied
	if len(p.missing) > 0 && !p.mayAlter {
		lacks = []string{"the tables and columns of this release"}
	}
	if len(lacks) == 0 {
		return nil
	}
	return fmt.Errorf(`%w, and lacks %s; as the owner of the tables, run the SQL that "pandoctl postgres-sql -schema %s" prints`,
		ErrNotMigrated, strings.Join(lacks, ", "), schema)
}

// Migrate adds the missing tables and columns while other nodes serve. Each step is a transaction that
// locks one table, and fails unless it gets the lock quickly. The next call continues with that step.
func (db *DB) Migrate(ctx context.Context) error {
	var p progress
	tx := db.begin()
	tx.queue(readProgress, db.progressArgs()...).scan(&p.missing, &p.denied, &p.mayAlter)
	if err := tx.run(ctx); err != nil {
		return err
	}
	if err := p.check(db.schema); err != nil {
		return err
	}
	for _, i := range p.missing {
		tx := db.begin()
		tx.queue(takeMigrationLock, db.schema)
		tx.queue(`SELECT set_config('lock_timeout', $1, true)`, stepLockTimeout)
		for _, sql := range migration[i].statements() {
			tx.queue(sql)
		}
		if err := tx.run(ctx); err != nil {
			return fmt.Errorf("migrate %s.%s: %w", db.schema, migration[i].relation, err)
		}
	}
	return nil
}

// Finalized returns the protocol version that the schema records, or 0. That can decrease if the database loses
// commits. It returns an error if a newer release has recorded its version.
func (db *DB) Finalized(ctx context.Context) (protocol uint32, _ error) {
	var version int
	tx := db.begin()
	tx.queue(readVersion).scan(&version)
	if err := tx.run(ctx); err != nil || version < minVersion {
		return 0, err
	}
	return uint32(version + protocolOffset), checkVersion(version)
}

// Finalize migrates the schema and records a protocol version, unless a cluster with another identity holds the
// schema. A cluster that only waits for it must not lock out the one that serves.
func (db *DB) Finalize(ctx context.Context, identity string, protocol uint32) error {
	const insufficientPrivilege = "42501"
	if err := db.Migrate(ctx); err != nil {
		return err
	}
	tx := db.begin()
	tx.queue(recordVersion, versionFor(protocol), identity)
	err := tx.run(ctx)
	if connpool.HasCode(err, insufficientPrivilege) {
		return fmt.Errorf(`%w; as the owner of the tables, run the SQL that "pandoctl postgres-sql -schema %s" prints`, ErrNotRecorded, db.schema)
	}
	return err
}

// readProtocol sets db.Protocol. A schema is unused if no cluster has leased it, and no import has filled it with shards
// that have served.
func (db *DB) readProtocol(ctx context.Context, tx pgx.Tx) error {
	var version int
	var used bool
	err := tx.QueryRow(ctx, qualify(`SELECT (`+readVersion+`), counter > 0 FROM pando.cluster`, db.schema)).Scan(&version, &used)
	if used = used || version > minVersion; err == nil && !used {
		err = tx.QueryRow(ctx, qualify(`SELECT EXISTS (SELECT FROM pando.shards WHERE run > 0)`, db.schema)).Scan(&used)
	}
	if used {
		db.Protocol = uint32(version + protocolOffset)
	}
	return err
}
