package postgres_test

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// distantPool has four connections, whose round trips it counts and delays. pgx writes once for each.
type distantPool struct {
	*pgxpool.Pool
	latency    atomic.Int64
	held       sync.RWMutex // locking it holds back all requests
	roundTrips atomic.Int64
	pageReads  atomic.Int64 // round trips that read feeds or histories
}

func newDistantPool(db *database) *distantPool {
	p, cfg := new(distantPool), db.Config()
	dial := cfg.ConnConfig.DialFunc
	cfg.MaxConns, cfg.ConnConfig.Tracer = 4, pageTracer{p}
	cfg.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		return distantConn{conn, p}, err
	}
	var err error
	if p.Pool, err = pgxpool.NewWithConfig(context.Background(), cfg); err != nil {
		db.t.Fatal(err)
	}
	db.t.Cleanup(p.Close)
	return p
}

// holdDuring holds back the pool's requests while f runs.
func (p *distantPool) holdDuring(f func()) {
	p.held.Lock()
	defer p.held.Unlock()
	f()
}

type distantConn struct {
	net.Conn
	pool *distantPool
}

func (c distantConn) Write(b []byte) (int, error) {
	c.pool.held.RLock()
	c.pool.roundTrips.Add(1)
	c.pool.held.RUnlock()
	time.Sleep(time.Duration(c.pool.latency.Load()))
	return c.Conn.Write(b)
}

type pageTracer struct{ pool *distantPool }

func (t pageTracer) TraceBatchStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceBatchStartData) context.Context {
	if slices.ContainsFunc(data.Batch.QueuedQueries, func(q *pgx.QueuedQuery) bool { return strings.HasPrefix(q.SQL, "SELECT number, kind, id") }) {
		t.pool.pageReads.Add(1)
	}
	return ctx
}

func (pageTracer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}
func (pageTracer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (pageTracer) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (pageTracer) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}

func queuePage(tx postgres.Tx, r entity.Record[string]) error {
	return postgres.Queue(tx, insertPage, r.ID, r.Value)
}

var pageHandlers = map[string]func(postgres.Tx, entity.Record[string]) error{"exec": execPage, "queue": queuePage}

const manyShards = 64

// writeToEachShard writes one event to each of manyShards.
func (c *cluster) writeToEachShard(text func(shard int) string) {
	c.Helper()
	c.concurrently(manyShards, func(shard int) error {
		return write.Call(c.Context(), c, typed.ShardEntity(shard, manyShards), []string{text(shard)})
	})
}

func (c *cluster) awaitPageCount(db *database, want int) {
	c.Helper()
	c.eventually(func() error { return db.differs(`SELECT count(*) FROM pages`, fmt.Sprint(want)) })
}

func TestSystemShardsShareRoundTrips(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for name, statements := range map[string]int64{"exec": manyShards, "queue": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := newDatabase(t)
			c, store, sink := newSinkCluster(db, db.Pool), newDistantPool(db), newDistantPool(db)
			c.handlers[1] = projectPages(sink.Pool, pageHandlers[name])
			c.start(postgres.Config{Shards: manyShards}.New(store.Pool))
			text := func(int) string { return "text" }
			c.writeToEachShard(text)
			c.awaitPageCount(db, manyShards)

			store.latency.Store(int64(50 * time.Millisecond))
			sink.latency.Store(int64(10 * time.Millisecond))
			store.pageReads.Store(0)
			sink.roundTrips.Store(0)
			atMost := func(what string, count *atomic.Int64, limit int64) {
				got := count.Swap(0)
				if t.Logf("%s: %d round trips for %d shards", what, got, manyShards); got > limit {
					t.Errorf("want at most %d", limit)
				}
			}
			sink.holdDuring(func() { c.writeToEachShard(text) })
			c.awaitPageCount(db, 2*manyShards)
			atMost("sink", &sink.roundTrips, statements+manyShards/2)
			atMost("feeds", &store.pageReads, manyShards/2)
			c.concurrently(manyShards, func(shard int) (err error) {
				for _, err = range diaries.History(c.Context(), c, typed.ShardEntity(shard, manyShards)) {
				}
				return err
			})
			atMost("histories", &store.pageReads, manyShards/2)
		})
	}
}
