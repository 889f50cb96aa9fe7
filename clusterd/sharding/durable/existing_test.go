package durable_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const creationMessage = "creating a new, empty store"

// threeSeeds configures hosts with the seeds n1 to n3. Those that existing selects forbid a new store.
func threeSeeds(d *disks, log *warningLog, symmetric bool, existing func(node int) bool) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		cfg := withSeeds(hosts(d, durable.Config{Shards: 4, Existing: existing(i)})(i), symmetric, "n1:1", "n2:1", "n3:1")
		cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
		return cfg
	}
}

func wantWaitForData(k *clustertest.Kit, nodes ...int) {
	k.T.Helper()
	for _, i := range nodes {
		s, err := durable.StatusOf(k.Node(i))
		if err != nil || s.Founded || !strings.Contains(s.Waiting, "start a node that has the data, or restore a backup") || k.Node(i).Healthy() == nil {
			k.T.Errorf("node %d: got %+v, %v and the health %v, want a wait for the data", i, s, err, k.Node(i).Healthy())
		}
	}
}

// Two seeds lose their disks, and restart with a new node. The third seed has the data, but is slow.
func TestEmptyNodesWithExistingDoNotOutwaitASeed(t *testing.T) {
	for _, symmetric := range []bool{false, true} {
		t.Run(fmt.Sprint("Symmetric=", symmetric), func(t *testing.T) {
			d, log, installed := new(disks), new(warningLog), false
			clustertest.Run(t, 3, threeSeeds(d, log, symmetric, func(int) bool { return installed }), func(k *clustertest.Kit) {
				bumps(k, 1, 4, 1)
				installed = true
				k.Freeze(3)
				for i := 1; i <= 2; i++ {
					k.Kill(i)
					d.lose(i)
				}
				k.Restart(1)
				k.Restart(2)
				k.Begin()
				time.Sleep(150 * time.Second)
				if got, err := add(k, 1, "c0", 1); err == nil {
					k.T.Errorf("got the acknowledged sum %d from empty disks, want an error", got)
				}
				wantWaitForData(k, 1, 2, 4)
				log.wantOne(k.T, creationMessage)
			})
		})
	}
}

func TestAnyHostWithExistingForbidsANewStore(t *testing.T) {
	for node := 1; node <= 3; node++ {
		d, log, forbids := new(disks), new(warningLog), node
		clustertest.Run(t, 3, threeSeeds(d, log, true, func(i int) bool { return i == forbids }), func(k *clustertest.Kit) {
			time.Sleep(10 * time.Second)
			wantWaitForData(k, 1, 2, 3)
			if len(log.with("level=WARN", k.Address(node)+" forbids a new store")) == 0 || len(log.with(creationMessage)) > 0 {
				k.T.Errorf("the log does not say that node %d forbids a new store:\n%s", node, log.with())
			}
			forbids = 0
			mustLeave(k, node)
			k.Restart(node)
			settled(k, 3, 1, 2, 3)
			log.wantOne(k.T, creationMessage)
		})
	}
}

func TestExistingJoinsARestoredStore(t *testing.T) {
	old, d, log := new(disks), new(disks), new(warningLog)
	clustertest.Run(t, 3, hosts(old, durable.Config{Shards: 4}), func(k *clustertest.Kit) { bumps(k, 1, 20, 1) })
	clustertest.Run(t, 3, threeSeeds(d, log, true, func(int) bool { return true }), func(k *clustertest.Kit) {
		time.Sleep(150 * time.Second)
		wantWaitForData(k, 1, 2, 3)
		mustLeave(k, 3)
		d.lose(3)
		if err := durable.Restore(k.T.Context(), []store.Store{d.of(3)}, []store.Store{old.of(1), old.of(2)}, nil); err != nil {
			k.T.Fatal(err)
		}
		k.Restart(3)
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 2)

		k.Kill(1)
		d.lose(1)
		k.Restart(1)
		settled(k, 3, 1, 2, 3, k.Add())
		bumps(k, 1, 20, 3)
		for i := 1; i <= 4; i++ {
			k.Eventually("the node is ready", func() bool { return k.Node(i).Healthy() == nil })
		}
		if lines := log.with(creationMessage); len(lines) > 0 {
			k.T.Errorf("got %q, want no new store", lines)
		}
	})
}

func withSeeds(cfg clusterd.Config, symmetric bool, seeds ...string) clusterd.Config {
	cfg.Seeds, cfg.Symmetric = seeds, symmetric
	return cfg
}
