package released

import (
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

const (
	nodeCount  = 3
	adminToken = "0123456789abcdef"
)

// storeNames are the stores of each node.
var storeNames = []string{"durable", "ring", "replicated"}

// cluster runs nodes with all services in virtual time. Their stores are in dir/NODE/STORE.
type cluster struct {
	*clustertest.Kit
	dir      string
	protocol int       // the protocol version at which the recorded data was written; 0 if the cluster writes the data
	typed    *typedApp // nil for a program without the features of protocol version 3
	backups  map[int]map[string]func() (admin.Copy, error)

	logger      *slog.Logger                              // nil for the default
	wrapDurable func(node int, s store.Store) store.Store // if set, it adds faults to the store of the entities
}

// run calls f before any node has started. It then kills the nodes, so nothing is handed off.
func (c *cluster) run(t *testing.T, f func()) {
	c.backups = map[int]map[string]func() (admin.Copy, error){}
	clustertest.Run(t, 0, c.config, func(k *clustertest.Kit) {
		c.Kit = k
		f()
	})
}

func (c *cluster) config(node int) clusterd.Config {
	c.backups[node] = map[string]func() (admin.Copy, error){}
	open := func(name string) datadir.Store {
		s, err := datadir.Open(filepath.Join(c.dir, fmt.Sprint(node), name))
		must(c.T, err)
		c.backups[node][name] = s.Snapshot
		return s
	}
	cfg := durable.Config{Shards: 2, Expect: 1, Store: open("durable")}
	if c.wrapDurable != nil {
		cfg.Store = c.wrapDurable(node, cfg.Store)
	}
	kinds := []durable.AnyKind{notes, journals, inboxes(c.protocol > 0)}
	entities := durable.Host(cfg, kinds...)
	if c.typed != nil {
		entities = entity.Host(embedded.New(cfg, append(kinds, keyedNotes)...), c.typed.handlers()...)
	}
	return clusterd.Config{Seeds: []string{"n1:1"}, Logger: c.logger, Services: append([]clusterd.Service{
		entities,
		ring.Host(ring.Config{Store: open("ring")}),
		replicated.Host(replicated.StoredIn(open("replicated")), highScores),
		sharding.Host(echoes),
		pubsub.Host(),
	}, c.typed.savedServices()...)}
}

// startNodes starts the remaining nodes, and waits until all are healthy.
func (c *cluster) startNodes() {
	for c.Len() < nodeCount {
		c.Begin()
	}
	for node := 1; node <= nodeCount; node++ {
		c.Eventually("the node is healthy", func() bool { return c.Node(node).Healthy() == nil })
	}
	time.Sleep(20 * time.Second) // for new replicas
}

// startAdmin starts the admin service of a node. The result sends it a request such as "GET /node".
func (c *cluster) startAdmin(node int) func(request string) *httptest.ResponseRecorder {
	h, err := admin.New(c.Node(node), admin.Config{Token: adminToken, Stores: c.backups[node], LogLevel: new(slog.LevelVar)})
	must(c.T, err)
	return func(request string) *httptest.ResponseRecorder {
		ctx, cancel := context.WithTimeout(c.T.Context(), 5*time.Second) // ends event streams
		defer cancel()
		method, target, _ := strings.Cut(request, " ")
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, method, target, nil)
		r.Header.Set("Authorization", "Bearer "+adminToken)
		h.ServeHTTP(w, r)
		return w
	}
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(got, want); diff != "" {
		t.Errorf("%s (-got +want):\n%s", what, diff)
	}
}
