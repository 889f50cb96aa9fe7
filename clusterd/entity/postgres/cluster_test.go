package postgres_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/remote/memnet"
)

func TestMain(m *testing.M) { os.Exit(postgrestest.Run(m)) }

const shards = 4

var small = postgres.Config{Shards: shards}

// idIn returns an id that belongs to a shard.
func idIn(shard int, name string) string { return "{" + typed.ShardEntity(shard, shards) + "}" + name }

// cluster is real nodes on an in-memory network, in real time. It calls through its oldest node.
type cluster struct {
	testing.TB
	name     string
	timing   engine.Timing
	host     entity.Config
	handlers []entity.Handler
	network  *memnet.Network
	nodes    []*node // that are running
	started  int

	leaveTimeout time.Duration // 0 means the default
	topics       bool          // the nodes have pubsub.Host
	services     []clusterd.Service
	protocol     uint32 // the newest version that new nodes speak; 0 means that of this release
}

type node struct {
	*clusterd.Node
	kill func()
}

func newCluster(t testing.TB) *cluster {
	return &cluster{TB: t, name: "test", timing: engine.Lan(), handlers: program(), network: memnet.New()}
}

func (c *cluster) System() *actor.System { return c.nodes[0].System() }

// launch starts a node with a new address. It forms a new cluster if no other node is running. With a
// nil backend, the node has no entities.
func (c *cluster) launch(backend entity.Backend) (*node, error) {
	c.started++
	address, killed := fmt.Sprintf("n%d:1", c.started), make(chan struct{})
	cfg := clusterd.Config{
		Name: c.name, Listen: address, Plaintext: true, FoundAlone: len(c.nodes) == 0, Timing: c.timing, LeaveTimeout: c.leaveTimeout,
		Logger:  slog.New(slog.NewTextHandler(c.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
		Harness: harness.Node{Listen: c.network.Listen, Dial: c.network.Dialer(address), Killed: killed, Protocol: c.protocol},
	}
	if backend != nil {
		cfg.Services = []clusterd.Service{c.host.Host(backend, c.handlers...)}
	}
	cfg.Services = append(cfg.Services, c.services...)
	if c.topics {
		cfg.Services = append(cfg.Services, pubsub.Host())
	}
	for _, n := range c.nodes {
		cfg.Seeds = append(cfg.Seeds, n.System().Address())
	}
	started, err := clusterd.Start(context.Background(), cfg)
	if err != nil {
		return nil, err
	}
	n := &node{Node: started}
	n.kill = sync.OnceFunc(func() {
		c.network.Kill(address)
		close(killed)
		<-n.Done()
		c.nodes = slices.DeleteFunc(c.nodes, func(other *node) bool { return other == n })
	})
	c.Cleanup(n.kill)
	c.nodes = append(c.nodes, n)
	return n, nil
}

// start launches a node, and waits until it is healthy.
func (c *cluster) start(backend entity.Backend) *node {
	c.Helper()
	n, err := c.launch(backend)
	c.must(err)
	c.eventually(n.Healthy)
	return n
}

func (c *cluster) leave(n *node) {
	c.Helper()
	c.must(n.Close())
	n.kill()
}

func (n *node) status() entities.StoreStatus {
	s, _ := entities.Of(n.System()).StoreStatus()
	return s
}

// awaitShard waits until a node serves a shard that is planned for it, and returns that.
func (c *cluster) awaitShard(n *node) (shard int) {
	c.Helper()
	c.eventually(func() error {
		shard = slices.IndexFunc(n.status().Shards, func(s entities.ShardOwner) bool { return s.Primary == n.System().Address() && s.Planned == s.Primary })
		return differs("the node serves a shard", shard >= 0, true)
	})
	return shard
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *cluster) eventually(check func() error) {
	c.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if err := check(); err == nil || time.Now().After(deadline) {
			c.must(err)
			return
		}
	}
}

// briefly returns a context for a call that is expected to fail.
func (c *cluster) briefly() context.Context {
	ctx, cancel := context.WithTimeout(c.Context(), 150*time.Millisecond)
	c.Cleanup(cancel)
	return ctx
}

// lacks returns an error unless the text of got contains want.
func lacks[T any](got T, want string) error {
	if !strings.Contains(fmt.Sprint(got), want) {
		return fmt.Errorf("got %v, want %q in it", got, want)
	}
	return nil
}

// database is a test's own access to a database.
type database struct {
	*pgxpool.Pool
	t   testing.TB
	url string
}

func newDatabase(t testing.TB) *database { return connect(t, postgrestest.Database(t)) }

func connect(t testing.TB, url string) *database {
	t.Helper()
	pool, err := pgxpool.New(context.Background(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return &database{pool, t, url}
}

func (db *database) exec(sql string, args ...any) {
	db.t.Helper()
	if _, err := db.Exec(db.t.Context(), sql, args...); err != nil {
		db.t.Fatal(err)
	}
}

// differs returns an error unless a query yields one value with the wanted text.
func (db *database) differs(query, want string) error {
	var got string
	if err := db.QueryRow(db.t.Context(), "SELECT ("+query+")::text").Scan(&got); err != nil {
		return fmt.Errorf("%s: %w", query, err)
	}
	return differs(query, got, want)
}

// proxied returns a pool whose connections can be cut.
func (db *database) proxied() (*pgxpool.Pool, *pgtest.Proxy) {
	proxy := pgtest.NewProxy(db.t, db.url)
	return connect(db.t, proxy.URL()).Pool, proxy
}
