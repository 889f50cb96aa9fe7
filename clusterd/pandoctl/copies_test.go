package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// runWithStores runs n nodes, of which the first three have a service with a store that outlasts them.
func runWithStores(t *testing.T, n int, service func(store.Store) clusterd.Service, f func(c *terminal)) {
	t.Helper()
	disks := [3]*store.Memory{{}, {}, {}}
	runWith(t, n, func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i <= len(disks) {
			cfg.Services = []clusterd.Service{service(disks[i-1])}
		}
		return cfg
	}, nil, func(c *terminal) {
		time.Sleep(30 * time.Second) // for all copies
		f(c)
	})
}

func durableOn(s store.Store) clusterd.Service {
	return durable.Host(durable.Config{Shards: 4, Store: s}, accounts)
}

func ringOn(s store.Store) clusterd.Service { return ring.Host(ring.Config{Store: s}) }

// says runs a command that succeeds, and checks whether it prints a text.
func (c *terminal) says(want bool, text, line string) {
	c.T.Helper()
	if got := c.must(strings.Fields(line)...); strings.Contains(got, text) != want {
		c.T.Errorf("pandoctl %s: got %q; want %q in it: %t", line, got, text, want)
	}
}

func (c *terminal) shards() []adminapi.Shard {
	c.T.Helper()
	var s adminapi.Shards
	if err := json.Unmarshal([]byte(c.must("shards", "-o", "json")), &s); err != nil || len(s.Shards) == 0 {
		c.T.Fatalf("got %+v, %v", s, err)
	}
	return s.Shards
}

// The node that is left has a copy of each shard, also of those whose primary it was.
func TestShardsShowTheCopyOfTheSurvivor(t *testing.T) {
	runWithStores(t, 3, durableOn, func(c *terminal) {
		c.Kill(2)
		c.Kill(3)
		time.Sleep(10 * time.Second)
		c.must("recover")
		time.Sleep(30 * time.Second)
		for _, s := range c.shards() {
			if s.Primary != "" || s.MovingTo != "" || !slices.Equal(s.Replicas, []string{"n1:1"}) {
				c.T.Errorf("got %+v, want no primary, no move, and the copy of n1:1", s)
			}
			c.want(1, "its replicas are on: n1:1\n", "move", fmt.Sprint(s.Shard), "n2:1") // which was removed
		}
	})
}

// A node that starts alone with its copies has heard of no primary, and shows them all the same.
func TestShardsShowTheCopiesOfARestartedNode(t *testing.T) {
	t.Parallel()
	runWithStores(t, 7, durableOn, func(c *terminal) {
		for i := 1; i <= 3; i++ {
			c.Kill(i)
		}
		time.Sleep(time.Minute)
		c.Restart(1)
		time.Sleep(time.Minute)
		h, err := admin.New(c.Node(1), admin.Config{})
		if err != nil {
			c.T.Fatal(err)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/shards", nil))
		if got := w.Body.String(); strings.Count(got, `"n1:1"`) != 4 {
			c.T.Errorf("got %s, want a copy of each shard on n1:1", got)
		}
	})
}

// recover speaks of durable shards only if some have lost most of their copies.
func TestRecoverWithMostCopiesLeft(t *testing.T) {
	runWithStores(t, 5, durableOn, func(c *terminal) {
		for i := 3; i <= 5; i++ {
			c.Kill(i)
		}
		time.Sleep(10 * time.Second)
		c.says(false, "replicas", "recover")
		c.Eventually("all shards have a primary", func() bool {
			return len(c.Up(1)) == 2 && !slices.ContainsFunc(c.shards(), func(s adminapi.Shard) bool { return s.Primary == "" })
		})
	})
}

// What recover names as the remedy works: the shards go on when a node is back with its copies.
func TestShardsGoOnWhenACopyIsBackAfterRecover(t *testing.T) {
	t.Parallel()
	runWithStores(t, 3, durableOn, func(c *terminal) {
		c.Kill(2)
		c.Kill(3)
		time.Sleep(10 * time.Second)
		c.says(true, "until those nodes return", "recover")
		time.Sleep(time.Minute)
		c.Restart(2)
		c.Eventually("all shards have a primary", func() bool {
			return !slices.ContainsFunc(c.shards(), func(s adminapi.Shard) bool { return s.Primary == "" })
		})
	})
}

// recover warns of the ring, and what it names as the remedy works, with disks and without.
func TestRingGoesOnWhenCopiesAreBackAfterRecover(t *testing.T) {
	t.Parallel()
	inMemory := func(store.Store) clusterd.Service { return ringOn(nil) }
	for name, service := range map[string]func(store.Store) clusterd.Service{"on disks": ringOn, "in memory": inMemory} {
		t.Run(name, func(t *testing.T) {
			runWithStores(t, 3, service, func(c *terminal) {
				const lost = "512 ring ranges have lost a majority of their replicas"
				words := ring.NewTable[*wrapperspb.StringValue]("words").At(c.Node(1))
				if err := words.Put(c.T.Context(), "a", wrapperspb.String("b"), ring.All); err != nil {
					c.T.Fatal(err)
				}
				found := func(level ring.Level) bool {
					_, ok, err := words.Get(c.T.Context(), "a", level)
					return ok && err == nil
				}
				c.Kill(2)
				c.Kill(3)
				time.Sleep(10 * time.Second)
				c.says(true, "ring ranges may have lost a majority of their replicas", "recover")
				time.Sleep(10 * time.Second)
				c.want(1, lost, "status")
				c.want(1, "restore the remaining data", "status")
				c.says(true, lost, "ring")
				if !found(ring.One) || found(ring.Quorum) {
					c.T.Error("want the key at One, and not at Quorum")
				}
				c.Restart(2)
				c.Restart(3)
				c.Eventually("the key is there at Quorum", func() bool { return found(ring.Quorum) })
			})
		})
	}
}

// A node that has no part in the data warns of it all the same.
func TestRecoverAtANodeWithoutData(t *testing.T) {
	for text, service := range map[string]func(store.Store) clusterd.Service{"shards": durableOn, "ring ranges": ringOn} {
		t.Run(text, func(t *testing.T) {
			runWithStores(t, 4, service, func(c *terminal) {
				for i := 1; i <= 3; i++ {
					c.Kill(i)
				}
				time.Sleep(10 * time.Second)
				c.says(true, text, "recover -admin n4:1")
			})
		})
	}
}

// A move that cannot be done is refused at once, or ends with the name of who is in its way.
func TestMoveThatCannotBeDone(t *testing.T) {
	runWithStores(t, 3, durableOn, func(c *terminal) {
		shard := fmt.Sprint(slices.IndexFunc(c.shards(), func(s adminapi.Shard) bool { return s.Primary == "n1:1" }))
		c.Kill(3)
		c.want(1, "n3:1 is leaving, is gone, or has lost its replica", "move", shard, "n3:1")
		c.Kill(2)
		time.Sleep(time.Minute)
		c.want(1, "has no primary", "move", shard, "n1:1", "-dry-run")
	})
}

// A node that was given an old copy of its disk cannot stand in for the one that is to go.
func TestWarningOfCopiesThatAreBeingFilled(t *testing.T) {
	disks := []*store.Memory{{}, {}, {}}
	runWith(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durableOn(disks[i-1])}, Logger: slog.New(slog.DiscardHandler)}
	}, nil, func(c *terminal) {
		time.Sleep(30 * time.Second)
		c.says(false, "catching up", "leave -dry-run n1:1")
		c.says(true, "keep its directory until status reports none missing", "leave -dry-run n1:1")
		c.Kill(2)
		time.Sleep(10 * time.Second)
		c.Kill(3) // it may know more than the old copy, which waits for it
		disks[1] = disks[1].Copy()
		c.Restart(2)
		c.Eventually("n2 is a member", func() bool { return slices.Contains(c.Up(1), "n2:1") })
		if _, err := admin.New(c.Node(2), admin.Config{}); err != nil {
			c.T.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		c.says(true, "4 replicas on n2:1 are catching up", "leave -dry-run n1:1")
		c.says(true, "4 replicas on n2:1 are catching up", "down -dry-run n1:1")
	})
}

// An operator who asks first hears that copies are missing, if the node that is to go keeps data.
func TestDryRunTellsOfMissingCopies(t *testing.T) {
	longtest.OrRace(t)
	for lack, service := range map[string]func(store.Store) clusterd.Service{
		"4 replicas of shards are missing": durableOn,
		"nodes missing in the ring: 1":     ringOn,
	} {
		t.Run(lack, func(t *testing.T) {
			runWithStores(t, 5, service, func(c *terminal) {
				both := func(want bool, text, address string) {
					c.T.Helper()
					c.says(want, text, "leave -dry-run "+address)
					c.says(want, text, "down -dry-run "+address)
				}
				both(true, "will have only 2 of 3 replicas", "n2:1")
				both(false, "majority", "n2:1")
				c.Kill(3)
				c.Eventually("n1 and n2 miss n3", func() bool {
					missed := func(m clusterd.Member) bool { return !m.Reachable }
					return slices.ContainsFunc(c.Node(1).View().Members, missed) && slices.ContainsFunc(c.Node(2).View().Members, missed)
				})
				both(true, "no response from n3:1", "n2:1")
				c.says(false, "warning", "down -dry-run n3:1") // its copies are gone already
				time.Sleep(time.Minute)
				c.want(1, "the last member to be removed was n3:1", "status")
				both(true, lack, "n2:1")
				both(false, "warning", "n4:1")
				c.says(true, "only stored data is kept", "shutdown -dry-run")
			})
		})
	}
}

// What a ring has on a disk is not handed over, so the operator must not delete it at once.
func TestLeaveTellsOfTheRing(t *testing.T) {
	runWithStores(t, 3, ringOn, func(c *terminal) {
		c.says(true, "its 512 ring ranges are handed off only if they are in memory", "leave -dry-run n2:1")
	})
}

// Members without a store take no shards over. Afterwards none of them misses the copies.
func TestLeaveOfTheLastNodeWithShards(t *testing.T) {
	runWith(t, 4, func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		shards := durable.Config{Shards: 4, Replicas: 1, Expect: 2}
		switch i {
		case 1, 2:
			cfg.Services = []clusterd.Service{durable.Host(shards, accounts)}
		case 3:
			cfg.Services = []clusterd.Service{durable.Proxy(shards, accounts)}
		}
		return cfg
	}, nil, func(c *terminal) {
		const warning = "no other member can take its shards"
		time.Sleep(30 * time.Second) // for all copies
		c.says(false, warning, "leave n2:1")
		c.says(false, warning, "leave n3:1 -dry-run")
		c.says(true, warning, "leave n1:1 -dry-run")
	})
}

func TestReportsOfFarMembers(t *testing.T) {
	runWith(t, 2, func(int) clusterd.Config { return clusterd.Config{Timing: engine.Wan()} }, nil, func(c *terminal) {
		c.Slow(1, 2, 550*time.Millisecond)
		c.says(false, "no answer", "nodes")
		c.says(false, "did not respond", "nodes")
	})
}
