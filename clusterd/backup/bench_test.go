package backup_test

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

var benchAccounts = flag.Int("accounts", 10000, "number of entities in BenchmarkPause")

// BenchmarkPause reports the slowest transfer of eight callers during a backup, and during an equally
// long time without one. Both are medians over the iterations.
func BenchmarkPause(b *testing.B) {
	node, agent := startRealNodes(b, 5)
	var created atomic.Int64
	var callers sync.WaitGroup
	for range 256 {
		callers.Go(func() {
			for i := created.Add(1) - 1; i < int64(*benchAccounts) && !b.Failed(); i = created.Add(1) - 1 {
				if err := credit.Call(b.Context(), node, fmt.Sprint(i), 1); err != nil {
					b.Error(err)
				}
			}
		})
	}
	callers.Wait()

	var with, without []time.Duration
	for b.Loop() {
		var took time.Duration
		with = append(with, slowestTransfer(b, node, func() {
			began := time.Now()
			want(b, agent.Stream(b.Context(), io.Discard), nil)
			took = time.Since(began)
		}))
		without = append(without, slowestTransfer(b, node, func() { time.Sleep(took) }))
	}
	for unit, times := range map[string][]time.Duration{"ms-with-backup": with, "ms-without": without} {
		slices.Sort(times)
		b.ReportMetric(times[len(times)/2].Seconds()*1000, unit)
	}
}

// slowestTransfer returns the highest latency of the transfers that it makes while f runs.
func slowestTransfer(b *testing.B, node *clusterd.Node, f func()) (result time.Duration) {
	var slowest [8]time.Duration
	var stopped atomic.Bool
	var callers sync.WaitGroup
	for i := range slowest {
		callers.Go(func() {
			for !stopped.Load() && !b.Failed() {
				began := time.Now()
				if err := pay.Call(b.Context(), node, fmt.Sprint(rand.N(*benchAccounts)), fmt.Sprint(rand.N(*benchAccounts))); err != nil {
					b.Error(err)
				}
				slowest[i] = max(slowest[i], time.Since(began))
			}
		})
	}
	defer func() { stopped.Store(true); callers.Wait(); result = slices.Max(slowest[:]) }()
	f()
	return
}

// startRealNodes starts a cluster on loopback and Pebble, and returns its last node.
func startRealNodes(b *testing.B, n int) (node *clusterd.Node, agent *backup.Agent) {
	var seeds []string
	for range n {
		data, err := datadir.Open(b.TempDir())
		want(b, err, nil)
		cfg := nodeWith(bank(data))
		cfg.Name, cfg.Listen, cfg.Seeds, cfg.FoundAlone = "bench", "127.0.0.1:0", seeds, seeds == nil
		started, err := clusterd.Start(b.Context(), cfg)
		want(b, err, nil)
		b.Cleanup(func() { started.Close() })
		want(b, started.Ready(b.Context()), nil)
		agent, err = backup.StartAgent(started, snapshots{"": data.Snapshot})
		want(b, err, nil)
		node, seeds = started, append(seeds, started.Self().Address)
	}
	return node, agent
}
