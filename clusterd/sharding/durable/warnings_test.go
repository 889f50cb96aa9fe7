package durable_test

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// warningLog collects the lines that nodes log at WARN and above.
type warningLog struct {
	mu    sync.Mutex
	lines []string
}

func (w *warningLog) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines = append(w.lines, string(line))
	return len(line), nil
}

// with returns the lines that contain all of the given parts.
func (w *warningLog) with(parts ...string) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.lines), func(line string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) })
	})
}

// wantOne checks that exactly one line contains all of the given parts.
func (w *warningLog) wantOne(t *testing.T, parts ...string) {
	t.Helper()
	if got := len(w.with(parts...)); got != 1 {
		t.Errorf("got %d lines with %q, want 1; the log is:\n%s", got, parts, strings.Join(w.with(), ""))
	}
}

// runLogged runs f on nodes with the given services, once their shards have settled.
func runLogged(t *testing.T, nodes int, f func(*clustertest.Kit, *warningLog), services ...clusterd.Service) {
	t.Helper()
	log := new(warningLog)
	logger := slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	clustertest.Run(t, nodes, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Logger: logger, Services: services}
	}, func(k *clustertest.Kit) {
		time.Sleep(15 * time.Second)
		f(k, log)
	})
}

// oneShard hosts kinds in a single shard with the given number of replicas.
func oneShard(replicas int, kinds ...durable.AnyKind) clusterd.Service {
	return durable.Host(durable.Config{Shards: 1, Replicas: replicas}, kinds...)
}

// primaryOfFirstShard returns the number of the node that runs shard 0.
func primaryOfFirstShard(k *clustertest.Kit) int {
	k.T.Helper()
	row, err := durable.RowOf(k.Node(1), 0)
	for i := 1; i <= k.Len(); i++ {
		if k.Address(i) == row.Primary {
			return i
		}
	}
	k.T.Fatalf("shard 0 has no primary: %+v, %v", row, err)
	return 0
}
