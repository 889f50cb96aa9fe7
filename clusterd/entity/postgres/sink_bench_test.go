package postgres_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

// BenchmarkProjection measures calls that emit one event until an exactly-once projection has inserted
// them all, and then a rebuild. The peer inserts the same rows on one connection, in one transaction.
func BenchmarkProjection(b *testing.B) {
	const events, ids = 20_000, 2000
	db := connect(b, postgrestest.Start(b, "fsync=on").URL()+"&pool_max_conns=16")
	c := newSinkCluster(db, db.Pool)
	c.handlers[1] = projectPages(db.Pool, execPage)
	c.start(postgres.New(db.Pool))
	c.wantPages(db, "")
	ctx, total := context.Background(), 0
	rate := func(unit string, rows int, f func()) {
		began := time.Now()
		f()
		c.must(pages.WaitAll(ctx, c))
		b.ReportMetric(float64(rows)/time.Since(began).Seconds(), unit)
		c.must(db.differs(`SELECT count(*) FROM pages`, fmt.Sprint(total)))
	}
	for b.Loop() {
		total += events
		rate("calls/s", events, func() {
			c.concurrently(events, func(i int) error { return write.Call(ctx, c, strconv.Itoa(total+i%ids), []string{"text"}) })
		})
		rate("rebuilt/s", total, func() { c.rebuildPages(db) })
		db.exec(`TRUNCATE pages`)
		rate("sql/s", total, func() {
			c.must(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) (err error) {
				for i := 0; i < total && err == nil; i++ {
					_, err = tx.Exec(ctx, insertPage, strconv.Itoa(i), "text")
				}
				return err
			}))
		})
	}
}

// BenchmarkDistantProjection writes at a fixed rate for ten seconds. The entities and the projection share
// four connections with a round trip of 10 ms. It reports how long the projection then needs to catch up.
func BenchmarkDistantProjection(b *testing.B) {
	for _, load := range []struct {
		handler   string
		perSecond int
	}{{"exec", 40}, {"exec", 120}, {"queue", 450}, {"queue", 2000}} {
		b.Run(fmt.Sprint(load.handler, "/", load.perSecond), func(b *testing.B) {
			db := connect(b, postgrestest.Start(b, "fsync=on").URL())
			c, pool, events := newSinkCluster(db, db.Pool), newDistantPool(db), 10*load.perSecond
			c.handlers[1] = projectPages(pool.Pool, pageHandlers[load.handler])
			c.start(postgres.New(pool.Pool))
			c.wantPages(db, "")
			pool.latency.Store(int64(10 * time.Millisecond))
			for b.Loop() {
				db.exec(`TRUNCATE pages`)
				var calls errgroup.Group
				began := time.Now()
				for i := range events {
					time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(load.perSecond))))
					calls.Go(func() error { return write.Call(b.Context(), c, strconv.Itoa(i%2000), []string{"text"}) })
				}
				c.must(calls.Wait())
				written := time.Now()
				c.awaitPageCount(db, events)
				b.ReportMetric(float64(events)/written.Sub(began).Seconds(), "written/s")
				b.ReportMetric(float64(events)/time.Since(began).Seconds(), "projected/s")
				b.ReportMetric(time.Since(written).Seconds(), "s-behind")
			}
		})
	}
}
