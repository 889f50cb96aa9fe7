//go:build unix

package pgbanktest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

const patience = 2 * time.Minute

// bank is a database, its nodes, and the test's own books.
type bank struct {
	*testing.T
	server  *postgrestest.Server
	db      *pgxpool.Pool
	nodes   []*node                 // of the first cluster
	serving atomic.Pointer[[]*node] // the nodes that get transfers
	books   books
}

// node is a process that has its own proxy to the database.
type node struct {
	*proctest.Process
	address, web string
	proxy        *postgrestest.Proxy
}

func newBank(t *testing.T) *bank {
	b := &bank{T: t, server: postgrestest.Start(t), books: books{seen: map[string]int64{}, outcomes: map[int64]outcome{}}}
	var err error
	b.db, err = pgxpool.New(t.Context(), b.server.URL())
	b.must(err)
	t.Cleanup(b.db.Close)
	_, err = b.db.Exec(t.Context(), projectionTables)
	b.must(err)
	for range 3 {
		b.addNode()
	}
	return b
}

// start runs a node at a new address. Without seeds it forms a new cluster.
func (b *bank) start(seeds []*node) *node {
	ports := proctest.Ports(b.T, 2)
	n := &node{address: ports[0], web: ports[1], proxy: postgrestest.NewProxy(b, b.server.URL())}
	cmd := exec.Command(os.Args[0], n.address, n.web)
	for _, seed := range seeds {
		cmd.Args = append(cmd.Args, seed.address)
	}
	cmd.Env = append(os.Environ(), databaseEnv+"="+n.proxy.URL())
	_, err := cmd.StdinPipe() // the node stops if this process dies
	b.must(err)
	n.Process = proctest.StartCommand(b.T, cmd)
	return n
}

func (b *bank) addNode() {
	b.nodes = append(b.nodes, b.start(b.nodes))
	b.awaitHealthy()
	b.routeTo(b.nodes...)
}

func (b *bank) routeTo(nodes ...*node) { b.serving.Store(new(slices.Clone(nodes))) }

func (b *bank) without(n *node) []*node {
	return slices.DeleteFunc(slices.Clone(b.nodes), func(other *node) bool { return other == n })
}

func (b *bank) awaitHealthy() {
	b.Helper()
	for _, n := range b.nodes {
		b.eventually(func() error {
			if res := n.call(b.Context(), request{}); res.Outcome != succeeded {
				return fmt.Errorf("%s is not healthy: %s", n.address, res.Error)
			}
			return nil
		})
	}
}

// busiest returns the node that owns the most accounts.
func (b *bank) busiest() *node {
	var address string
	b.must(b.db.QueryRow(b.Context(), `SELECT mode() WITHIN GROUP (ORDER BY address) FROM pando.entities JOIN pando.shards USING (shard)`).Scan(&address))
	return b.nodes[slices.IndexFunc(b.nodes, func(n *node) bool { return n.address == address })]
}

// awaitSQL waits until a condition holds in the database.
func (b *bank) awaitSQL(condition string, args ...any) {
	b.Helper()
	b.eventually(func() error {
		var holds bool
		if err := b.db.QueryRow(b.Context(), "SELECT "+condition, args...).Scan(&holds); err != nil || holds {
			return err
		}
		return fmt.Errorf("not true: %s %v", condition, args)
	})
}

// eventually also ends the test if the load has found a fault meanwhile.
func (b *bank) eventually(check func() error) {
	b.Helper()
	proctest.Eventually(b.T, patience, func() error {
		if b.Failed() {
			b.FailNow()
		}
		return check()
	})
}

func (b *bank) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

var httpClient = &http.Client{Timeout: callTimeout + 2*time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 2 * accountCount}}

func (n *node) call(ctx context.Context, req request) (res response) {
	body, _ := json.Marshal(req) // strings and numbers always encode
	post, _ := http.NewRequestWithContext(ctx, "POST", "http://"+n.web, bytes.NewReader(body))
	reply, err := httpClient.Do(post)
	if err == nil {
		defer reply.Body.Close()
		err = json.NewDecoder(reply.Body).Decode(&res)
	}
	if err != nil {
		return response{Outcome: unknown, Error: err.Error()}
	}
	return res
}
