package postgres_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestSystemStartingNodeNamesMissingEvents(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := newDatabase(t)
	c := newSinkCluster(db, db.Pool)
	first := c.start(small.New(db.Pool))
	c.write("ada", "bad", "declared")
	c.leave(first)
	db.exec(`UPDATE pando.feed SET name = 'waiting' WHERE data = '"bad"'; UPDATE pando.history SET name = 'kept' WHERE json_text = '"bad"'`)
	n, err := c.launch(small.New(db.Pool))
	c.must(err)
	c.eventually(func() error { return lacks(n.Healthy(), ": diary event kept, diary event waiting;") })
}

func TestSystemDamagedFeedStopsOnlyTheEventsOfItsShard(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db, id := newDatabase(t), idIn(0, "ada")
	c := newSinkCluster(db, db.Pool)
	c.handlers = append(program(), c.handlers...)
	restartAfter := func(sql string) {
		c.leave(c.nodes[0])
		db.exec(sql)
		c.start(small.New(db.Pool))
	}
	c.start(small.New(db.Pool))
	c.write(id, "a")
	c.eventually(func() error { return db.differs(`SELECT trimmed > 0 FROM pando.feeds WHERE shard = 0`, "true") })
	for i, damage := range []string{`\xff`, `\x`} {
		restartAfter(`UPDATE pando.feeds SET state = '` + damage + `' WHERE shard = 0`)
		c.awaitStopped("feeds is damaged")
		c.eventually(func() error { return lacks(write.Call(c.briefly(), c, id, []string{"refused"}), "feeds is damaged") })
		c.wantHistory(id, "a")
		c.add(id, 1, i+1)
		c.write(idIn(1, "bob"))
		c.must(pages.Wait(c.Context(), c, idIn(1, "bob")))
		c.must(db.differs(`SELECT state FROM pando.feeds WHERE shard = 0`, damage))
	}
	restartAfter(`DELETE FROM pando.feeds WHERE shard = 0`)
	c.write(id, "b")
	c.rebuildPages(db)
	c.wantPages(db, "a b")
}

func TestSystemDamagedRowsDoNotFailLoads(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db, id := newCluster(t), newDatabase(t), idIn(0, "ada")
	first := c.start(small.New(db.Pool))
	c.do(id, func(t *turn) { t.State.Balance++; note.After(t, "later", time.Hour, "") })
	c.leave(first)
	db.exec(`UPDATE pando.calls SET outcome = '\xff', number = -1; UPDATE pando.timers SET run = -1, seq = -1;
		INSERT INTO pando.received VALUES (0, 1, -1, -1, 'account', 'bob');
		INSERT INTO pando.outbox VALUES (0, 1, 'account', 'bob', 'note', 0, '\xff')`)
	c.start(small.New(db.Pool))
	c.add(id, 1, 2)
	c.do(idIn(1, "eve"), func(t *turn) { add.Send(t, id, 1) })
	c.eventually(func() error { return differs("balance", c.get(id).Balance, 3) })
}

func TestSystemSinkRetriesAfterDeadlock(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	db.exec(`CREATE TABLE totals (id text PRIMARY KEY, n int); INSERT INTO totals VALUES ('x', 0), ('y', 0)`)
	cfg := db.Config()
	cfg.MaxConns = 8 // two transactions at a time
	pool, err := pgxpool.NewWithConfig(t.Context(), cfg)
	c.must(err)
	t.Cleanup(pool.Close)

	var updates, deadlocks atomic.Int64
	bothLocked := make(chan none)
	c.handlers = []entity.Handler{diaryProgram()[0], entity.ProjectInto(postgres.Sink(pool), pages,
		entity.OnEvent(wrote, func(tx postgres.Tx, r entity.Record[string]) error {
			if deadlocks.Load() > 0 {
				if all, _ := entity.Projections(tx, c); len(all) == 1 && all[0].Stopped > 0 {
					t.Errorf("the deadlock is reported as a failure: %s", all[0].Error)
				}
			}
			for _, row := range r.Value {
				_, err := tx.Exec(tx, `UPDATE totals SET n = n + 1 WHERE id = $1`, string(row))
				if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == "40P01" {
					deadlocks.Add(1)
				}
				if updates.Add(1) == 2 {
					close(bothLocked)
				}
				if err := errors.Join(err, await(tx, bothLocked)); err != nil {
					return err
				}
			}
			return nil
		}))}
	c.start(small.New(db.Pool))
	c.write(idIn(0, "ada"), "xy")
	c.write(idIn(1, "bob"), "yx")
	c.must(errors.Join(pages.Wait(c.Context(), c, idIn(0, "ada")), pages.Wait(c.Context(), c, idIn(1, "bob"))))
	c.must(differs("a deadlock has occurred", deadlocks.Load() > 0, true))
	c.must(db.differs(`SELECT array_agg(n) FROM totals`, "{2,2}"))
}
