package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/seedjoin/member"
)

// stored is a service whose data needs a finalized version of the protocol.
type stored uint32

func (s stored) Install(n *clusterd.Node) error { return n.ServiceHandle().RequireProtocol(uint32(s)) }

// allFinalized reports whether exactly this version is finalized at the first three nodes.
func allFinalized(k *clustertest.Kit, version uint32) bool {
	return k.Node(1).Finalized() == version && k.Node(2).Finalized() == version && k.Node(3).Finalized() == version
}

// releases simulates a release with protocol version 5 on all nodes that are not older.
func releases(older map[int]bool, more func(int, *clusterd.Config)) func(int) clusterd.Config {
	return quietly(func(i int, c *clusterd.Config) {
		c.Harness.Protocol = 5
		if older[i] {
			c.Harness.Protocol = 4
		}
		if more != nil {
			more(i, c)
		}
	})
}

const refusedAsOlder = "this node speaks 4, the cluster 5; its upgrade was finalized"

func TestNewClusterIsFinalized(t *testing.T) {
	clustertest.Run(t, 3, releases(map[int]bool{4: true}, nil), func(k *clustertest.Kit) {
		for _, when := range []string{"at first", "after a full restart"} {
			if !allFinalized(k, member.Protocol) {
				k.T.Errorf("%s: got version %d finalized, want %d", when, k.Node(1).Finalized(), member.Protocol)
			}
			restartAll(k)
		}
		if why := refusal(k, k.Begin()); !strings.Contains(why, refusedAsOlder) {
			k.T.Errorf("got %q, want %q", why, refusedAsOlder)
		}
	})
}

func restartAll(k *clustertest.Kit) {
	for i := 1; i <= 3; i++ {
		k.Kill(i)
	}
	for i := 1; i <= 3; i++ {
		k.Restart(i)
	}
	k.Settle()
}

// Without a store, an upgrade stays unfinalized for as long as the cluster runs. A full restart forms a new cluster.
func TestUpgradeWithoutStore(t *testing.T) {
	older := map[int]bool{1: true, 2: true, 3: true}
	clustertest.Run(t, 3, releases(older, nil), func(k *clustertest.Kit) {
		for step := range 6 { // in the second round, no node has met the old release
			i := step%3 + 1
			older[i] = false
			k.Restart(i)
			k.Settle()
			if !allFinalized(k, 4) {
				k.T.Fatalf("step %d has finalized the upgrade", step)
			}
		}
		restartAll(k)
		if !allFinalized(k, 5) {
			k.T.Errorf("got version %d after a full restart, want 5", k.Node(1).Finalized())
		}
	})
}

// A seed without data cannot tell a new cluster from an upgraded one that restarts.
func TestSeedWithoutDataDoesNotFinalize(t *testing.T) {
	cfg := releases(map[int]bool{3: true}, func(i int, c *clusterd.Config) {
		if i == 2 {
			c.Services = []clusterd.Service{stored(4)}
		}
	})
	clustertest.Run(t, 1, cfg, func(k *clustertest.Kit) {
		time.Sleep(time.Minute)
		k.Add()
		k.Add() // a rollback
		k.Settle()
		if !allFinalized(k, 4) {
			k.T.Errorf("got version %d finalized, want 4", k.Node(1).Finalized())
		}
	})
}

// Once a store or an operator has required the version of a new cluster, older data cannot lower it.
func TestRequiredVersionOfNewClusterStays(t *testing.T) {
	for name, require := range map[string]func(*clusterd.Node) error{
		"store":    func(n *clusterd.Node) error { return n.ServiceHandle().RequireProtocol(n.Finalized()) },
		"operator": func(n *clusterd.Node) error { return n.FinalizeUpgrade(context.Background()) },
	} {
		cfg := releases(nil, func(i int, c *clusterd.Config) {
			if i == 3 {
				c.Services = []clusterd.Service{stored(4)}
			}
		})
		clustertest.Run(t, 2, cfg, func(k *clustertest.Kit) {
			if err := require(k.Node(2)); err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(time.Second)
			k.Restart(2)
			k.Add()
			k.Settle()
			if !allFinalized(k, 5) {
				k.T.Errorf("%s: got version %d finalized, want 5", name, k.Node(1).Finalized())
			}
		})
	}
}

func TestFinalizeUpgrade(t *testing.T) {
	older := map[int]bool{1: true, 2: true, 3: true}
	cfg := releases(older, func(_ int, c *clusterd.Config) { c.Meta = map[string]string{"rack": "7"} })
	clustertest.Run(t, 3, cfg, func(k *clustertest.Kit) {
		restart := func(i int, old bool) {
			older[i] = old
			k.Restart(i)
			k.Settle()
		}
		for i := 1; i <= 3; i++ {
			restart(i, false)
		}

		// Until the upgrade is finalized, a node can be rolled back, and then holds up the finalization.
		restart(2, true)
		if err := k.Node(1).FinalizeUpgrade(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		restart(2, false)
		if !allFinalized(k, 4) {
			k.T.Fatal("a call beside an older member has finalized version 5")
		}

		if err := k.Node(1).FinalizeUpgrade(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		k.Eventually("every node knows", func() bool { return allFinalized(k, 5) })
		for _, m := range k.Node(1).View().Members {
			if len(m.Info.Meta) != 1 || m.Info.Meta[0] != (member.Pair{Key: "rack", Value: "7"}) {
				k.T.Errorf("%s: users see the metadata %q", m.Address, m.Info.Meta)
			}
		}
		if err := k.Node(3).FinalizeUpgrade(k.T.Context()); err != nil {
			k.T.Errorf("again: %v", err)
		}

		// A newcomer learns it, and an older node reads why it is not let in.
		if i := k.Add(); k.Node(i).Finalized() != 5 {
			k.T.Errorf("got version %d finalized at a newcomer, want 5", k.Node(i).Finalized())
		}
		older[5] = true
		if why := refusal(k, k.Begin()); !strings.Contains(why, refusedAsOlder) {
			k.T.Errorf("got %q, want %q", why, refusedAsOlder)
		}
	})
}

func TestFinalizeUpgradesByThemselves(t *testing.T) {
	older := map[int]bool{2: true}
	cfg := releases(older, func(_ int, c *clusterd.Config) { c.FinalizeUpgrades = true })
	clustertest.Run(t, 1, cfg, func(k *clustertest.Kit) {
		if got := k.Node(1).Finalized(); got != 5 {
			k.T.Errorf("got version %d finalized in a new cluster, want 5", got)
		}
		if why := refusal(k, k.Begin()); !strings.Contains(why, refusedAsOlder) {
			k.T.Errorf("got %q, want %q", why, refusedAsOlder)
		}
	})

	older[1], older[3] = true, true
	clustertest.Run(t, 3, cfg, func(k *clustertest.Kit) {
		for i := 1; i <= 3; i++ {
			k.Settle()
			if k.Node(1).Finalized() != 4 {
				k.T.Fatalf("finalized before node %d has the new release", i)
			}
			older[i] = false
			k.Restart(i)
		}
		k.Eventually("finalized at all", func() bool { return allFinalized(k, 5) })
	})
}

// After a restart of all nodes the version comes back from what is stored, and a node
// with such data is kept out of a cluster that has older members.
func TestStoredDataNeedsItsProtocol(t *testing.T) {
	older := map[int]bool{}
	cfg := releases(older, func(i int, c *clusterd.Config) {
		if i == 3 {
			c.Services = []clusterd.Service{stored(5)}
		}
	})
	clustertest.Run(t, 3, cfg, func(k *clustertest.Kit) {
		k.Eventually("every node knows", func() bool { return allFinalized(k, 5) })
	})

	older[1] = true
	clustertest.Run(t, 2, cfg, func(k *clustertest.Kit) {
		k.Settle()
		if why := refusal(k, k.Begin()); !strings.Contains(why, "this node speaks 5, the cluster 4; this node's stored data requires") {
			k.T.Errorf("got %q", why)
		}
	})

	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	_, err := clusterd.Start(ctx, clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{stored(9)},
	})
	if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("needs protocol version 9, and this release speaks versions up to %d", member.Protocol)) {
		t.Errorf("got %v, want data of a newer release refused with both versions", err)
	}
}

// TestFinalizeWithoutAQuorum: what cannot be undone does not happen long after it has failed.
func TestFinalizeWithoutAQuorum(t *testing.T) {
	upgraded := releases(nil, func(_ int, c *clusterd.Config) { c.Services = []clusterd.Service{stored(4)} })
	clustertest.Run(t, 3, upgraded, func(k *clustertest.Kit) {
		k.Settle()
		n := k.Node(1)
		finalize := func(within time.Duration) error {
			ctx, cancel := context.WithTimeout(k.T.Context(), within)
			defer cancel()
			return n.FinalizeUpgrade(ctx)
		}
		split := func() {
			k.Split([]int{1}, []int{2}, []int{3})
			k.Eventually("n1 has no quorum", func() bool { return !n.MayAct() && len(k.Up(1)) == 1 })
		}
		split()
		if err := finalize(time.Second); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the context's error", err)
		}
		k.HealAll()
		time.Sleep(time.Minute)
		if got := n.Finalized(); got != 4 {
			t.Errorf("protocol %d was finalized after the call had failed", got)
		}
		split()
		time.AfterFunc(time.Second, k.HealAll)
		if err := finalize(time.Minute); err != nil || n.Finalized() != 5 {
			t.Errorf("a call that waits for the quorum: got %v and protocol %d", err, n.Finalized())
		}
	})
}

// TestFinalizeAtEachStart upgrades a program that calls FinalizeUpgrade whenever a node has started.
func TestFinalizeAtEachStart(t *testing.T) {
	speaks := map[int]uint32{1: 4, 2: 4, 3: 4}
	clustertest.Run(t, 3, quietly(func(i int, c *clusterd.Config) { c.Harness.Protocol = speaks[i] }), func(k *clustertest.Kit) {
		for i, want := range []uint32{4, 4, 5} {
			node := i + 1
			speaks[node] = 5
			k.Restart(node)
			k.Settle()
			if err := k.Node(node).FinalizeUpgrade(k.T.Context()); err != nil || k.Node(node).Finalized() != want {
				k.T.Fatalf("node %d: got version %d, %v; want %d", node, k.Node(node).Finalized(), err, want)
			}
			k.Eventually("every node knows", func() bool { return allFinalized(k, want) })
		}
	})
}

// TestFinalizeBeforeJoining: a node whose stored data is finalized need not be a member yet.
func TestFinalizeBeforeJoining(t *testing.T) {
	cfg := releases(nil, func(_ int, c *clusterd.Config) { c.Services = []clusterd.Service{stored(5)} })
	clustertest.Run(t, 1, cfg, func(k *clustertest.Kit) {
		k.Freeze(1)
		defer k.Thaw(1)
		n := k.Node(k.Begin())
		if err := n.FinalizeUpgrade(k.T.Context()); err != nil || n.Finalized() != 5 {
			k.T.Errorf("got version %d, %v; want 5", n.Finalized(), err)
		}
	})
}
