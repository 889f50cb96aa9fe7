package pgstore

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

// batchCounter is a tracer that counts batches, each of which is one round trip.
type batchCounter struct{ atomic.Int64 }

func (c *batchCounter) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	c.Add(1)
	return ctx
}

func (*batchCounter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}

func (*batchCounter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (*batchCounter) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (*batchCounter) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}

func TestSystemShardsShareTheRoundTripsOfTheirLoad(t *testing.T) {
	t.Parallel()
	var trips batchCounter
	ctx, cfg := t.Context(), must(pgxpool.ParseConfig(postgrestest.Database(t)))
	cfg.ConnConfig.Tracer = &trips
	f := &fixture{T: t, pool: must(pgxpool.NewWithConfig(ctx, cfg))}
	defer f.pool.Close()
	f.db = must(Open(ctx, f.pool, Config{Shards: 64}))
	var shards []int
	for i := range 32 {
		shards = append(shards, 2*i)
	}
	for _, c := range []struct{ name, sends, trips string }{
		{"a few sends in most shards", `generate_series(1, 63) s, generate_series(1, s) n, repeat('x', 10) data`, "3"},
		{"many sends in one", `abs(2) s, generate_series(100, 6000) n, repeat('x', 10) data`, "5"},
		{"large sends in another", `abs(4) s, generate_series(100, 108) n, repeat('x', 1 << 20) data`, "7"},
	} {
		must(f.pool.Exec(ctx, `INSERT INTO pando.outbox SELECT s, n, 'k', 'id', 'm', 0, data::bytea FROM `+c.sends))
		trips.Store(0)
		states := must(f.db.LoadShards(ctx, 0, shards))
		f.want("round trips with "+c.name, trips.Load(), c.trips)
		for _, shard := range shards {
			f.want("sends", states[shard].Unconfirmed(), f.query(fmt.Sprint("SELECT count(*) FROM pando.outbox WHERE shard = ", shard)))
		}
	}
}
