package ring_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

// TestRejoinOfANewCluster: two nodes restart behind a cut and form a new cluster, which counts its views
// from 1. The third one joins it in the same process, and follows these views.
func TestRejoinOfANewCluster(t *testing.T) {
	stores := make([]store.Memory, 5)
	run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{Store: &stores[i-1]})}}
	}, func(k kit) {
		k.put(1, "a", "1", ring.All)
		for range 5 { // views go by
			k.Kill(2)
			k.Restart(2)
		}
		k.Settle()
		k.Split([]int{1, 2}, []int{3})
		k.Kill(1)
		k.Kill(2)
		k.Restart(1)
		k.Restart(2)
		k.HealAll()
		k.Settle()
		k.Add()
		k.Add()
		time.Sleep(10 * time.Second)
		for i := 1; i <= 5; i++ {
			if st, _ := ring.StatusOf(k.Node(i)); st.Ranges == 0 || st.Filling+st.Leaving+st.Missing+st.NoQuorum > 0 {
				k.T.Errorf("node %d: got %+v, want it at rest, with copies", i, st)
			}
		}
		for i := range 20 {
			k.put(3, fmt.Sprint("k", i), "x", ring.All)
		}
	})
}

// TestYield: of two clusters with a ring each, one is given up. Its nodes answer no call and hold up
// nobody, whether one of them comes first in the view or not. They take part once they start empty.
func TestYield(t *testing.T) {
	longtest.OrRace(t)
	for _, stays := range []int{1, 3} {
		goes := 4 - stays
		config := func(i int) clusterd.Config {
			seeds := [][]int{{1}, {1}, {3}, {3}, {goes, goes + 1, stays}, {stays}}[i-1]
			cfg := clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 2})}}
			for _, seed := range seeds {
				cfg.Seeds = append(cfg.Seeds, fmt.Sprintf("n%d:1", seed))
			}
			return cfg
		}
		t.Run(fmt.Sprint("stays=", stays), func(t *testing.T) {
			run(t, 4, config, func(k kit) {
				k.put(stays, "a", "stays")
				k.put(goes, "a", "goes")
				k.Add() // it has seeds in both
				time.Sleep(10 * time.Second)
				if err := k.Node(5).Yield(k.T.Context()); err != nil {
					k.T.Fatal(err)
				}
				k.Settle()
				for _, i := range []int{goes, goes + 1, 5} {
					if v, _, err := words.At(k.Node(i)).Get(k.T.Context(), "a"); !errors.Is(err, ring.ErrTooFew) || !strings.Contains(err.Error(), "given up") {
						k.T.Errorf("node %d: got %v, %v; want to hear that its ring was given up", i, v, err)
					}
				}
				k.get(k.Add(), "a", "stays")
				k.Eventually("the new node has copies", func() bool { st, _ := ring.StatusOf(k.Node(6)); return st.Ranges > 300 })
				for _, i := range []int{stays + 1, goes + 1} {
					began := time.Now()
					if err := k.Node(i).Leave(k.T.Context()); err != nil || time.Since(began) > 6*time.Second {
						k.T.Errorf("node %d has left after %v with %v", i, time.Since(began), err)
					}
				}
				k.Kill(5)
				k.Restart(5)
				k.get(5, "a", "stays")
			})
		})
	}
}

// atRest waits until each of some nodes has copies, and nothing is left to do.
func (k kit) atRest(nodes ...int) {
	k.T.Helper()
	for _, i := range nodes {
		k.Eventually(fmt.Sprintf("node %d is at rest, with copies", i), func() bool {
			st, _ := ring.StatusOf(k.Node(i))
			return st.Waiting == "" && st.Ranges > 0 && st.Filling+st.Leaving+st.Missing+st.NoQuorum == 0
		})
	}
}

// TestYieldToTheSameRing: Recover has made two clusters of one, and each has gone on with the ranges
// of which it had most copies. Whichever yields, the ring is whole again, with what both have written.
func TestYieldToTheSameRing(t *testing.T) {
	longtest.Only(t)
	for _, disks := range []bool{false, true} {
		for _, goes := range []int{1, 3}[:race.Less(2, 1)] {
			stores := make([]store.Memory, 5)
			config := func(i int) clusterd.Config {
				cfg := ring.Config{Expect: 5}
				if disks {
					cfg.Store = &stores[i-1]
				}
				return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(cfg)}}
			}
			t.Run(fmt.Sprint("disks=", disks, ",goes=", goes), func(t *testing.T) {
				run(t, 5, config, func(k kit) {
					k.put(1, "a", "before", ring.All)
					k.Split([]int{1, 2}, []int{3, 4, 5})
					time.Sleep(10 * time.Second)
					if err := k.Node(1).Recover(k.T.Context()); err != nil {
						k.T.Fatal(err)
					}
					time.Sleep(30 * time.Second) // each side replaces the copies of the other
					written := map[string]string{"a": "before"}
					for i := range 20 {
						key, node := fmt.Sprint("k", i), 1+i%2*2
						if words.At(k.Node(node)).Put(k.T.Context(), key, wrapperspb.String(key)) == nil {
							written[key] = key
						}
					}
					k.HealAll()
					time.Sleep(time.Minute)
					if err := k.Node(goes).Yield(k.T.Context()); err != nil {
						k.T.Fatal(err)
					}
					k.Eventually("the node has yielded", k.Node(goes).ServiceHandle().DataGivenUp)
					k.Settle()
					time.Sleep(10 * time.Second)
					k.atRest(1, 2, 3, 4, 5)
					for key, want := range written {
						k.get(1, key, want)
						k.get(5, key, want)
					}
					for i := range 20 {
						k.put(1+i%5, fmt.Sprint("k", i), "after", ring.All)
					}
				})
			})
		}
	}
}

// keepApart gives node 1 other data than the cluster of nodes 2 to 4, in whose ring it puts a key.
func (k kit) keepApart() {
	for i, id := range []string{"stays", "goes", "goes", "goes"} {
		if err := k.Node(i+1).ServiceHandle().KeepsData("other", id); err != nil {
			k.T.Fatal(err)
		}
	}
	k.put(2, "a", "1", ring.All)
}

// yieldToFirst has the cluster of nodes 2 to 4 yield to that of node 1, through a fifth node.
func (k kit) yieldToFirst() {
	k.Add() // it has seeds in both
	time.Sleep(10 * time.Second)
	if err := k.Node(5).Yield(k.T.Context()); err != nil {
		k.T.Fatal(err)
	}
	k.Eventually("the node has yielded", k.Node(2).ServiceHandle().DataGivenUp)
	k.Settle()
	time.Sleep(10 * time.Second)
}

// TestYieldToNoRing: the cluster that stays keeps other data, and has too few hosts for a ring. The ring
// of those who yield goes on, and takes them in.
func TestYieldToNoRing(t *testing.T) {
	longtest.Only(t)
	config := func(i int) clusterd.Config {
		cfg := clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{})}}
		for _, seed := range [][]int{{1}, {2}, {2}, {2}, {2, 3, 1}}[i-1] {
			cfg.Seeds = append(cfg.Seeds, fmt.Sprintf("n%d:1", seed))
		}
		return cfg
	}
	run(t, 4, config, func(k kit) {
		k.keepApart()
		if st, _ := ring.StatusOf(k.Node(1)); st.ID != "" {
			k.T.Fatalf("got %+v, want no ring at node 1", st)
		}
		k.yieldToFirst()
		k.atRest(1, 2, 3, 4, 5)
		for i := 1; i <= 5; i++ {
			k.get(i, "a", "1", ring.All)
		}
	})
}

// withNoHost runs f once nodes 2 to 5 have yielded with their ring to node 1, which hosts none.
// The next node that starts has another ring on its disk, and the given seeds.
func withNoHost(t *testing.T, seeds []int, f func(k kit)) {
	stray := &store.Memory{}
	run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Expect: 1, Store: stray})}}
	}, func(k kit) { k.put(1, "a", "stray") })
	config := func(i int) clusterd.Config {
		cfg := clusterd.Config{Timing: engine.Fast()}
		switch i {
		case 1, 7:
		case 6:
			cfg.Services = []clusterd.Service{ring.Host(ring.Config{Store: stray})}
		default:
			cfg.Services = []clusterd.Service{ring.Host(ring.Config{})}
		}
		for _, seed := range [][]int{{1}, {2}, {2}, {2}, {2, 3, 1}, seeds, {2, 3, 6}}[i-1] {
			cfg.Seeds = append(cfg.Seeds, fmt.Sprintf("n%d:1", seed))
		}
		return cfg
	}
	run(t, 4, config, func(k kit) {
		k.keepApart()
		k.yieldToFirst()
		f(k)
	})
}

// TestYieldToNoHost: the cluster that stays has no host of a ring. The ring goes on there, and a node
// with another ring stays out, whichever member it asks.
func TestYieldToNoHost(t *testing.T) {
	longtest.Only(t)
	for _, seed := range []int{1, 2} {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			withNoHost(t, []int{seed}, func(k kit) {
				ctx, cancel := context.WithTimeout(k.T.Context(), 20*time.Second)
				defer cancel()
				if err := k.Node(k.Begin()).Ready(ctx); err == nil || !strings.Contains(err.Error(), "the data of ring is") {
					k.T.Errorf("the node with another ring: got %v, want it kept out for that", err)
				}
				time.Sleep(10 * time.Second)
				for i := 2; i <= 5; i++ {
					k.get(i, "a", "1")
				}
			})
		})
	}
}

// TestRejoinAfterYield: a node whose ring has gone on is removed. It brings the ring along when it asks to
// join again, as if it had never yielded.
func TestRejoinAfterYield(t *testing.T) {
	withNoHost(t, nil, func(k kit) {
		before := k.Node(5).Self().UID
		k.Split([]int{1, 2, 3, 4}, []int{5})
		k.SettleAmong(1, 2, 3, 4)
		st, _ := ring.StatusOf(k.Node(5))
		joined := make(chan clusterd.Member, 1)
		events := k.Node(1).Events(k.T.Context())
		go func() {
			defer close(joined)
			for e := range events {
				if e, ok := e.(clusterd.MemberChanged); ok && e.Member.Address == k.Address(5) && e.Member.UID != before {
					joined <- e.Member
					return
				}
			}
		}()
		time.Sleep(time.Second) // the reader has begun
		k.HealAll()
		k.Settle()
		if m := <-joined; !strings.Contains(fmt.Sprint(m.Info.Meta), "ring="+st.ID) {
			k.T.Errorf("got %v, want it to join with ring %s", m.Info.Meta, st.ID)
		}
		k.get(5, "a", "1")
	})
}

// TestSecondYield: a ring that has gone on after one Yield is given up by the next, for another ring.
func TestSecondYield(t *testing.T) {
	withNoHost(t, []int{6}, func(k kit) {
		k.Add() // a cluster of its own
		k.Add() // it has seeds in both
		time.Sleep(10 * time.Second)
		if err := k.Node(7).Yield(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		k.Settle()
		for i := 2; i <= 5; i++ {
			k.Eventually(fmt.Sprintf("node %d has given its ring up", i), func() bool {
				st, _ := ring.StatusOf(k.Node(i))
				return strings.Contains(st.Waiting, "given up")
			})
		}
		k.get(6, "a", "stray")
	})
}

// TestYieldToARingNewerThanItsView: the ring that stays was formed after the last view of its cluster, which
// is the first one that a joiner gets. No node that yields goes on with its ring for that, and has to leave.
func TestYieldToARingNewerThanItsView(t *testing.T) {
	config := func(i int) clusterd.Config {
		cfg := clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 2})}}
		for _, seed := range [][]int{{1}, {1}, {3}, {3}, {3, 4, 1}}[i-1] {
			cfg.Seeds = append(cfg.Seeds, fmt.Sprintf("n%d:1", seed))
		}
		return cfg
	}
	run(t, 4, config, func(k kit) {
		k.put(1, "a", "stays")
		k.put(3, "a", "goes")
		k.Add() // it has seeds in both
		time.Sleep(10 * time.Second)
		k.Slow(1, 2, 10*time.Millisecond) // the next view takes a while
		ctx, cancel := context.WithCancel(k.T.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		for i := 3; i <= 5; i++ {
			events := k.Node(i).Events(ctx)
			wg.Go(func() {
				for e := range events {
					if e, ok := e.(clusterd.SelfRemoved); ok && !strings.Contains(e.Cause, "yielded") {
						k.T.Errorf("node %d is removed again: %s", i, e.Cause)
					}
				}
			})
		}
		if err := k.Node(5).Yield(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		k.Settle()
		k.get(1, "a", "stays")
	})
}
