package backup_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const accountCount = 16

// load makes random transfers, while one client increments a row of counters in turn.
type load struct {
	increments atomic.Int64 // those that were acknowledged
	stopped    atomic.Bool
	clients    sync.WaitGroup
}

func startLoad(c cluster) *load {
	l, node, ctx := new(load), c.Node(1), c.T.Context()
	repeat := func(call func() error) {
		l.clients.Go(func() {
			for ; !l.stopped.Load(); time.Sleep(time.Millisecond) {
				if err := call(); err != nil {
					c.T.Errorf("a call failed during the backups: %v", err)
					return
				}
			}
		})
	}
	for seed := range uint64(6) {
		r := rand.New(rand.NewPCG(seed, 0))
		repeat(func() error {
			return pay.Call(ctx, node, fmt.Sprint("account", r.IntN(accountCount)), fmt.Sprint("account", r.IntN(accountCount)))
		})
	}
	repeat(func() error {
		defer l.increments.Add(1)
		return credit.Call(ctx, node, fmt.Sprint("counter", l.increments.Load()%accountCount), 1)
	})
	return l
}

func (l *load) stop() { l.stopped.Store(true); l.clients.Wait() }

// takenBackup is a stream, with the number of increments that were acknowledged before it began.
type takenBackup struct {
	stream     []byte
	increments int
}

func (l *load) backUp(c cluster, node int) takenBackup {
	before := l.increments.Load()
	return takenBackup{c.stream(node), int(before)}
}

// check restores the backup. The accounts must add up to 0, and the counters must show a prefix of the
// client's writes.
func (b takenBackup) check(t *testing.T) {
	saved, err := backup.Save(t.Context(), bytes.NewReader(b.stream), t.TempDir(), backup.SaveOptions{})
	want(t, err, nil)
	dir := t.TempDir()
	want(t, saved.Restore(t.Context(), []string{dir}, backup.Options{}), nil)
	b.checkStore(t, loadStore(t, dir))
}

func (b takenBackup) checkStore(t *testing.T, data store.Store) {
	runCluster(t, 1, func(int) clusterd.Config { return nodeWith(bank(data)) }, nil, func(c cluster) {
		read := func(prefix string) (values []int, sum int) {
			for i := range accountCount {
				n, err := balance.Call(c.T.Context(), c.Node(1), fmt.Sprint(prefix, i), entity.None{})
				want(c.T, err, nil)
				values, sum = append(values, n), sum+n
			}
			return values, sum
		}
		counters, increments := read("counter")
		for i, n := range counters {
			if n != (increments+accountCount-1-i)/accountCount || increments < max(b.increments, 1) {
				c.T.Fatalf("got counters %v, want at least the first %d increments, without a gap", counters, b.increments)
			}
		}
		time.Sleep(5 * time.Second) // the outboxes are delivered
		if values, sum := read("account"); sum != 0 {
			c.T.Errorf("got balances %v with a total of %d, want 0", values, sum)
		}
	})
}

// runLoad runs f on five busy nodes. Their links differ, so requests reach them at different moments.
func runLoad(t *testing.T, f func(cluster, *load) []takenBackup) {
	var taken []takenBackup
	runCluster(t, 5, bankInMemory, nil, func(c cluster) {
		for a := 1; a <= 5; a++ {
			for b := a + 1; b <= 5; b++ {
				c.Slow(a, b, time.Duration(1+a*b%4*6)*time.Millisecond)
			}
		}
		l := startLoad(c)
		defer l.stop()
		c.Eventually("the load runs", func() bool { return l.increments.Load() > 0 })
		taken = f(c, l)
	})
	for _, b := range taken {
		b.check(t)
	}
}

func TestBackupsDuringTransfers(t *testing.T) {
	runLoad(t, func(c cluster, l *load) (taken []takenBackup) {
		for i := range longtest.Pick(5, 20) {
			if taken = append(taken, l.backUp(c, 1+i%5)); c.T.Failed() {
				break
			}
		}
		return taken
	})
}

func TestBackupsWhilePrimariesChange(t *testing.T) {
	longtest.OrRace(t)
	runLoad(t, func(c cluster, l *load) []takenBackup {
		taken := make([]takenBackup, 2*longtest.Pick(1, 4))
		for i := 0; i < len(taken); i += 2 {
			var concurrent sync.WaitGroup
			concurrent.Go(func() { taken[i] = l.backUp(c, 1) })
			concurrent.Go(func() { taken[i+1] = l.backUp(c, 2) })
			for node := 1; node <= 5; node++ {
				_ = durable.Transfer(c.T.Context(), c.Node(1), uint16(i*2048), c.Address(node)) // two nodes have no replica
			}
			concurrent.Wait()
		}
		c.Kill(5)
		return append(taken, l.backUp(c, 1))
	})
}

// The coordinator dies at each stage of the cut. Writes must resume without it.
func TestWritesResumeWithoutCoordinator(t *testing.T) {
	const latency = 50 * time.Millisecond
	cfg := func(i int) clusterd.Config {
		if i == 4 {
			return nodeWith()
		}
		return bankInMemory(i)
	}
	var longest time.Duration
	for hops := range time.Duration(4) {
		runCluster(t, 4, cfg, nil, func(c cluster) {
			c.stream(4) // opens the connections
			for i := 1; i <= 3; i++ {
				c.Slow(4, i, latency)
			}
			var coordinator sync.WaitGroup
			defer coordinator.Wait()
			coordinator.Go(func() { _ = c.agents[4].Stream(c.T.Context(), new(bytes.Buffer)) })
			time.Sleep((4+hops)*latency + latency/2)
			c.Kill(4)
			began := time.Now()
			want(c.T, credit.Call(c.T.Context(), c.Node(1), "ada", 1), nil)
			longest = max(longest, time.Since(began))
		})
	}
	if longest < time.Second/2 || longest > time.Second {
		t.Errorf("the longest write took %v, want nearly the limit of one second", longest)
	}
}
