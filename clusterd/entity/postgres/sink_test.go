package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

var pages = entity.NewProjection("pages")

// newSinkCluster returns a cluster that projects each event of a diary into a row of db, and its state
// into another table. The event "bad" violates a constraint.
func newSinkCluster(db *database, pool *pgxpool.Pool) *cluster {
	db.exec(`CREATE TABLE pages (n serial, id text, text text CONSTRAINT not_bad CHECK (text <> 'bad')); CREATE TABLE counts (id text PRIMARY KEY, calls int)`)
	c := newCluster(db.t)
	c.handlers = []entity.Handler{diaryProgram()[0], entity.ProjectInto(postgres.Sink(pool), pages,
		entity.OnEvent(wrote, func(tx postgres.Tx, r entity.Record[string]) error {
			return errOf(tx.Exec(tx, `INSERT INTO pages (id, text) VALUES ($1, $2)`, r.ID, r.Value))
		}),
		entity.OnState(diaries, func(tx postgres.Tx, r entity.Record[*int]) error {
			return errOf(tx.Exec(tx, `INSERT INTO counts VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET calls = excluded.calls`, r.ID, r.Value))
		}),
	)}
	return c
}

func (c *cluster) wantPages(db *database, want string) {
	c.Helper()
	ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
	defer cancel()
	c.must(pages.WaitAll(ctx, c))
	c.must(db.differs(pageTexts, want))
}

func (c *cluster) rebuildPages(db *database) {
	c.Helper()
	c.must(pages.Rebuild(c.Context(), c, entity.RebuildOptions{AcceptPartialHistory: true, Clear: func(ctx context.Context) error {
		return errOf(db.Exec(ctx, `TRUNCATE pages, counts`))
	}}))
}

func (c *cluster) awaitStopped(text string) {
	c.Helper()
	c.eventually(func() error {
		all, err := entity.Projections(c.Context(), c)
		return errors.Join(err, lacks(all, text))
	})
}

func TestSystemSinkAppliesEachEventOnce(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for _, name := range []string{"embedded", "postgres"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, backend := newDatabase(t), backends[name](t)
			pool, proxy := db.proxied()
			c, id := newSinkCluster(db, pool), idIn(0, "ada")
			first := c.start(backend(0))
			c.wantPages(db, "")
			late := func(commit *pgtest.Commit) { // the retry waits for the offset's row
				commit.Disconnect()
				time.Sleep(300 * time.Millisecond)
				commit.Deliver()
			}
			for i, fault := range []func(*pgtest.Commit){(*pgtest.Commit).Disconnect, (*pgtest.Commit).Deliver, late} {
				cut := make(chan none)
				proxy.CutCommit("INTO pages", func(commit *pgtest.Commit) { fault(commit); close(cut) })
				c.write(id, fmt.Sprint(i))
				<-cut
				c.wantPages(db, strings.Join(numberTexts(i+1), " "))
			}

			c.write(id, "bad", "after")
			c.awaitStopped("not_bad")
			c.write(idIn(1, "bob"), "other")
			c.must(pages.Wait(c.Context(), c, idIn(1, "bob")))
			c.leave(first)
			db.exec(`ALTER TABLE pages DROP CONSTRAINT not_bad`)
			c.start(backend(0))
			c.wantPages(db, "0 1 2 other bad after")
			c.must(db.differs(`SELECT sum(calls) FROM counts`, "5"))
		})
	}
}

func TestSystemRebuildSpansPagesThroughPgBouncer(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := newDatabase(t)
	pool := connect(t, pgtest.PgBouncer(t, db.url)).Pool
	c := newSinkCluster(db, pool)
	c.start(small.New(pool))
	c.wantPages(db, "")
	texts := numberTexts(diaryLength)
	c.write(idIn(0, "a"), texts...)
	c.concurrently(300, func(i int) error { return write.Call(c.Context(), c, idIn(0, fmt.Sprint(i)), nil) })
	c.wantPages(db, strings.Join(texts, " "))

	db.exec(`DROP TABLE pando.projection_offsets`)
	c.write(idIn(0, "b"), "last")
	c.awaitStopped("offset is missing")
	c.rebuildPages(db)
	c.wantPages(db, strings.Join(texts, " ")+" last")
	c.must(db.differs(`SELECT sum(calls) FROM counts`, "302"))

	store, err := pgstore.Open(t.Context(), pool, pgstore.Config{Cluster: c.name})
	c.must(err)
	c.write(idIn(0, "b"), "bad")
	c.must(errOf(store.Sweep(t.Context())))
	c.must(db.differs(`SELECT count(*) FROM pando.feed`, "2")) // the event, and the mark of its state
}

func TestSystemRestoredDatabaseStopsSinkThatIsAhead(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := newDatabase(t)
	c, backend := newSinkCluster(db, db.Pool), small.New(db.Pool)
	restartAfter := func(sql string) {
		c.leave(c.nodes[0])
		for _, table := range []string{"feeds", "feed", "history"} {
			db.exec(fmt.Sprintf(sql, table))
		}
		c.start(backend)
	}
	c.start(backend)
	c.write("ada", "a")
	c.wantPages(db, "a")
	restartAfter(`CREATE TABLE saved_%[1]s AS TABLE pando.%[1]s`)
	c.write("ada", "lost")
	c.wantPages(db, "a lost")
	restartAfter(`TRUNCATE pando.%[1]s; INSERT INTO pando.%[1]s TABLE saved_%[1]s`)
	c.write("ada", "b", "c")
	c.awaitStopped("after a restore")
	c.rebuildPages(db)
	c.wantPages(db, "a b c")
}

func TestSystemEventNumbersSurviveWithoutProjections(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	ledgers := entity.Define[none]("ledger", entity.KeepFullHistory())
	book, booked := entity.NewCommand[int](ledgers, "book"), entity.NewEvent[account](ledgers, "booked")
	c.handlers = []entity.Handler{book.Handle(func(t *entity.Context[none], n int) error { booked.Emit(t, account{Balance: n}); return nil })}
	const base = "9000000000000000" // ahead of the clock
	c.must(errOf(pgstore.Open(t.Context(), db.Pool, pgstore.Config{Cluster: c.name, Shards: shards})))
	db.exec(`INSERT INTO pando.history SELECT 'ledger', s, ` + base + `, s, 'booked', 0 FROM generate_series(0, 1) s`)
	n, kept, erased := c.start(small.New(db.Pool)), idIn(0, "kept"), idIn(1, "erased")
	for _, id := range []string{kept, kept, erased, erased} {
		c.must(book.Call(c.Context(), c, id, 5))
	}
	c.must(ledgers.EraseHistory(c.Context(), c, erased))
	c.leave(n)
	c.start(small.New(db.Pool))
	c.must(errors.Join(book.Call(c.Context(), c, kept, 7), book.Call(c.Context(), c, erased, 9)))
	c.must(db.differs(`SELECT string_agg(number - `+base+` || ':' || (json_text::jsonb->>'Balance'), ' ' ORDER BY shard, number) FROM pando.history`, "1:5 2:5 3:7 3:9"))
	c.must(db.differs(`SELECT count(*) FROM pando.feed`, "0"))
}

func TestSystemLongHistoryIsErasedInParts(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db, id := newDatabase(t), idIn(0, "long")
	c := newSinkCluster(db, db.Pool)
	handlers := c.handlers
	store, err := pgstore.Open(t.Context(), db.Pool, pgstore.Config{Cluster: c.name, Shards: shards})
	c.must(err)
	db.exec(`INSERT INTO pando.history SELECT 'diary', $1, n, 0, 'wrote', 0, '"old"' FROM generate_series(1, 10500) n`, id)
	c.handlers = handlers[:1]
	n := c.start(small.New(db.Pool))
	c.write(id, "erase")
	c.wantHistory(id, "erase")
	c.leave(n)
	c.handlers = handlers
	c.start(small.New(db.Pool))
	c.wantPages(db, "erase")
	c.eventually(func() error {
		return errors.Join(errOf(store.Sweep(t.Context())), db.differs(`(SELECT count(*) FROM pando.history), (SELECT count(*) FROM pando.erasures)`, "(1,0)"))
	})
}

func TestSystemBlockedProjectionsLeaveConnectionsToTheBackend(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.handlers = diaryProgram()[:1]
	size := db.Config().MaxConns
	blocked := make(chan none, size*shards)
	for i := range size {
		c.handlers = append(c.handlers, entity.ProjectInto(postgres.Sink(db.Pool), entity.NewProjection(fmt.Sprint("p", i)),
			entity.OnEvent(wrote, func(tx postgres.Tx, _ entity.Record[string]) error { blocked <- none{}; return await(tx, nil) })))
	}
	c.start(small.New(db.Pool))
	c.write("ada", "a")
	for range size / 2 {
		<-blocked
	}
	for shard := range shards {
		c.write(idIn(shard, "bob"), "b")
	}
	c.must(differs("further transactions", len(blocked), 0))
}

func TestSystemSinkComparesOffsets(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.must(errors.Join(lacks(postgres.Sink(nil).Check(), "pool is nil"), lacks(postgres.Config{Schema: "a;b"}.Sink(db.Pool).Check(), "schema name")))
	sink := postgres.Config{Schema: "user"}.Sink(db.Pool)
	c.concurrently(4, func(shard int) error { return errOf(sink.Offsets(t.Context(), "p", []int{shard})) })
	commit := func(from, to *durablepb.Offset, sql string) error {
		omitted := typed.ErrConflict
		err := sink.CommitAll(t.Context(), "p", []typed.OffsetChange{{From: from, To: to, Context: t.Context(), Apply: func(ctx context.Context) error {
			_, _ = sink.Transaction(ctx).Exec(ctx, sql) // as a careless handler would
			omitted = nil
			return nil
		}}})
		return errors.Join(err, omitted)
	}
	first, second := &durablepb.Offset{Build: 1<<63 + 1, Commits: 1}, &durablepb.Offset{Build: 1<<63 + 1, Commits: 2}
	c.must(commit(nil, first, "SELECT"))
	c.must(lacks(commit(first, second, "SELECT 1/0"), "ignored the error"))
	c.must(commit(first, second, "SELECT"))
	for _, stale := range []*durablepb.Offset{nil, first, {Build: 3, Commits: 2}} {
		c.wantError(commit(stale, first, "SELECT"), typed.ErrConflict)
	}
	db.exec(`UPDATE "user".projection_offsets SET commits = 0`)
	stored, err := sink.Offsets(t.Context(), "p", []int{0})
	c.must(errors.Join(err, lacks(stored[0].Damage, "damaged")))
	c.start(postgres.Config{Schema: "user", Shards: shards}.New(db.Pool)) // the backend can move into that schema
}

func TestSystemSinkCommitsOffsetOfOneShard(t *testing.T) {
	t.Parallel()
	sink := postgres.Sink(newDatabase(t).Pool)
	for commits, want := range []error{nil, typed.ErrConflict} {
		if offset, err := sink.Offset(t.Context(), "p", 3); err != nil || offset.GetCommits() != uint64(commits) {
			t.Fatalf("got offset %v, %v after %d commits", offset, err, commits)
		}
		err := sink.Commit(t.Context(), "p", 3, nil, &durablepb.Offset{Commits: 1}, func(context.Context) error { return nil })
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
