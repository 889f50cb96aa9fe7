package admin

import (
	"flag"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

var entityCount = flag.Int("entities", longtest.Pick(10_000, 100_000), "how many entities TestMetrics runs")

// The metrics keep Prometheus' rules for names, and there are as many of them for a
// hundred thousand entities as for ten; for a million with -entities 1000000.
func TestMetrics(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		read := func() (text string, series int) {
			status, text := r.ask(1, "GET", "/metrics", nil)
			if status != 200 {
				t.Fatalf("got %d %s", status, text)
			}
			return text, strings.Count(text, "\npando_")
		}
		r.Eventually("n1 holds its slots", func() bool { text, _ := read(); return strings.Contains(text, `pando_slots{kind="echo"} 8192`) })
		const atOnce = 50_000 // more could be too many for the queue between the nodes
		running := 0
		start := func(n int) {
			for running < n {
				for end := min(n, running+atOnce); running < end; running++ {
					sharding.Ref(r.Node(1), echo, fmt.Sprint("e", running)).Tell(wrapperspb.String(""))
				}
				r.Eventually("the entities run", func() bool {
					return sharding.Stats(r.Node(1)).Kinds[0].Entities+sharding.Stats(r.Node(2)).Kinds[0].Entities == running
				})
			}
		}
		start(10)
		_, before := read()
		start(*entityCount)
		text, after := read()
		t.Logf("%d series with 10 entities, %d with %d", before, after, *entityCount)
		if before != after || before < 20 {
			t.Errorf("got %d series, and %d with %d entities", before, after, *entityCount)
		}
		for _, want := range []string{
			"pando_node_unhealthy 0\n", `pando_members{status="up"} 2`, `pando_dead_letters_total{reason="no_actor"} 0`,
			`pando_peer_queued_bytes{peer="n2:1"}`, `pando_entity_message_handling_seconds_count{kind="echo"}`, "\ngo_goroutines ",
			"pando_entity_asks_dropped_total 0\n", "pando_entity_messages_refused_total 0\n",
		} {
			if !strings.Contains(text, want) {
				t.Errorf("%s is missing in\n%s", want, text)
			}
		}
		problems, err := promlint.New(strings.NewReader(text)).Lint()
		if err != nil {
			t.Error(err)
		}
		for _, p := range problems {
			if strings.HasPrefix(p.Metric, "pando_") {
				t.Errorf("%s: %s", p.Metric, p.Text)
			}
		}
	})
}

// There are as many metrics for three clients as for none.
func TestMetricsOfClients(t *testing.T) {
	node := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), client.Gateway()}, Logger: slog.New(slog.DiscardHandler)}
	}
	clustertest.Run(t, 1, node, func(k *clustertest.Kit) {
		k.Settle()
		h, err := New(k.Node(1), Config{})
		if err != nil {
			k.T.Fatal(err)
		}
		series := func() int {
			_, text := ask(k.T, h, "", "GET", "/metrics", nil)
			return strings.Count(text, "\npando_")
		}
		before := series()
		ln, dial := k.ClientNetwork("10.9.9.9:0")
		_ = ln.Close() // nobody dials a client
		for range 3 {
			c, err := client.Connect(k.T.Context(), client.Config{
				Name: k.Node(1).System().Name(), Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial},
			})
			if err != nil {
				k.T.Fatal(err)
			}
			defer c.Close()
		}
		if after := series(); after != before {
			k.T.Errorf("%d series without a client, %d with three", before, after)
		}
	})
}

// checkNames holds a file that names metrics to those of a node that has all of them.
func checkNames(t *testing.T, file, metrics string) {
	t.Helper()
	rules, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	names := regexp.MustCompile(`pando_\w+`).FindAllString(string(rules), -1)
	if len(names) < 8 {
		t.Errorf("%s names only %q", file, names)
	}
	for _, name := range names {
		if base := strings.TrimSuffix(name, "_bucket"); !strings.Contains(metrics, "\n# TYPE "+base+" ") {
			t.Errorf("%s names %s, which there is not", file, name)
		}
	}
}
