package manual

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/saved"
)

// metric is a row of docs/reference/metrics.md. Labels is a sorted, comma-separated list.
type metric struct{ Type, Labels string }

// TestMetricsPageMatchesCollector checks that docs/reference/metrics.md lists exactly the metrics
// that a node with all services exports, with their types and labels. It finds a function with
// metrics that no marker on the page names. Package postgres checks the metrics of its database.
func TestMetricsPageMatchesCollector(t *testing.T) {
	documented := documentedMetrics(t)
	clustertest.Run(t, 3, allServices, func(k *clustertest.Kit) {
		k.Settle()
		if diff := cmp.Diff(documented, exportedMetrics(k.T, k.Node(1))); diff != "" {
			k.T.Errorf("name each function that exports metrics in a marker of docs/reference/metrics.md, and run: %s\n(-documented +exported):\n%s", updateCommand, diff)
		}
	})
}

func documentedMetrics(t *testing.T) map[string]metric {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "docs", "reference", "metrics.md"))
	if err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile("(?m)^\\| `(pando_\\w+)` \\| (\\w+) \\|([^|]*)\\|")
	all := map[string]metric{}
	for _, m := range row.FindAllStringSubmatch(string(text), -1) {
		if strings.HasPrefix(m[1], "pando_database_") {
			continue
		}
		all[m[1]] = metric{Type: m[2], Labels: strings.TrimSpace(strings.ReplaceAll(m[3], "`", ""))}
	}
	return all
}

func exportedMetrics(t *testing.T, node *clusterd.Node) map[string]metric {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(admin.Collector(node))
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]metric{}
	for _, family := range families {
		var labels []string
		for _, label := range family.Metric[0].Label {
			labels = append(labels, label.GetName())
		}
		all[family.GetName()] = metric{Type: strings.ToLower(family.GetType().String()), Labels: strings.Join(labels, ", ")}
	}
	return all
}

// allServices configures a node with every service that has metrics. No entity is ever started,
// so the kinds need no behaviors.
func allServices(int) clusterd.Config {
	cart := actor.NewKind("cart", func(string) actor.Behavior[string] { return nil })
	account := durable.NewKind("account", func(string) durable.Behavior[string] { return nil })
	orders := entity.Define[int]("order")
	carts := entity.Define[int]("saved-cart")
	handlers := append(saved.Handlers(carts),
		entity.NewCommand[int](orders, "place").Handle(func(*entity.Context[int], int) error { return nil }),
		entity.NewProjection("sales").Handle(entity.OnState(orders, func(*entity.Attempt, entity.Record[*int]) error { return nil })),
	)
	return clusterd.Config{
		Logger: slog.New(slog.DiscardHandler),
		Services: []clusterd.Service{
			sharding.Host(cart, saved.Every(carts, time.Second)), entity.Host(durable.Host(durable.Config{Shards: 4}, account).(entity.Backend), handlers...),
			pubsub.Host(), replicated.Host(), ring.Host(ring.Config{}),
		},
	}
}
