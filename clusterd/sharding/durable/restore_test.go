package durable_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// put gives a node another disk at its next start.
func (d *disks) put(i int, m *store.Memory) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.m[i] = m
}

// TestOldCopyLosesNothing: what nodes 1 and 3 acknowledged while 2 was away is on node 3
// alone once an old copy has taken the place of node 1's disk. Nodes 1 and 2 are a
// majority, and must not go on without it.
func TestOldCopyLosesNothing(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 4, Rebuild: time.Hour}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		old := d.of(1).Copy()
		k.Kill(2)
		bumps(k, 1, 20, 2)
		k.Kill(1)
		k.Kill(3)
		d.put(1, old)
		k.Restart(1)
		k.Restart(2)
		k.Eventually("nodes 1 and 2 are a cluster", func() bool { return len(k.Up(1)) == 2 && len(k.Up(2)) == 2 })
		time.Sleep(20 * time.Second)
		for i := range 20 {
			if got, err := addWithin(k, 2, fmt.Sprint("c", i), 0, 100*time.Millisecond); err == nil && got != 2 {
				t.Fatalf("c%d: got %d, 2 was acknowledged", i, got)
			}
		}
		if s, err := durable.StatusOf(k.Node(1)); err != nil || s.Recovering == 0 {
			t.Errorf("status of node 1: got %+v, %v, want replicas that have to recover", s, err)
		}
		k.Restart(3)
		bumps(k, 2, 20, 3)
		k.Eventually("node 1 is complete", func() bool {
			s, err := durable.StatusOf(k.Node(1))
			return err == nil && s.Recovering == 0 && !old.Copied()
		})
		k.Kill(3)
		bumps(k, 1, 20, 4)
	})
}

// TestAllStoresAreCopies: an operator put back old copies of all disks. The newest of
// them holds, and the cluster continues from there.
func TestAllStoresAreCopies(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 4}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		time.Sleep(time.Second)
		old := []*store.Memory{d.of(1).Copy(), d.of(2).Copy()}
		bumps(k, 1, 20, 2)
		time.Sleep(time.Second)
		old = append(old, d.of(3).Copy())
		bumps(k, 1, 20, 3)
		for i := 1; i <= 3; i++ {
			k.Kill(i)
			d.put(i, old[i-1])
		}
		for i := 1; i <= 3; i++ {
			k.Restart(i)
		}
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 3)
	})
}

// TestStoreInUseIsRefused: a node is started with a copy of another one's store.
func TestStoreInUseIsRefused(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 4}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		d.put(4, d.of(1).Copy())
		k.Add()
		k.Eventually("node 4 says that its store is in use", func() bool {
			s, err := durable.StatusOf(k.Node(4))
			return err == nil && errors.Is(s.Fault, durable.ErrStoreInUse)
		})
		bumps(k, 4, 20, 2)
		bumps(k, 1, 20, 3)
		for i := 1; i <= 3; i++ {
			if s, err := durable.StatusOf(k.Node(i)); err != nil || s.Fault != nil {
				t.Errorf("node %d: got %+v, %v", i, s, err)
			}
		}
	})
}

// TestRestore: from copies that were made one after the other, while changes went on,
// comes a cluster of another size. It has what was acknowledged before the first copy,
// each shard at one moment, and nothing to do with the cluster that the copies are from.
func TestRestore(t *testing.T) {
	d := new(disks)
	var copies []store.Store
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		for round := range int64(30) {
			bumps(k, 1, 20, round+1)
			if round >= 27 {
				copies = append(copies, d.of(int(round)-26).Copy())
			}
		}
	})
	for n, want := range []int{1: 8, 2: 0, 3: 0} {
		if got, err := durable.UncertainShards(copies[:n]); n > 0 && (err != nil || got != want) {
			t.Errorf("with %d copies of 3 nodes %d shards may lack something, %v; want %d", n, got, err, want)
		}
	}
	if got, err := durable.UncertainShards([]store.Store{copies[0], copies[0]}); err != nil || got != 8 {
		t.Errorf("with two copies of one node %d shards may lack something, %v; want 8", got, err)
	}
	for _, n := range []int{1, 2, 4} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			fresh, into, calls := new(disks), []store.Store(nil), 0
			for i := range n {
				into = append(into, fresh.of(i+1))
			}
			err := durable.Restore(t.Context(), into, copies, func(done, all int) {
				if calls++; done != calls || all != 8 {
					t.Errorf("progress %d of %d after %d calls", done, all, calls)
				}
			})
			if err != nil {
				t.Fatal(err)
			}
			clustertest.Run(t, n, hosts(fresh, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
				for i := range 20 {
					if got, err := add(k, 1, fmt.Sprint("c", i), 0); err != nil || got < 28 || got > 30 {
						t.Errorf("c%d: got %d, %v, want 28 to 30", i, got, err)
					}
				}
				for n := n; n < 3; n++ {
					k.Add()
				}
				settled(k, 3, []int{1, 2, 3, 4}[:max(n, 3)]...)
				k.Kill(2)
				k.Eventually("it goes on after a crash", func() bool { _, err := add(k, 1, "c0", 1); return err == nil })
			})
		})
	}
}

// TestRestoreRefuses what would make half a cluster, or write over one.
func TestRestoreRefuses(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 4, hosts(d, durable.Config{Shards: 8, Replicas: 1}), func(k *clustertest.Kit) {
		settled(k, 1, 1, 2, 3, 4)
	})
	var other disks
	clustertest.Run(t, 1, hosts(&other, durable.Config{Shards: 8, Replicas: 1}), func(k *clustertest.Kit) { settled(k, 1, 1) })
	nameless := other.of(1).Copy()
	if err := nameless.Apply([]store.Op{store.Delete([]byte("mcharter"))}, true); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name         string
		into, copies []store.Store
		want         string
	}{
		{"nothing", []store.Store{new(store.Memory)}, nil, "no copy"},
		{"nowhere", nil, []store.Store{d.of(1)}, "no store to restore into"},
		{"empty copy", []store.Store{new(store.Memory)}, []store.Store{new(store.Memory)}, "never joined a cluster"},
		{"in use", []store.Store{d.of(2)}, []store.Store{d.of(1)}, "not empty"},
		{"a part", []store.Store{new(store.Memory)}, []store.Store{d.of(1)}, "add the copies of more nodes"},
		{"no identity", []store.Store{new(store.Memory)}, []store.Store{d.of(1), nameless}, "copy 2 has shards of an unknown cluster"},
		{"two clusters", []store.Store{new(store.Memory)}, []store.Store{d.of(1), other.of(1)}, "belongs to other data"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if err := durable.Restore(t.Context(), c.into, c.copies, nil); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

// TestFormerReplicaIsNoCopy: the folder of a node that the shards have left says nothing of
// what was acknowledged since. With it and one of three voters a write may be missing.
func TestFormerReplicaIsNoCopy(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 4}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		k.Kill(3)
		k.Add()
		time.Sleep(20 * time.Second)
		settled(k, 3, 1, 2, 4)
		k.Kill(2)
		bumps(k, 1, 20, 1)
	})
	if got, err := durable.UncertainShards([]store.Store{d.of(2), d.of(3)}); err != nil || got != 4 {
		t.Errorf("%d shards may lack something, %v; want 4", got, err)
	}
}

// TestTermAfterARestore: a database has seen the terms of primaries that came after the backup.
// It must not take the restored cluster for a former home.
func TestTermAfterARestore(t *testing.T) {
	r := &roll{terms: map[string][]string{}}
	boss := durable.NewKind("boss", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &worker{r: r} })
	boss.Always = []string{"boss"}
	run := func(d *disks, f func(k *clustertest.Kit)) {
		clustertest.Run(t, 1, func(i int) clusterd.Config {
			cfg := durable.Config{Shards: 1, Replicas: 1, Store: d.of(i)}
			return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, boss)}}
		}, f)
	}
	starts := func(k *clustertest.Kit, n int) {
		k.Eventually("it starts", func() bool { return len(r.of("boss")) >= n })
	}
	old, fresh := new(disks), new(disks)
	run(old, func(k *clustertest.Kit) {
		starts(k, 1)
		backup := old.of(1).Copy()
		for n := 2; n <= 3; n++ {
			k.Restart(1)
			starts(k, n)
		}
		if err := durable.Restore(k.T.Context(), []store.Store{fresh.of(1)}, []store.Store{backup}, nil); err != nil {
			k.T.Fatal(err)
		}
	})
	run(fresh, func(k *clustertest.Kit) { starts(k, 4) })
	if terms := r.of("boss"); len(terms) != 4 || terms[3] <= terms[2] {
		t.Errorf("got the terms %v, want the fourth, of the restored cluster, to be the highest", terms)
	}
}

// A node that crashes again and again, each time with a new disk, takes no shard from the two that
// run throughout. It is lost just when it has become a voter.
func TestCrashLoopWithNewDisks(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		k.Slow(1, 2, 10*time.Millisecond)
		k.Kill(3)
		d.lose(3)
		k.Restart(3)
		await := func(ok func(durable.Row) bool) {
			for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
				if rows, _ := durable.Table(k.Node(1)); slices.ContainsFunc(rows, ok) {
					return
				} else if time.Now().After(end) {
					t.Fatalf("the rows stay %+v", rows)
				}
			}
		}
		await(func(r durable.Row) bool { return r.Filling > 0 })
		await(func(r durable.Row) bool { return slices.Contains(r.Replicas, k.Address(3)) })
		k.Kill(3)
		bumps(k, 1, 20, 2)
	})
}

// TestNewerStoreStartsLate: the copies have never heard of node 4, and have gone on without it. Its
// replicas have another history. It must not show, and an empty store lets the node take part again.
func TestNewerStoreStartsLate(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 8, Expect: 3}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		old := []*store.Memory{d.of(1).Copy(), d.of(2).Copy(), d.of(3).Copy()}
		k.Add()
		settled(k, 3, 1, 2, 3, 4)
		bumps(k, 1, 20, 2)
		bumps(k, 1, 20, 3)
		for i := 1; i <= 4; i++ {
			k.Kill(i)
		}
		for i, m := range old {
			d.put(i+1, m)
			k.Restart(i + 1)
		}
		settled(k, 3, 1, 2, 3)
		k.Restart(4)
		time.Sleep(10 * time.Second)
		bumps(k, 4, 20, 2)
		k.Kill(4)
		d.lose(4)
		k.Restart(4)
		settled(k, 3, 1, 2, 3, 4)
		bumps(k, 4, 20, 3)
	})
}

// TestTablesOutliveARestore: the only replicas of some shards go back by many terms. The other nodes
// keep running, and must believe the rows of these shards again.
func TestTablesOutliveARestore(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 4, Replicas: 1, Expect: 3}), func(k *clustertest.Kit) {
		settled(k, 1, 1, 2, 3)
		bumps(k, 1, 20, 1)
		old := d.of(2).Copy()
		for restarts := 15; restarts >= 0; restarts-- {
			if k.Kill(2); restarts == 0 {
				d.put(2, old)
			}
			k.Restart(2)
			time.Sleep(10 * time.Second)
		}
		if err := k.Node(2).Close(); err != nil {
			k.T.Error(err)
		}
		settled(k, 1, 1, 3)
		bumps(k, 1, 20, 2)
	})
}

// TestUnfinishedRestoreIsRefused: the node would form a healthy cluster without the data.
func TestUnfinishedRestoreIsRefused(t *testing.T) {
	var old, restored disks
	cfg := durable.Config{Shards: 4, Replicas: 1}
	clustertest.Run(t, 1, hosts(&old, cfg), func(k *clustertest.Kit) { settled(k, 1, 1) })
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err := durable.Restore(ctx, []store.Store{restored.of(1)}, []store.Store{old.of(1)}, func(_, _ int) { cancel() })
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want Canceled", err)
	}
	node := hosts(&restored, cfg)(1)
	node.Name, node.Listen, node.FoundAlone = "restored", "127.0.0.1:0", true
	n, err := clusterd.Start(t.Context(), node)
	if err == nil {
		n.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "restore did not end") {
		t.Errorf("got %v, want a refusal", err)
	}
}
