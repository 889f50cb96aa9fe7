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
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// usedVersion1 is a schema of release cdf0e026, whose cluster has stopped.
var usedVersion1 = `CREATE SCHEMA pando;` + version1 + `INSERT INTO pando.cluster (store_id, name, shards, counter) VALUES (1, '', 1, 7);`

func poolAfter(t *testing.T, url, statements string) *pgxpool.Pool {
	pool := must(pgxpool.New(t.Context(), url))
	t.Cleanup(pool.Close)
	must(pool.Exec(t.Context(), statements))
	return pool
}

// wantVersion checks the recorded version of a schema, and that it has no table of a later one.
func wantVersion(t *testing.T, pool *pgxpool.Pool, schema string, want int) {
	t.Helper()
	var got int
	var migrated bool
	wantErr(t, pool.QueryRow(t.Context(), qualify(`SELECT (`+readVersion+`), to_regclass('pando.maps') IS NOT NULL`, schema)).Scan(&got, &migrated), nil)
	if got != want || migrated != (want > 1) {
		t.Fatalf("got version %d (migrated: %v), want %d", got, migrated, want)
	}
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

func TestSystemUnusedSchemaHasAllTables(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	pool := poolAfter(t, postgrestest.Database(t), must(Config{Schema: "user"}.SQL()))
	for _, schema := range []string{DefaultSchema, "user"} {
		if got := must(Open(t.Context(), pool, Config{Schema: schema})).Protocol; got != 0 {
			t.Errorf("schema %s requires protocol version %d, want none", schema, got)
		}
		wantVersion(t, pool, schema, 2)
	}
}

func TestSystemOpenMigratesOnlySchemaThatNoClusterHolds(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for name, c := range map[string]struct {
		lease     string
		abandoned int64
		want      int
	}{
		"released":           {`holder = ''`, 0, 2},
		"held":               {`holder = 'a', tenure = 1`, 0, 1},
		"held without hosts": {`tenure = 1`, 0, 1},
		"renewed":            {`holder = 'a', tenure = 1`, 6, 1},
		"abandoned":          {`holder = 'a', tenure = 1`, 7, 2},
	} {
		t.Run(name, func(t *testing.T) {
			pool := poolAfter(t, postgrestest.Database(t), usedVersion1+`UPDATE pando.cluster SET `+c.lease)
			_, err := Open(t.Context(), pool, Config{Abandoned: c.abandoned})
			if held, ok := errors.AsType[*UnfinalizedError](err); c.want == 2 {
				wantErr(t, err, nil)
			} else if !ok || held.Counter != 7 {
				t.Errorf("got %#v, want an UnfinalizedError with the counter 7", err)
			}
			wantVersion(t, pool, DefaultSchema, c.want)
		})
	}
}

func TestSystemImportMigratesVersion1(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	pool := poolAfter(t, postgrestest.Database(t), usedVersion1+`UPDATE pando.cluster SET holder = 'a', tenure = 1`)
	if _, err := BeginImport(t.Context(), pool, Config{}); !strings.Contains(fmt.Sprint(err), "in use by the cluster") {
		t.Fatalf("got %v, want a refusal", err)
	}
	wantVersion(t, pool, DefaultSchema, 1)
	must(pool.Exec(t.Context(), `UPDATE pando.cluster SET holder = '', tenure = 0`))
	im := must(BeginImport(t.Context(), pool, Config{}))
	defer im.Close()
	wantErr(t, im.Commit(t.Context()), nil)
	wantVersion(t, pool, DefaultSchema, 2)
}

func TestSystemImportKeepsProtocolVersion(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for _, protocol := range []uint32{4, 5} {
		pool := newPool(t)
		im := must(BeginImport(t.Context(), pool, Config{Shards: 1}))
		defer im.Close()
		wantErr(t, im.Shard(t.Context(), 0, &durablepb.Shard{Run: 1}), nil)
		wantErr(t, im.RequireProtocol(t.Context(), protocol), nil)
		wantErr(t, im.Commit(t.Context()), nil)
		if got := must(Open(t.Context(), pool, Config{})).Protocol; got != protocol {
			t.Errorf("got protocol version %d, want %d", got, protocol)
		}
	}
}

func TestSystemOnlyHolderFinalizesSchema(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	pool := poolAfter(t, postgrestest.Database(t), usedVersion1)
	db := must(Open(t.Context(), pool, Config{}))
	must(pool.Exec(t.Context(), `UPDATE pando.cluster SET holder = 'a'; DELETE FROM pando.migrations WHERE version > 1`))
	for _, identity := range []string{"b", "a"} {
		wantErr(t, db.Finalize(t.Context(), identity, 5), nil)
		if got, want := must(db.Finalized(t.Context())) == 5, identity == "a"; got != want {
			t.Errorf("cluster %s: got finalized %v, want %v", identity, got, want)
		}
	}
}

func TestSystemRunningNodeNoticesNewerSchema(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	pool := poolAfter(t, postgrestest.Database(t), usedVersion1)
	db := must(Open(t.Context(), pool, Config{}))
	must(pool.Exec(t.Context(), `INSERT INTO pando.migrations (version) VALUES (4)`))
	if _, err := db.Finalized(t.Context()); !strings.Contains(fmt.Sprint(err), "use a newer release") {
		t.Errorf("got %v, want a refusal", err)
	}
}

// The test replaces the migration, so it must not be parallel.
func TestSystemMigrationYieldsToLongTransaction(t *testing.T) {
	longtest.OrRace(t)
	pool := poolAfter(t, postgrestest.Database(t), usedVersion1)
	db := must(Open(t.Context(), pool, Config{}))
	defer func(steps []step) { migration = steps }(migration)
	migration = slices.Concat(migration, parseMigration("ALTER TABLE pando.entities ADD COLUMN IF NOT EXISTS extra bigint;"))
	dump := must(pool.Begin(t.Context()))
	defer dump.Rollback(t.Context())
	must(dump.Exec(t.Context(), `SELECT FROM pando.entities`))
	if err := db.Migrate(t.Context()); !strings.Contains(fmt.Sprint(err), "lock timeout") {
		t.Fatalf("got %v, want a lock timeout", err)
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
	if _, err := Open(t.Context(), app, Config{}); !errors.Is(err, ErrNotMigrated) || !strings.Contains(err.Error(), "pandoctl postgres-sql") {
		t.Fatalf("got %v, want ErrNotMigrated with its remedy", err)
	}
	wantVersion(t, owner, DefaultSchema, 1)
	for range 2 {
		must(owner.Exec(t.Context(), must(Config{}.SQL())))
		must(Open(t.Context(), app, Config{}))
		wantVersion(t, owner, DefaultSchema, 2)
	}

	must(owner.Exec(t.Context(), `REVOKE INSERT ON pando.migrations FROM "my app"`))
	wantErr(t, must(Open(t.Context(), app, Config{})).Finalize(t.Context(), "a", 5), ErrNotRecorded)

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
