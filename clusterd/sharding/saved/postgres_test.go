package saved

import (
	"log/slog"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

func TestSystemOnPostgres(t *testing.T) {
	url, w := postgrestest.Database(t), &world{events: map[string][]time.Time{}}
	start := func() *clusterd.Node {
		p := w.counters()
		cfg := clusterd.Config{Listen: "127.0.0.1:0", Services: []clusterd.Service{p.host}, Logger: slog.New(slog.DiscardHandler)}
		n, err := postgres.NodeConfig{Cluster: cfg}.Start(t.Context(), url, p.handlers...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Close() })
		if _, err := methodsOf(tallies).callRead(t.Context(), n, "a"); err != nil {
			t.Fatal(err)
		}
		return n
	}
	do := func(n *clusterd.Node, id, name string, arg int) int {
		got, err := ask(n, id, name, arg)
		if err != nil {
			t.Fatalf("%s %s: %v", name, id, err)
		}
		return got
	}
	n := start()
	checkReplacement(t, n)
	do(n, "b", "add", 7)
	do(n, "ticks", "every", int(50*time.Millisecond))
	if err := n.Close(); err != nil || n.Err() != nil {
		t.Fatal(err, n.Err())
	}
	ticks := len(w.times("tick", "ticks"))

	if got := do(start(), "b", "get", 0); got != 7 {
		t.Errorf("after a restart: got %d, want 7", got)
	}
	for began := time.Now(); len(w.times("tick", "ticks")) == ticks; time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatal("the ticking entity has not restarted")
		}
	}
}
