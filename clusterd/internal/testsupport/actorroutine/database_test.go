package actorroutine

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

var errLinkDown = errors.New("the link to the database is down")

// database is the storage of the PostgreSQL backend. A fault closes connections. It cannot silence them, because
// virtual time stands still while a goroutine reads from a socket.
type database struct {
	server    *pgtest.Server
	url       string
	links     map[int]*atomic.Bool // by node: its current process is cut off
	downUntil atomic.Int64         // in Unix nanoseconds
}

func newDatabase(server *pgtest.Server) *database {
	return &database{server: server, url: server.URL(), links: map[int]*atomic.Bool{}}
}

func (d *database) open(t *testing.T, node int) entity.Backend {
	cut := new(atomic.Bool)
	d.links[node] = cut
	down := func() bool { return cut.Load() || time.Now().UnixNano() < d.downUntil.Load() }
	cfg := must(pgxpool.ParseConfig(d.url))
	cfg.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if down() {
			return nil, errLinkDown
		}
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return breakableConn{conn, down}, nil
	}
	pool := must(pgxpool.NewWithConfig(context.Background(), cfg))
	t.Cleanup(pool.Close)
	return postgres.Config{Shards: shards}.New(pool)
}

func (d *database) cut(node int) (heal func()) {
	cut := d.links[node]
	cut.Store(true)
	return func() { cut.Store(false) }
}

func (*database) crash(int) {}

func (d *database) fail(lasts time.Duration) { d.downUntil.Store(time.Now().Add(lasts).UnixNano()) }

func (d *database) backUp(t *testing.T, _ []*clusterd.Node) (restore func()) {
	url := strings.Replace(d.server.URL(), "/postgres?", "/restored?", 1)
	d.server.Query(t, "CREATE DATABASE restored")
	d.server.Dump(t, url)
	return func() { d.url = url }
}

// breakableConn closes at the first write while its link is down.
type breakableConn struct {
	net.Conn
	down func() bool
}

func (c breakableConn) Write(b []byte) (int, error) {
	if c.down() {
		return 0, errors.Join(errLinkDown, c.Close())
	}
	return c.Conn.Write(b)
}
