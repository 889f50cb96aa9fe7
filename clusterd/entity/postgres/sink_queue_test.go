package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// bareSink runs transactions of a sink without entities.
type bareSink struct {
	*cluster
	sink entity.Sink[postgres.Tx]
}

func newBareSink(db *database) bareSink {
	return bareSink{newSinkCluster(db, db.Pool), postgres.Sink(db.Pool)}
}

// change returns a change that advances a shard's stored offset.
func (s bareSink) change(shard int, f func(postgres.Tx) error) typed.OffsetChange {
	stored, err := s.sink.Offsets(s.Context(), "p", []int{shard})
	s.must(err)
	from := stored[shard].Offset
	return typed.OffsetChange{
		Shard: shard, From: from, To: &durablepb.Offset{Build: 1, Commits: from.GetCommits() + 1},
		Context: s.Context(), Apply: func(ctx context.Context) error { return f(s.sink.Transaction(ctx)) },
	}
}

func (s bareSink) commit(changes ...typed.OffsetChange) error {
	return s.sink.CommitAll(s.Context(), "p", changes)
}

func queueText(text string) func(postgres.Tx) error {
	return func(tx postgres.Tx) error { return postgres.Queue(tx, insertPage, "", text) }
}

const pageTexts = `SELECT coalesce(string_agg(text, ' ' ORDER BY n), '') FROM pages`

func TestSystemQueuedStatementsKeepTheirOrder(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for name, via := range map[string]func(testing.TB, string) string{
		"direct":          func(_ testing.TB, url string) string { return url },
		"simple protocol": func(_ testing.TB, url string) string { return url + "&default_query_exec_mode=simple_protocol" },
		"pgbouncer":       pgtest.PgBouncer,
	} {
		t.Run(name, func(t *testing.T) {
			db := connect(t, via(t, postgrestest.Database(t)))
			s := newBareSink(db)
			var kept postgres.Tx
			var savepoint pgx.Tx
			s.must(s.commit(s.change(0, func(tx postgres.Tx) (err error) {
				var batch pgx.Batch
				batch.Queue(insertPage, "", "batch")
				s.must(errors.Join(
					queueText("1")(tx), errOf(tx.Exec(tx, insertPage, "", "exec")),
					queueText("2")(tx), tx.QueryRow(tx, insertPage+" RETURNING n", "", "row").Scan(nil),
					queueText("3")(tx), tx.SendBatch(tx, &batch).Close(),
					queueText("4")(tx), errOf(tx.CopyFrom(tx, pgx.Identifier{"pages"}, []string{"text"}, pgx.CopyFromRows([][]any{{"copy"}}))),
					queueText("5")(tx),
				))
				rows, _ := tx.Query(tx, insertPage, "", "query")
				rows.Close()
				s.must(errors.Join(rows.Err(), queueText("6")(tx)))
				savepoint, err = tx.Begin(tx)
				s.must(errors.Join(err, queueText("undone")(tx), savepoint.Rollback(tx)))
				kept = tx
				savepoint, err = tx.Begin(tx)
				return err
			})))
			s.wantError(queueText("late")(kept), pgx.ErrTxClosed)
			s.wantError(errOf(savepoint.Exec(t.Context(), insertPage, "", "late")), pgx.ErrTxClosed)
			s.must(lacks(s.commit(s.change(0, queueText("lost")), s.change(1, queueText("bad"))), "not_bad"))
			s.must(lacks(s.commit(s.change(0, func(tx postgres.Tx) error {
				s.must(postgres.Queue(tx, insertPage, "", make(chan int)))
				_, _ = tx.Exec(tx, "SELECT") // as a careless handler would
				return nil
			})), "a queued statement has failed"))
			s.must(s.commit(s.change(0, queueText("7")), s.change(1, queueText("8"))))
			s.must(db.differs(pageTexts, "1 exec 2 row 3 batch 4 copy 5 query 6 7 8"))
			s.must(db.differs(`SELECT sum(commits) FROM pando.projection_offsets`, "3"))
		})
	}
}

// fakeTx is an application's test double.
type fakeTx struct{ postgres.Tx }

func (fakeTx) Value(any) any { return nil }

func (fakeTx) Exec(_ context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return pgconn.CommandTag{}, fmt.Errorf("executed %s %v", sql, args)
}

func TestQueueExecutesOnAFakeTransaction(t *testing.T) {
	if err := lacks(postgres.Queue(fakeTx{}, "SELECT $1", 1), "executed SELECT $1 [1]"); err != nil {
		t.Error(err)
	}
}

func TestSystemFailingQueuedStatementStopsOnlyItsShard(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := newDatabase(t)
	c, sink := newSinkCluster(db, db.Pool), newDistantPool(db)
	c.handlers[1] = projectPages(sink.Pool, queuePage)
	c.start(postgres.Config{Shards: manyShards}.New(db.Pool))
	c.wantPages(db, "")
	sink.holdDuring(func() {
		c.writeToEachShard(func(shard int) string { return map[int]string{20: "bad"}[shard] })
		c.writeToEachShard(func(int) string { return "after" })
	})
	c.awaitPageCount(db, 2*manyShards-2)
	operator := caller.Of(c.System())
	c.eventually(func() error {
		all, _ := operator.Projections(c.Context())
		if len(all) != 1 || len(all[0].Failing) != 1 {
			return fmt.Errorf("got %+v, want one failing record", all)
		}
		r := all[0].Failing[0]
		return differs("failure", operator.SkipRecord(c.Context(), "pages", r.Kind, typed.ShardEntity(20, manyShards), r.Number).GetText(), "")
	})
	c.must(pages.WaitAll(c.Context(), c))
	c.must(db.differs(`SELECT (count(*), count(DISTINCT (id, text))) FROM pages`, "(127,127)"))
}

func TestSystemHungHandlerLosesItsConnectionAndLocks(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := newDatabase(t)
	s := newBareSink(db)
	s.must(s.commit(s.change(0, queueText("a"))))
	entered, released, result := make(chan none), make(chan none), make(chan error, 1)
	hung := s.change(0, func(tx postgres.Tx) error {
		close(entered)
		return errors.Join(await(tx, released), queueText("hung")(tx))
	})
	ctx, expire := context.WithCancel(t.Context())
	defer expire()
	go func() { result <- s.sink.CommitAll(ctx, "p", []typed.OffsetChange{hung}) }()
	<-entered
	s.must(s.commit(s.change(0, queueText("overlap")), s.change(1, queueText("b"))))
	expire()
	s.eventually(func() error { return differs("connections in use", db.Stat().AcquiredConns(), 0) })
	db.exec(`SELECT FROM pando.projection_offsets FOR UPDATE`)
	s.must(s.commit(s.change(0, queueText("c"))))
	close(released)
	s.must(differs("the hung transaction has failed", <-result != nil, true))
	s.must(db.differs(pageTexts, "a b c"))
}

func TestSystemQueuedStatementsDeadlockOnlyOnce(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := connect(t, postgrestest.Database(t)+"&deadlock_timeout=50ms&pool_max_conns=8")
	s := newBareSink(db)
	db.exec(`INSERT INTO counts VALUES ('0', 0), ('1', 0)`)
	// crosswise lets two transactions update both rows in opposite orders, and overlap if they can.
	crosswise := func() error {
		barrier, err := db.Begin(t.Context())
		s.must(err)
		defer barrier.Rollback(t.Context())
		s.must(errOf(barrier.Exec(t.Context(), `SELECT pg_advisory_xact_lock(1)`)))
		results := make(chan error, 2)
		for shard := range 2 {
			const update = `UPDATE counts SET calls = calls + 1 WHERE id = $1`
			change := s.change(shard, func(tx postgres.Tx) error {
				return errors.Join(postgres.Queue(tx, update, fmt.Sprint(shard)), postgres.Queue(tx, `SELECT pg_advisory_xact_lock_shared(1)`), postgres.Queue(tx, update, fmt.Sprint(1-shard)))
			})
			go func() { results <- s.commit(change) }()
		}
		s.eventually(func() error {
			return db.differs(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory'`, "2")
		})
		s.must(barrier.Commit(t.Context()))
		return errors.Join(<-results, <-results)
	}
	s.wantError(crosswise(), typed.ErrConflict)
	s.must(crosswise())
	s.must(db.differs(`SELECT sum(calls) FROM counts`, "6"))
}
