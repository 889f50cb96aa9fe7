package postgres_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

const benchEntities = 10_000

// BenchmarkWrites compares calls to cached entities on one node with a hand-written SELECT and conditional
// UPDATE. Both change states of 200 bytes through a pool of 16 connections, and wait for the disk.
func BenchmarkWrites(b *testing.B) {
	url := postgrestest.Start(b, "fsync=on", "shared_buffers=256MB").URL() + "&pool_max_conns=16"
	c, db := newCluster(b), connect(b, url)
	db.createSchema()
	db.fill(0, benchEntities, 174)
	db.exec(`CREATE TABLE accounts (id text COLLATE "C" PRIMARY KEY, version bigint, state jsonb) WITH (fillfactor = 80);
		INSERT INTO accounts SELECT id, 1, state FROM pando.entities; ANALYZE`)
	n := c.start(postgres.New(connect(b, url).Pool))
	c.concurrently(benchEntities, func(i int) error { return errOf(get.Call(c.Context(), c, strconv.Itoa(i), none{})) })
	commits := func() uint64 { count, _, _ := n.status().Commits.Histogram(); return count }
	var calls, updates atomic.Int64
	for _, callers := range []int{1, 64, 512} {
		b.Run(fmt.Sprint("callers=", callers), func(b *testing.B) {
			var entityRate, sqlRate float64
			callsBefore, commitsBefore := calls.Load(), commits()
			for b.Loop() {
				entityRate += writeRate(b, callers, &calls, func(id string) error { return errOf(add.Call(context.Background(), c, id, 1)) })
				sqlRate += writeRate(b, callers, &updates, func(id string) error { return db.addByHand(context.Background(), id) })
			}
			b.ReportMetric(entityRate/float64(b.N), "entity/s")
			b.ReportMetric(sqlRate/float64(b.N), "sql/s")
			b.ReportMetric(entityRate/sqlRate, "ratio")
			b.ReportMetric(float64(calls.Load()-callsBefore)/float64(commits()-commitsBefore), "calls/commit")
		})
	}
	c.must(db.differs(totalBalance, fmt.Sprint(calls.Load())))
	c.must(db.differs(`SELECT sum((state->'Balance')::int) FROM accounts`, fmt.Sprint(updates.Load())))
}

// writeRate writes to random entities for a second, and returns the writes per second.
func writeRate(b *testing.B, callers int, writes *atomic.Int64, write func(id string) error) float64 {
	var all sync.WaitGroup
	before, began := writes.Load(), time.Now()
	for range callers {
		all.Go(func() {
			for ; time.Since(began) < time.Second; writes.Add(1) {
				if err := write(strconv.Itoa(rand.IntN(benchEntities))); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
	return float64(writes.Load()-before) / time.Since(began).Seconds()
}

func (db *database) addByHand(ctx context.Context, id string) error {
	conn, err := db.Acquire(ctx)
	if err != nil {
		return err
	}
	defer conn.Release()
	for {
		var a account
		var version int64
		if err := conn.QueryRow(ctx, `SELECT state, version FROM accounts WHERE id = $1`, id).Scan(&a, &version); err != nil {
			return err
		}
		a.Balance++
		state, _ := json.Marshal(a)
		tag, err := conn.Exec(ctx, `UPDATE accounts SET state = $2, version = version + 1 WHERE id = $1 AND version = $3`, id, state, version)
		if err != nil || tag.RowsAffected() == 1 {
			return err
		}
	}
}
