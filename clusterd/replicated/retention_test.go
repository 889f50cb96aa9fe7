package replicated_test

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

// crowded shortens the retention to its minimum of ten minutes, as counters with too many parts do.
func crowded(configure func(int) clusterd.Config) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		cfg := configure(i)
		cfg.Services = append(cfg.Services, endlessGarbage{})
		return cfg
	}
}

type endlessGarbage struct{}

func (endlessGarbage) Install(n *clusterd.Node) error {
	tables.Of(n).Watch("test/garbage", &tables.Watcher{Garbage: func(*gossipstore.Machine) int { return math.MaxInt32 }})
	return nil
}

// wantKeys checks the number of a node's keys, tombstones included.
func wantKeys(k *clustertest.Kit, node, want int) {
	k.T.Helper()
	if s, err := replicated.StatsOf(k.Node(node)); s.Keys != want || err != nil {
		k.T.Errorf("node %d: got %d keys and %v, want %d", node, s.Keys, err, want)
	}
}

func TestMapSurvivesAPartition(t *testing.T) {
	clustertest.Run(t, 3, storedIn([]*store.Memory{{}, {}, {}}), func(k *clustertest.Kit) {
		healthy(k, 3)
		must(k, names.At(k.Node(3)).SetAt(k.T.Context(), replicated.All, "deleted", "v"))
		time.Sleep(6 * time.Minute)
		k.Split([]int{1, 2}, []int{3})
		time.Sleep(6 * time.Minute)
		must(k, errors.Join(names.At(k.Node(3)).Set("added", "v"), names.At(k.Node(3)).Delete("deleted")))
		time.Sleep(time.Minute)
		k.HealAll()
		time.Sleep(time.Minute)
		wantData(k, "map[added:v] 0  ", 1, 2, 3)
	})
}

// countAndSplit lets each of three nodes add 100, and then cuts off the third.
func countAndSplit(k *clustertest.Kit) {
	healthy(k, 3)
	for i := 1; i <= 3; i++ {
		must(k, hits.At(k.Node(i)).Add(100))
	}
	time.Sleep(time.Minute)
	k.Split([]int{1, 2}, []int{3})
}

func TestCounterSurvivesAPartition(t *testing.T) {
	longtest.Only(t)
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		countAndSplit(k)
		for range 45 {
			must(k, hits.At(k.Node(3)).Add(1))
			time.Sleep(time.Minute)
		}
		k.HealAll()
		time.Sleep(time.Minute)
		wantData(k, "map[] 345  ", 1, 2, 3)
	})
}

func TestCounterCountsNothingTwice(t *testing.T) {
	longtest.Only(t)
	clustertest.Run(t, 3, storedIn([]*store.Memory{{}, {}, {}}), func(k *clustertest.Kit) {
		countAndSplit(k)
		time.Sleep(10 * time.Second)
		must(k, hits.At(k.Node(3)).Add(1))
		time.Sleep(45 * time.Minute)
		for i := 1; i <= 3; i++ {
			k.Kill(i)
		}
		k.HealAll()
		for i := 1; i <= 3; i++ {
			k.Restart(i)
			hits.At(k.Node(i)).Value()
		}
		time.Sleep(3 * time.Minute)
		wantData(k, "map[] 301  ", 1, 2, 3)
	})
}

// A node writes a key and crashes. The others delete the key, and restart twice before that node returns.
func TestDeletedKeyStaysDeleted(t *testing.T) {
	longtest.Only(t)
	clustertest.Run(t, 3, storedIn([]*store.Memory{{}, {}, {}}), func(k *clustertest.Kit) {
		healthy(k, 3)
		time.Sleep(30 * time.Second)
		must(k, names.At(k.Node(3)).SetAt(k.T.Context(), replicated.All, "revoked", "v"))
		k.Kill(3)
		time.Sleep(30 * time.Second)
		must(k, names.At(k.Node(1)).DeleteAt(k.T.Context(), replicated.All, "revoked"))
		for _, pause := range []time.Duration{time.Minute, 25 * time.Minute} {
			time.Sleep(pause)
			k.Kill(1)
			k.Kill(2)
			k.Restart(1)
			k.Restart(2)
		}
		time.Sleep(time.Minute)
		k.Restart(3)
		time.Sleep(time.Minute)
		wantData(k, "map[] 0  ", 1, 2, 3)
	})
}
