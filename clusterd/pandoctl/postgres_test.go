package main

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgimport"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

const wrongPassword = "hunter2"

// pandoctl checks a command's exit code and output, which must have no password.
func (s *movingShop) pandoctl(args []string, code int, wants ...string) {
	s.Helper()
	var out strings.Builder
	env := map[string]string{"PANDO_POSTGRES": s.url, "PANDO_ADMIN": s.admin, "PANDO_TOKEN": token}
	p := &program{out: &out, errs: &out, env: func(name string) string { return env[name] }, transport: &http.Transport{DisableKeepAlives: true}}
	got := p.run(s.Context(), args)
	for _, want := range wants {
		if got != code || !strings.Contains(out.String(), want) || strings.Contains(out.String(), wrongPassword) {
			s.Fatalf("%q: got %d and\n%s\nwant %d and %q", args, got, &out, code, want)
		}
	}
}

func copyArgs(sources []string, more ...string) []string {
	return append(append([]string{"copy-to-postgres", "-cluster", "shop"}, sources...), more...)
}

// checksums returns the size and checksum of every file of the nodes.
func (s *movingShop) checksums() map[string]string {
	sums := map[string]string{}
	for _, dir := range s.dirs {
		s.must(filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			data, err := os.ReadFile(path)
			sums[path] = fmt.Sprint(len(data), crc32.ChecksumIEEE(data))
			return err
		}))
	}
	return sums
}

// newMovingShop starts a database, and a cluster that has data on the embedded backend.
func newMovingShop(t *testing.T) *movingShop {
	s := &movingShop{T: t, url: postgrestest.Start(t).URL()}
	var err error
	s.pool, err = pgxpool.New(t.Context(), s.url)
	s.must(err)
	t.Cleanup(s.pool.Close)
	s.exec(`CREATE TABLE takings (cents int)`)
	s.startEmbedded()
	s.trade()
	return s
}

func TestSystemCopyToPostgresAndResume(t *testing.T) {
	s := newMovingShop(t)
	s.stop()
	s.pandoctl(copyArgs(s.dirs), 0, "is complete", "6 states, 1 timers, 1 tasks")
	s.awaitSQL(`EXISTS (SELECT FROM pando.migrations WHERE version = 3)`) // the source has protocol version 5
	s.resume()
}

func TestSystemCopyToPostgres(t *testing.T) {
	longtest.Only(t)
	s := newMovingShop(t)
	saved := filepath.Join(t.TempDir(), "backup")
	s.pandoctl([]string{"backup-cluster", saved}, 0, saved)
	s.pandoctl(copyArgs(s.dirs), 1, "is in use; stop all nodes")
	s.pandoctl(copyArgs(s.dirs[2:]), 1, "is in use; stop all nodes")
	s.stop()
	before := s.checksums()

	s.pandoctl(copyArgs(s.dirs[:1], s.dirs[0]), 1, "too few replicas of 4 shards")
	s.pandoctl(copyArgs(s.dirs[:1], "-accept-loss", "-dry-run"), 0, "4 shards may lack", "would do")
	s.pandoctl(copyArgs(s.dirs, saved), 2, "cannot be combined")
	s.pandoctl(copyArgs(s.dirs, "-postgres", strings.Replace(s.url, "@", wrongPassword+"@", 1)), 1, "wrong user name or password")
	s.interruptCopy()
	s.cutCopy((*pgtest.Commit).Disconnect)
	s.awaitSQL(`to_regclass('pando.entities') IS NULL`)
	s.cutCopy((*pgtest.Commit).Deliver)
	s.pandoctl(copyArgs(s.dirs), 0, "was already complete", "6 states, 1 timers, 1 tasks", "1 parked", "1 idempotency keys",
		"403 events", "offsets: takings", "left behind: kind turnstile of package durable, with 1 entities")
	s.copyBackup(saved)
	s.copyAfterMistakes()
	if after := s.checksums(); !maps.Equal(after, before) {
		t.Errorf("the sources have changed from %v to %v", before, after)
	}

	s.resume()
	s.pandoctl(copyArgs(s.dirs), 1, `in use by the cluster "shop"`)
	s.stop()
	s.pandoctl(copyArgs(s.dirs), 1, "not empty")
}

func TestSystemCopyToPostgresAfterEarlyStart(t *testing.T) {
	longtest.Only(t)
	s := newMovingShop(t)
	s.stop()
	// The new program has more shards, and stores a job and the offsets of a new projection by itself.
	audit := entity.NewProjection("audit")
	added := []entity.Handler{
		entity.Job("inventory", "0 0 1 1 *", "UTC", func(*entity.Attempt, time.Time) error { return nil }),
		entity.ProjectInto(postgres.Sink(s.pool), audit, entity.OnEvent(tillSold, func(postgres.Tx, entity.Record[int]) error { return nil })),
	}
	early := s.start(postgres.Config{Shards: 8}.New(s.pool), true, added...)
	s.awaitSQL(`count(*) = 1 FROM pando.timers`)
	s.awaitSQL(`count(*) = 8 FROM pando.projection_offsets WHERE projection = 'audit'`)
	s.awaitSQL(`count(*) = 8 FROM pando.feeds`)
	s.pandoctl(copyArgs(s.dirs), 1, `in use by the cluster "shop"`)
	s.must(early.Close())
	s.nodes = nil

	s.pandoctl(copyArgs(s.dirs, "-dry-run"), 0, "would do")
	s.awaitSQL(`shards = 8 FROM pando.cluster`)
	s.pandoctl(copyArgs(s.dirs), 0, "is complete", "6 states, 1 timers, 1 tasks")
	s.pandoctl(copyArgs(s.dirs), 0, "was already complete")
	s.resume(added...)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	s.must(audit.WaitAll(ctx, s.nodes[0]))
}

// copyAfterMistakes follows the manual to correct a cluster's name, and to empty a schema.
func (s *movingShop) copyAfterMistakes() {
	s.pandoctl(copyArgs(s.dirs, "-schema", "typo", "-cluster", "shpo"), 0, "is complete", "lacks the sink offsets of projection takings")
	s.pandoctl(copyArgs(s.dirs, "-schema", "typo"), 1, "update the column name in typo.cluster")
	s.exec(`UPDATE typo.cluster SET name = 'shop'`)
	s.pandoctl(copyArgs(s.dirs, "-schema", "typo"), 0, "was already complete")

	page, err := os.ReadFile("../../docs/entities/postgres.md")
	s.must(err)
	s.exec(string(regexp.MustCompile(`TRUNCATE [^;]+`).Find(page)))
	report, err := pgimport.Copy(s.Context(), pgimport.Config{Sources: s.dirs, URL: s.url, Cluster: "shop"})
	if err != nil || report.AlreadyCopied || len(report.MissingOffsets) > 0 {
		s.Fatalf("got %+v, %v; want a new copy that lacks no offsets", report, err)
	}
}

// interruptCopy cancels a copy halfway, after checking that no node can open its schema.
func (s *movingShop) interruptCopy() {
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	_, err := pgimport.Copy(ctx, pgimport.Config{Sources: s.dirs, URL: s.url, Cluster: "shop", Progress: func(done, all int) {
		if done != all/2 {
			return
		}
		defer cancel()
		brief, stop := context.WithTimeout(ctx, 200*time.Millisecond)
		defer stop()
		if _, err := pgstore.Open(brief, s.pool, pgstore.Config{Cluster: "shop"}); err == nil {
			s.Error("a node has opened a half-copied schema")
		}
	}})
	if !errors.Is(err, context.Canceled) {
		s.Fatalf("got %v, want a cancellation", err)
	}
}

func (s *movingShop) cutCopy(fault func(*pgtest.Commit)) {
	proxy := pgtest.NewProxy(s, s.url)
	proxy.CutCommit("put_entity", fault)
	s.pandoctl(copyArgs(s.dirs, "-postgres", proxy.URL()), 1, "did not confirm the commit", "run the command again")
}

// copyBackup fills a schema that was created with SQL, and checks that verification notices changes.
func (s *movingShop) copyBackup(saved string) {
	args := copyArgs([]string{saved}, "-schema", "other")
	sql, err := pgstore.Config{Schema: "other"}.SQL()
	s.must(err)
	s.exec(sql + `; INSERT INTO other.marks VALUES (0, 'stray', 0)`)
	s.pandoctl(args, 1, "marks has rows")
	s.exec(`DELETE FROM other.marks`)
	s.pandoctl(append(args, "-o", "json"), 0, `"already_copied": false`, `"states": 6`, `"turnstile": 1`)
	for _, tt := range []struct{ table, column, want string }{
		{"entities", "version", "in till"},
		{"timers", "due", `in till "ada"`},
		{"outbox", "since", "the outbox"},
		{"received", "low", "the received sends"},
		{"calls", "number", "the request IDs"},
		{"idempotency_keys", "expiry", "the idempotency keys"},
		{"feed", "time", "the feed"},
		{"history", "time", "the histories"},
		{"shards", "run", "the shard's run"},
	} {
		toggle := fmt.Sprintf(`UPDATE other.%s SET %s = %[2]s # 2`, tt.table, tt.column)
		s.exec(toggle)
		s.pandoctl(args, 1, "not empty", tt.want)
		s.exec(toggle)
	}
	s.exec(`INSERT INTO other.entities (kind, id, shard, version) VALUES ('till', 'stray', 0, 1)`)
	s.pandoctl(args, 1, "not empty", "Entities:7")
}

// The source is an empty directory, so none of these commands gets as far as connecting.
func TestSystemPostgresSQLRunsInPsql(t *testing.T) {
	longtest.Only(t)
	s := &movingShop{T: t, url: postgrestest.Database(t)}
	sql, err := postgres.Config{Schema: "shop"}.SQL()
	s.must(err)
	s.pandoctl([]string{"postgres-sql", "-schema", "shop"}, 0, sql)
	s.pandoctl([]string{"postgres-sql", "-schema", "a;b"}, 2, "schema name")
	psql := exec.Command("psql", "--no-psqlrc", "-v", "ON_ERROR_STOP=1", s.url)
	psql.Stdin = strings.NewReader(sql + sql + "TABLE shop.entities; TABLE shop.join_secret;")
	if out, err := psql.CombinedOutput(); errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	} else if err != nil {
		t.Fatalf("psql: %v\n%s", err, out)
	}
}

func TestCopyToPostgresRejectsArgumentsWithoutPrintingPasswords(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir())
	s, empty := &movingShop{T: t}, []string{t.TempDir()}
	s.pandoctl(copyArgs(empty), 2, "$PANDO_POSTGRES")
	for _, form := range []string{
		"postgres://u:%s@db.invalid:port/d", "postgres://u:%s%%zz@db.invalid/d",
		"u:%s@db.invalid/d?sslmode=disable", "postgres://db.invalid/d?password=%s&sslmode=maybe",
	} {
		s.pandoctl(copyArgs(empty, "-postgres", fmt.Sprintf(form, wrongPassword)), 2, "malformed database URL")
	}
	s.url = "postgres://u:" + wrongPassword + "@db.invalid/d"
	s.pandoctl(copyArgs([]string{s.url}), 2, "a URL was given as a source")
	s.pandoctl(copyArgs(empty, "-schema", s.url), 2, "a URL was given")
	s.pandoctl(copyArgs(empty, "-cluster", s.url), 2, "the cluster's name")
	s.pandoctl(copyArgs(empty), 2, "contains no store")
}
