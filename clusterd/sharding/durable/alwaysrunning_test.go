package durable_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// roll notes who has started under which term.
type roll struct {
	mu     sync.Mutex
	terms  map[string][]string // by id
	refuse int                 // so many next starts
}

func (r *roll) of(id string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.terms[id]
}

// worker counts its starts and messages in its state.
type worker struct {
	r   *roll
	sum wrapperspb.Int64Value
}

func (w *worker) State() proto.Message { return &w.sum }

func (w *worker) Started(c *durable.Context) error {
	w.r.mu.Lock()
	defer w.r.mu.Unlock()
	if w.r.refuse > 0 {
		w.r.refuse--
		return errors.New("not now")
	}
	w.r.terms[c.ID()] = append(w.r.terms[c.ID()], sharding.Term(c))
	w.sum.Value++
	return nil
}

func (w *worker) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	c.Reply(wrapperspb.Int64(w.sum.Value))
	return nil
}

// TestDurableSingletonRunsAgain: what always runs, and what is remembered, starts without a
// message, with the state that it had, after its node was killed and after all were. Each
// time the term is higher.
func TestDurableSingletonRunsAgain(t *testing.T) {
	d, r := new(disks), &roll{terms: map[string][]string{}, refuse: 5}
	kind := func(name string) durable.Kind[*wrapperspb.Int64Value] {
		return durable.NewKind(name, func(string) durable.Behavior[*wrapperspb.Int64Value] { return &worker{r: r} })
	}
	boss, hands := kind("boss"), kind("hand")
	boss.Always, hands.Remember = []string{"boss"}, true
	config := func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4, Store: d.of(i), Idle: time.Second}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, boss, hands)}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		k.Eventually("the boss runs", func() bool { return len(r.of("boss")) == 1 })
		for i := range 10 {
			ref := durable.Ref(k.Node(1), hands, fmt.Sprint("h", i))
			if n, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(0)).Within(10*time.Second)); err != nil || n.Value != 1 {
				k.T.Errorf("h%d was started %v times, %v, want once", i, n, err)
			}
		}
		time.Sleep(10 * time.Second)
		if n := len(r.of("boss")); n != 1 {
			k.T.Errorf("an idle boss was started %d times", n)
		}
		for i := 1; i <= 3; i++ {
			k.Kill(i)
		}
		before := map[string]int{"boss": len(r.of("boss"))}
		for i := range 10 {
			before[fmt.Sprint("h", i)] = len(r.of(fmt.Sprint("h", i)))
		}
		for i := 1; i <= 3; i++ {
			k.Restart(i)
		}
		for id, n := range before {
			k.Eventually(id+" runs again", func() bool { return len(r.of(id)) > n })
			terms := r.of(id)
			for i := range terms[1:] {
				if terms[i] >= terms[i+1] {
					k.T.Errorf("%s started under %s, then under %s", id, terms[i], terms[i+1])
				}
			}
		}
	})
}

// TestDurableDaemons: of numbered entities that always run each of four nodes has its share, and
// of five when one has joined. That holds also where several of them are in one shard.
func TestDurableDaemons(t *testing.T) {
	for _, c := range []struct{ daemons, shards int }{{16, 128}, {16, 64}} {
		t.Run(fmt.Sprintf("%d in %d shards", c.daemons, c.shards), func(t *testing.T) {
			daemons := durable.NewKind("daemon", func(string) durable.Behavior[*wrapperspb.Int64Value] {
				return &worker{r: &roll{terms: map[string][]string{}}}
			})
			daemons.Always = sharding.Numbered(c.daemons)
			config := func(int) clusterd.Config {
				return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(durable.Config{Shards: c.shards}, daemons)}}
			}
			clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
				awaitShares(k, daemons.Always)
				k.Add()
				awaitShares(k, daemons.Always)
			})
		})
	}
}

// awaitShares waits until all nodes run as many of some daemons, to within one.
func awaitShares(k *clustertest.Kit, ids []string) {
	var got []int
	defer func() { k.T.Log("daemons by node:", got) }()
	k.Eventually("the daemons are even", func() bool {
		by := map[string]int{}
		for _, id := range ids {
			by[sharding.Home(k.Node(1), "daemon", id)]++
		}
		got = slices.Sorted(maps.Values(by))
		return by[""] == 0 && len(got) == k.Len() && got[len(got)-1]-got[0] <= 1
	})
}

// TestTermGrowsWithoutAStore: a database that has seen the former terms must accept the new ones.
func TestTermGrowsWithoutAStore(t *testing.T) {
	r := &roll{terms: map[string][]string{}}
	boss := durable.NewKind("boss", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &worker{r: r} })
	boss.Always = []string{"boss"}
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, boss)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		k.Restart(1)
		k.Eventually("the boss runs again", func() bool { return len(r.of("boss")) == 2 })
		if terms := r.of("boss"); terms[0] >= terms[1] {
			k.T.Errorf("started under %s, then under %s", terms[0], terms[1])
		}
	})
}
