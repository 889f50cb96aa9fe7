//go:build unix

package pgbanktest

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

const patience = 2 * time.Minute

// cluster is a database, its nodes, and the test's own books.
type cluster struct {
	*testing.T
	server  *pgtest.Server
	db      *pgxpool.Pool
	nodes   []*node                 // of the first cluster
	serving atomic.Pointer[[]*node] // the nodes that get transfers
	client  *client.Client          // of the first cluster, for live reads and audits
	books   *bank.Books

	serial, reads atomic.Int64
}

func newCluster(t *testing.T) *cluster {
	b := &cluster{T: t, server: pgtest.Start(t), books: bank.NewBooks(t, program)}
	var err error
	b.db, err = pgxpool.New(t.Context(), b.server.URL())
	b.must(err)
	t.Cleanup(b.db.Close)
	_, err = b.db.Exec(t.Context(), bank.Tables)
	b.must(err)
	for range 3 {
		b.addNode()
	}
	b.client, err = client.Connect(t.Context(), client.Config{Name: clusterName, Nodes: addresses(b.nodes)})
	b.must(err)
	t.Cleanup(func() { b.client.Close() })
	return b
}

func (b *cluster) addNode() {
	b.nodes = append(b.nodes, b.start(b.nodes))
	b.awaitHealthy()
	b.routeTo(b.nodes...)
}

func (b *cluster) routeTo(nodes ...*node) { b.serving.Store(new(slices.Clone(nodes))) }

func (b *cluster) without(n *node) []*node {
	return slices.DeleteFunc(slices.Clone(b.nodes), func(other *node) bool { return other == n })
}

func (b *cluster) awaitHealthy() {
	b.Helper()
	for _, n := range b.nodes {
		b.eventually(func() error {
			if res := n.call(b.Context(), bank.Request{}); res.Outcome != bank.Succeeded {
				return fmt.Errorf("%s is not healthy: %s", n.address, res.Error)
			}
			return nil
		})
	}
}

// busiest returns the node that owns the most accounts.
func (b *cluster) busiest() *node {
	var address string
	b.must(b.db.QueryRow(b.Context(), `SELECT mode() WITHIN GROUP (ORDER BY address) FROM pando.entities JOIN pando.shards USING (shard) WHERE kind = 'account'`).Scan(&address))
	return b.nodes[slices.IndexFunc(b.nodes, func(n *node) bool { return n.address == address })]
}

// awaitSQL waits until a condition holds in the database.
func (b *cluster) awaitSQL(condition string, args ...any) {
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
func (b *cluster) eventually(check func() error) {
	b.Helper()
	for deadline := time.Now().Add(patience); !b.Failed(); time.Sleep(50 * time.Millisecond) {
		if err := check(); err == nil || time.Now().After(deadline) {
			b.must(err)
			return
		}
	}
	b.FailNow()
}

func (b *cluster) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
