package backup_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

type account struct{ Balance int }

var (
	accounts = entity.Define[account]("account")
	pay      = entity.NewCommand[string](accounts, "pay")
	credit   = entity.NewCommand[int](accounts, "credit")
	balance  = entity.NewQuery[entity.None, int](accounts, "balance")
)

func bank(s store.Store) clusterd.Service {
	return entity.Host(embedded.New(durable.Config{Shards: 8, Store: s}),
		pay.Handle(func(c *entity.Context[account], to string) error {
			c.State.Balance--
			credit.Send(c, to, 1)
			return nil
		}),
		credit.Handle(func(c *entity.Context[account], n int) error { c.State.Balance += n; return nil }),
		balance.Handle(func(a *account, _ entity.None) (int, error) { return a.Balance, nil }),
	)
}

func nodeWith(services ...clusterd.Service) clusterd.Config {
	return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: services}
}

func bankInMemory(int) clusterd.Config { return nodeWith(bank(new(store.Memory))) }

type snapshots = map[string]func() (store.Snapshot, error)

// cluster is a test cluster in which every node has an agent.
type cluster struct {
	*clustertest.Kit
	agents map[int]*backup.Agent
}

func runCluster(t *testing.T, n int, cfg func(int) clusterd.Config, stores func(int) snapshots, f func(cluster)) {
	t.Helper()
	clustertest.Run(t, n, cfg, func(k *clustertest.Kit) {
		k.Settle()
		c := cluster{k, map[int]*backup.Agent{}}
		for i := 1; i <= n; i++ {
			var own snapshots
			if stores != nil {
				own = stores(i)
			}
			c.startAgent(i, own)
		}
		time.Sleep(3 * time.Second) // the services start
		f(c)
	})
}

func (c cluster) startAgent(i int, stores snapshots) {
	agent, err := backup.StartAgent(c.Node(i), stores)
	want(c.T, err, nil)
	c.agents[i] = agent
}

// save takes a backup through node 1.
func (c cluster) save(ctx context.Context, dir string, o backup.SaveOptions) (*backup.Cluster, error) {
	r, w := io.Pipe()
	done := make(chan error)
	go func() { done <- w.CloseWithError(c.agents[1].Stream(ctx, w)) }()
	defer func() { r.Close(); <-done }()
	return backup.Save(ctx, r, dir, o)
}

// stream returns a successful backup through a node.
func (c cluster) stream(i int) []byte {
	var b bytes.Buffer
	if err := c.agents[i].Stream(c.T.Context(), &b); err != nil {
		c.T.Errorf("backup: %v", err)
	}
	return b.Bytes()
}

// textSnapshot is a snapshot in a program's own format.
type textSnapshot struct {
	*strings.Reader
	onClose func()
}

func (s textSnapshot) Close() error { s.onClose(); return nil }

func wantText(t testing.TB, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an error with %q", err, text)
	}
}

func wantEmpty(t testing.TB, dir string) {
	t.Helper()
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		t.Fatalf("got %v in %s, want nothing", entries, dir)
	}
}
