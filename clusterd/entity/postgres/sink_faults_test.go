package postgres_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// startSinkOnly starts embedded entities, so that nothing but the sink uses and repairs the pool. The
// table pages then has the row "first".
func startSinkOnly(t *testing.T, db *database, pool *pgxpool.Pool) *cluster {
	c := newSinkCluster(db, pool)
	c.start(backends["embedded"](t)(0))
	c.write("ada", "first")
	c.wantPages(db, "first")
	return c
}

// linkedPool returns a pool that is closed after the link's connections, which may be silent.
func linkedPool(t *testing.T, link *pgtest.Link) *pgxpool.Pool {
	pool := connect(t, link.URL()+"&pool_max_conns=4").Pool
	t.Cleanup(link.Refuse)
	return pool
}

func TestSystemSinkLeavesADemotedPrimary(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	old := pgtest.Start(t)
	link := pgtest.NewLink(t, old)
	c := startSinkOnly(t, connect(t, old.URL()), linkedPool(t, link))
	next := old.Clone(t)
	old.Demote(t)
	c.write("ada", "second")
	c.awaitStopped("read-only")
	link.Route(next)
	c.wantPages(connect(t, next.URL()), "first second")
}

func TestSystemSinkLeavesASilentPrimary(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	server := pgtest.Start(t)
	db, link := connect(t, server.URL()), pgtest.NewLink(t, server)
	pool := linkedPool(t, link)
	c := startSinkOnly(t, db, pool)
	link.Silence()
	pool.Reset()
	c.write("ada", "second")
	c.eventually(func() error { // attempts to connect fill the pool
		_ = pool.Ping(c.briefly())
		return differs("pending connections", pool.Stat().ConstructingConns(), 4)
	})
	link.Route(server)
	c.wantPages(db, "first second")
}

func TestSystemSinkEndsTheTransactionOfAVanishedNode(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	server, backend := pgtest.Start(t), backends["embedded"](t)
	db, link := connect(t, server.URL()), pgtest.NewLink(t, server)
	c := newSinkCluster(db, linkedPool(t, link))
	n := c.start(backend(0))
	c.wantPages(db, "")
	link.SilenceAfter("half-sent")
	c.write(idIn(0, "ada"), "half-sent")
	c.eventually(func() error { return differs("the link is silent", link.Silent(), true) })
	c.leave(n)

	c.handlers[1] = projectPages(db.Pool, execPage)
	c.start(backend(0))
	c.wantPages(db, "half-sent")
}

func TestSystemSinkRepeatsACommitThatTheStandbyLacks(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	pair := pgtest.StartPair(t, pgtest.Synchronous)
	link := pgtest.NewLink(t, pair.Primary)
	c := startSinkOnly(t, connect(t, pair.Primary.URL()), linkedPool(t, link))
	pair.Replication.Refuse()
	c.write("ada", "second")
	pair.Primary.Await(t, `count(pg_cancel_backend(pid)) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
	pair.Primary.Await(t, `count(*) = 2 FROM pages`)
	c.wantError(pages.Wait(c.briefly(), c, "ada"), entity.ErrRetryable)
	pair.Primary.Await(t, `count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'`) // reading the offset waits too
	pair.Failover()
	link.Route(pair.Primary)
	c.wantPages(connect(t, pair.Primary.URL()), "first second")
}

func TestSystemSinkRefusesRecordsFromAFormerServer(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	server := pgtest.Start(t)
	db := connect(t, server.URL())
	s := newBareSink(db)
	read := func(text string) typed.OffsetChange {
		change := s.change(0, queueText(text))
		s.must(db.QueryRow(t.Context(), "SELECT "+connpool.EpochSQL).Scan(&change.StoreEpoch))
		return change
	}
	s.must(s.commit(read("first")))
	stale := read("possibly lost")
	server.Restart(t)
	db.Reset()
	s.wantError(s.commit(stale), typed.ErrConflict)
	s.must(s.commit(read("current")))
	s.must(db.differs(pageTexts, "first current"))
}

func TestSystemSinkOverridesUnsafeSettings(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	server := pgtest.Start(t)
	server.Query(t, `CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0`)
	db := connect(t, strings.Replace(server.URL(), "/postgres?", "/latin?", 1))
	c := newSinkCluster(db, db.Pool)
	entered, reloaded := make(chan none, 100), make(chan none)
	c.handlers[1] = projectPages(db.Pool, func(tx postgres.Tx, r entity.Record[string]) error {
		entered <- none{}
		return errors.Join(await(tx, reloaded), errOf(tx.Exec(tx, `INSERT INTO pages (text)
			VALUES (length($1::text || 'é')::text), (current_setting('synchronous_commit')), (current_setting('lock_timeout'))`, r.Value)))
	})
	c.start(backends["embedded"](t)(0))
	c.write("ada", "café")
	<-entered
	server.Set(t, "synchronous_commit", "off")
	close(reloaded)
	c.wantPages(db, "5 on 0")
}

func projectPages(pool *pgxpool.Pool, f func(postgres.Tx, entity.Record[string]) error) entity.Handler {
	return entity.ProjectInto(postgres.Sink(pool), pages, entity.OnEvent(wrote, f))
}

const insertPage = `INSERT INTO pages (id, text) VALUES ($1, $2)`

func execPage(tx postgres.Tx, r entity.Record[string]) error {
	return errOf(tx.Exec(tx, insertPage, r.ID, r.Value))
}
