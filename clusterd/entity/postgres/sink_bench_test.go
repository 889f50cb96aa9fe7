package postgres_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

// BenchmarkProjection measures calls that emit one event until an exactly-once projection has inserted
// them all, and then a rebuild. The peer inserts the same rows on one connection, in one transaction.
func BenchmarkProjection(b *testing.B) {
	const events, ids = 20_000, 2000
	const insert = `INSERT INTO pages (id, text) VALUES ($1, $2)`
	db := connect(b, postgrestest.Start(b, "fsync=on").URL()+"&pool_max_conns=16")
	c := newSinkCluster(db, db.Pool)
	c.handlers[1] = entity.ProjectInto(postgres.Sink(db.Pool), pages,
		entity.OnEvent(wrote, func(tx postgres.Tx, r entity.Record[string]) error { return errOf(tx.Exec(tx, insert, r.ID, r.Value)) }))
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
					_, err = tx.Exec(ctx, insert, strconv.Itoa(i), "text")
				}
				return err
			}))
		})
	}
}
