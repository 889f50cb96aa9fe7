package featurebench

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

const nodes = 3

// cluster is three nodes on loopback, with the default settings. Like an entity.Attempt, it is both the
// context and the origin of calls.
type cluster struct {
	context.Context
	nodes []*clusterd.Node
	delay atomic.Int64 // added to each round trip to PostgreSQL
}

func (c *cluster) System() *actor.System { return c.nodes[0].System() }

// startCluster starts a cluster that hosts the kinds of some loads, and waits until it is idle.
func startCluster(t testing.TB, backend string, loads []load) *cluster {
	c := &cluster{Context: t.Context()}
	var kinds []*kind
	for _, l := range loads {
		kinds = append(kinds, l.kinds...)
	}
	var handlers []entity.Handler
	for _, k := range kinds {
		handlers = append(handlers, k.handlers...)
	}
	open := openEmbedded
	if backend == "postgres" {
		url := postgrestest.Start(t, "fsync=on", "shared_buffers=256MB", "max_wal_size=8GB").URL()
		open = func(t testing.TB) entity.Backend { return c.openPostgres(t, url) }
	}
	for range nodes {
		c.startNode(t, entity.Host(open(t), handlers...))
	}
	for _, n := range c.nodes {
		must(t, eventually(n.Healthy))
	}
	for _, k := range kinds {
		must(t, k.awaitBuilds(c))
	}
	time.Sleep(2 * time.Second) // for the shards to spread
	return c
}

func (c *cluster) startNode(t testing.TB, host clusterd.Service) {
	cfg := clusterd.Config{
		Name: "bench", Listen: "127.0.0.1:0", FoundAlone: len(c.nodes) == 0,
		Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host},
	}
	if !cfg.FoundAlone {
		cfg.Seeds = []string{c.System().Address()}
	}
	n, err := clusterd.Start(context.Background(), cfg)
	must(t, err)
	t.Cleanup(func() { n.Leave(c) }) // c is cancelled by then, so the node hands nothing over
	c.nodes = append(c.nodes, n)
}

func openEmbedded(t testing.TB) entity.Backend {
	disk, err := pebblestore.Open(t.TempDir())
	must(t, err)
	return embedded.New(durable.Config{Store: disk, Expect: nodes})
}

func (c *cluster) openPostgres(t testing.TB, url string) entity.Backend {
	cfg, err := pgxpool.ParseConfig(url + "&pool_max_conns=8")
	must(t, err)
	dial := cfg.ConnConfig.DialFunc
	cfg.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		return distantConn{conn, &c.delay}, err
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), cfg)
	must(t, err)
	t.Cleanup(pool.Close)
	return postgres.New(pool)
}

// distantConn delays writes, of which pgx makes one per round trip.
type distantConn struct {
	net.Conn
	delay *atomic.Int64
}

func (c distantConn) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(c.delay.Load()))
	return c.Conn.Write(b)
}

// concurrently divides n operations among some callers.
func concurrently(callers, n int, op func(i int) error) error {
	var next atomic.Int64
	var all errgroup.Group
	for range callers {
		all.Go(func() (err error) {
			for i := next.Add(1); i <= int64(n) && err == nil; i = next.Add(1) {
				err = op(int(i - 1))
			}
			return err
		})
	}
	return all.Wait()
}

func eventually(check func() error) error {
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if err := check(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
