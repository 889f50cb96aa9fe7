package pgstore

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// usedVersion1 is a schema as the previous release leaves it, held by the cluster "a".
var usedVersion1 = `CREATE SCHEMA pando;` + version1 + `INSERT INTO pando.cluster (store_id, name, shards, holder) VALUES (1, '', 1, 'a');`

func poolAfter(t *testing.T, url, statements string) *pgxpool.Pool {
	pool := must(pgxpool.New(t.Context(), url))
	t.Cleanup(pool.Close)
	must(pool.Exec(t.Context(), statements))
	return pool
}

// openAt opens the schema as a new node would, and checks its protocol version.
func openAt(t *testing.T, pool *pgxpool.Pool, cfg Config, want uint32) *DB {
	t.Helper()
	db := must(Open(t.Context(), pool, cfg))
	if got := db.Protocol(); got != want {
		t.Fatalf("got protocol %d, want %d", got, want)
	}
	return db
}

func wantErr(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func TestMigrationScansNoExistingTable(t *testing.T) {
	comment, indexed := regexp.MustCompile(`--.*`), regexp.MustCompile(`INDEX .* ON pando\.(\w+)`)
	plainColumn := regexp.MustCompile(`EXISTS \w+ [\w\[\]]+( COLLATE "C")?( NOT NULL DEFAULT [-\w'{}]+)?$`)
	for _, s := range migration {
		sql := comment.ReplaceAllString(s.sql, "")
		on := indexed.FindStringSubmatch(sql)
		switch {
		case strings.Contains(sql, ";"):
			t.Errorf("a semicolon does not end its line: %s", sql)
		case s.column != "" && !plainColumn.MatchString(sql):
			t.Errorf("want one column that is nullable or has a constant default: %s", sql)
		case on != nil && strings.Contains(version1, "TABLE pando."+on[1]+" "):
			t.Errorf("building this index blocks writes: %s", sql)
		}
	}
}

func TestSystemProtocolOfUnusedSchema(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	pool := poolAfter(t, postgrestest.Database(t), must(Config{Schema: "user"}.SQL()))
	openAt(t, pool, Config{}, 4)
	openAt(t, pool, Config{Schema: "user"}, 4)
	openAt(t, pool, Config{Schema: "imported", Protocol: 3}, 3)
	openAt(t, pool, Config{Schema: "imported"}, 3)
}

func TestSystemOnlyHolderFinalizesSchema(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	pool := poolAfter(t, postgrestest.Database(t), usedVersion1)
	db := openAt(t, pool, Config{}, 3)
	wantErr(t, db.Finalize(t.Context(), "b"), nil)
	other := openAt(t, pool, Config{}, 3)
	wantErr(t, db.Finalize(t.Context(), "a"), nil)
	openAt(t, pool, Config{}, 4)
	if got := must(other.ReadProtocol(t.Context())); got != 4 || other.Protocol() != 4 {
		t.Errorf("another node reads protocol %d and uses %d, want 4", got, other.Protocol())
	}
}

// The test replaces the migration, so it must not be parallel.
func TestSystemMigrationYieldsToLongTransaction(t *testing.T) {
	longtest.OrRace(t)
	defer func(steps []step) { migration = steps }(migration)
	migration = slices.Concat(migration, parseMigration("ALTER TABLE pando.entities ADD COLUMN IF NOT EXISTS extra bigint;"))
	pool := poolAfter(t, postgrestest.Database(t), usedVersion1)
	dump := must(pool.Begin(t.Context()))
	defer dump.Rollback(t.Context())
	must(dump.Exec(t.Context(), `SELECT FROM pando.entities`))
	db := openAt(t, pool, Config{}, 3)
	if err := db.Finalize(t.Context(), "a"); !strings.Contains(fmt.Sprint(err), "lock timeout") || db.Protocol() != 3 {
		t.Fatalf("got %v and protocol %d, want a lock timeout and 3", err, db.Protocol())
	}
	wantErr(t, dump.Rollback(t.Context()), nil)
	wantErr(t, db.Migrate(t.Context()), nil)
	must(pool.Exec(t.Context(), `SELECT extra FROM pando.entities`))
}

func TestSystemScriptMigratesForRestrictedRole(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	u := must(url.Parse(postgrestest.Start(t).URL())) // roles belong to the whole server
	owner := poolAfter(t, u.String(), usedVersion1+`CREATE ROLE "my app" LOGIN PASSWORD 'p'; GRANT USAGE ON SCHEMA pando TO "my app";
		GRANT ALL ON ALL TABLES IN SCHEMA pando TO "my app"; REVOKE INSERT ON pando.migrations FROM "my app"`)
	u.User = url.UserPassword("my app", "p")
	app := poolAfter(t, u.String(), "SELECT")
	db := openAt(t, app, Config{}, 3)
	wantErr(t, db.Finalize(t.Context(), "a"), ErrNotMigrated)
	for range 2 {
		must(owner.Exec(t.Context(), must(Config{}.SQL())))
		openAt(t, app, Config{}, 3)
	}
	wantErr(t, db.Finalize(t.Context(), "a"), nil)
	openAt(t, app, Config{}, 4)

	must(owner.Exec(t.Context(), `CREATE ROLE reports; GRANT SELECT ON pando.cluster TO reports, PUBLIC;
		INSERT INTO pando.join_secret (secret) VALUES (repeat('x', 32));`+must(Config{}.SQL())))
	var readable bool
	if err := owner.QueryRow(t.Context(), `SELECT has_table_privilege('reports', 'pando.join_secret', 'SELECT')`).Scan(&readable); err != nil || readable {
		t.Errorf("a read-only role was granted an existing secret: %v, %v", readable, err)
	}

	must(owner.Exec(t.Context(), `REVOKE DELETE ON pando.join_secret FROM "my app"`))
	_, err := Open(t.Context(), app, Config{})
	wantErr(t, err, ErrNotMigrated)
}
