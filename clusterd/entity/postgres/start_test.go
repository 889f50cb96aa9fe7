package postgres_test

import (
	"errors"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestSystemStartNamesTheCause(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), connect(t, postgrestest.Start(t).URL()) // roles belong to the whole server
	as := func(password, options string) entity.Backend {
		u, err := url.Parse(db.url + options)
		c.must(err)
		u.User = url.UserPassword("app", password)
		return small.New(connect(t, u.String()).Pool)
	}
	refused := func(b entity.Backend, want string) { t.Helper(); c.must(lacks(errOf(c.launch(b)), want)) }
	refused(postgres.New(nil), "the pool is nil")
	refused(postgres.Config{Writers: -1}.New(db.Pool), "Writers")
	refused(postgres.Config{Shards: 3}.New(db.Pool), "power of two")
	refused(postgres.Config{Schema: `a"; --`}.New(db.Pool), "schema name")

	db.exec(`CREATE ROLE app LOGIN PASSWORD 'right'`)
	refused(as("wrong", ""), "wrong user name or password")
	refused(as("right", ""), "lacks a privilege")
	refused(as("right", ""), "pandoctl postgres-sql")
	refused(as("right", "&default_transaction_read_only=on"), "read-only")
	refused(as("right", "&default_query_exec_mode=simple_protocol"), "simple protocol")

	sql, err := small.SQL()
	c.must(err)
	db.exec(sql + `GRANT USAGE ON SCHEMA pando TO app; GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA pando TO app`)
	refused(as("right", ""), "DELETE on pando.timers")
	db.exec(`GRANT DELETE ON ALL TABLES IN SCHEMA pando TO app`)
	c.start(as("right", "&pool_max_conns=1&default_transaction_isolation=serializable&synchronous_commit=off"))
	c.add("ada", 7, 7)
	c.must(db.differs(`SELECT state->'Balance' FROM pando.entities WHERE kind = 'account' AND id = 'ada'`, "7"))

	refused(postgres.Config{Shards: 8}.New(db.Pool), "has 4 shards, not 8")
	c.name = "other"
	refused(small.New(db.Pool), `belongs to the cluster "test"`)
	db.exec(`INSERT INTO pando.migrations VALUES (99)`)
	refused(small.New(db.Pool), "has version 99")
}

func TestSystemNodeWithOtherStoreCannotJoin(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(small.New(db.Pool))
	for want, other := range map[string]entity.Backend{
		otherDatabase:              postgres.Config{Shards: shards, Schema: "other"}.New(db.Pool),
		"in the PostgreSQL schema": embedded.New(durable.Config{Shards: shards}),
	} {
		n, err := c.launch(other)
		c.must(err)
		c.eventually(func() error { return lacks(n.Healthy(), want) })
		n.kill()
	}
}

func TestSystemStartingNodeNamesMissingTypes(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	first := c.start(small.New(db.Pool))
	c.do("ada", func(t *turn) { t.State.Balance++; note.After(t, "later", time.Hour, "") })
	c.leave(first)
	c.handlers = couponProgram()
	n, err := c.launch(postgres.New(db.Pool))
	c.must(err)
	c.eventually(func() error { return lacks(n.Healthy(), "account method note, account version 1") })
}

func TestSystemLastNodeReleasesSchema(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	first, second := c.start(small.New(db.Pool)), c.start(small.New(db.Pool))
	c.leave(first)
	c.must(db.differs(`SELECT holder = '' FROM pando.cluster`, "false"))
	c.leave(second)
	c.must(db.differs(`SELECT holder = '' FROM pando.cluster`, "true"))
}

func TestSystemNodesThatLeaveTogetherReleaseSchema(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	for range 3 {
		c.start(small.New(db.Pool))
	}
	c.concurrently(3, func(i int) error { return c.nodes[i].Close() })
	c.must(db.differs(`SELECT holder = '' FROM pando.cluster`, "true"))
}

func TestSystemDamagedStateFailsOnlyItsEntity(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(small.New(db.Pool))
	db.exec(`INSERT INTO pando.entities (kind, id, shard, version, json_text) VALUES ('account', $1, 0, 1, '[]'), ('account', $2, 0, 1, NULL)`, idIn(0, "a"), idIn(0, "b"))
	for _, id := range []string{idIn(0, "a"), idIn(0, "b")} {
		c.wantError(errOf(add.Call(c.Context(), c, id, 1)), entity.ErrPermanent)
	}
	c.add(idIn(0, "c"), 1, 1)
	c.must(errors.Join(accounts.Delete(c.Context(), c, idIn(0, "a")), db.differs(`SELECT count(*) FROM pando.entities`, "2")))
}

func TestSystemInterruptedRestoreIsRefused(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, server, restored := newCluster(t), pgtest.Start(t), newDatabase(t)
	first := c.start(small.New(connect(t, server.URL()).Pool))
	c.add("ada", 7, 7)
	c.leave(first)
	for _, section := range []string{"pre-data", "data"} {
		server.Dump(t, restored.url, "--section="+section)
		c.must(lacks(errOf(c.launch(small.New(restored.Pool))), "pg_restore"))
	}
	server.Dump(t, restored.url, "--section=post-data")
	c.start(small.New(restored.Pool))
	c.add("ada", 1, 8)
}

// A parallel restore adds the keys of some tables while it still fills others.
func TestEveryTableNeedsItsKey(t *testing.T) {
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	sql, err := small.SQL()
	c.must(err)
	db.exec(sql + `CREATE TABLE pando.reports (line text); CREATE TABLE public.entities (line text)`) // of the application
	c.leave(c.start(small.New(db.Pool)))
	for _, table := range []string{"timers", "projection_offsets", "items"} {
		db.exec(`ALTER TABLE pando.` + table + ` DROP CONSTRAINT ` + table + `_pkey`)
		c.must(lacks(errOf(c.launch(small.New(db.Pool))), table))
	}
}

func TestStartWarnsOfIgnoredSecret(t *testing.T) {
	const secret = "a-secret-of-at-least-thirty-two-bytes"
	url := postgrestest.Database(t)
	for name, tt := range map[string]struct {
		variable string
		secrets  []string
		warns    bool
	}{
		"unset":     {variable: "PANDO_OTHER"},
		"secret":    {variable: "PANDO_SECRET", warns: true},
		"file":      {variable: "PANDO_SECRET_FILE", warns: true},
		"passed on": {variable: "PANDO_SECRET", secrets: []string{secret}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("PANDO_SECRET", "")
			t.Setenv("PANDO_SECRET_FILE", "")
			t.Setenv(tt.variable, secret)
			p := newPods(t, url)
			file, err := os.Create(filepath.Join(t.TempDir(), "log"))
			p.must(err)
			defer file.Close()
			p.cfg.Cluster.Logger, p.cfg.Cluster.JoinSecrets, p.cfg.Cluster.Plaintext = slog.New(slog.NewTextHandler(file, nil)), tt.secrets, true
			p.destroy(p.create(1)...)
			log, err := os.ReadFile(file.Name())
			p.must(errors.Join(err,
				differs("the log names the variable", strings.Contains(string(log), "variable="+tt.variable), tt.warns),
				differs("the log has the secret", strings.Contains(string(log), secret), false)))
		})
	}
}
