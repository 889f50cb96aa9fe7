package cache

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

func entity(n int) shardstate.Key { return shardstate.Key{Kind: "k", ID: strconv.Itoa(n)} }

func TestRandomUseKeepsTheInvariants(t *testing.T) {
	for seed := range uint64(20) {
		rng, budget := rand.New(rand.NewPCG(seed, 0)), &Budget{Limit: 10_000}
		c, cached, pinned := New(budget), map[shardstate.Key]*Entry{}, map[shardstate.Key]bool{}
		for range 1000 {
			key := entity(rng.IntN(20))
			if pinned[key] {
				c.Unpin(cached[key], rng.IntN(2000))
				delete(pinned, key)
			} else {
				if got := c.Pin(key); got != cached[key] {
					t.Fatalf("seed %d: Pin(%v) = %v, want %v", seed, key, got, cached[key])
				} else if got == nil {
					cached[key] = c.Add(key, nil, rng.IntN(2000))
				}
				pinned[key] = true
			}
			c.Evict(func(key shardstate.Key) bool {
				if pinned[key] || !budget.Full() {
					t.Fatalf("seed %d: evicted %v at %d bytes; pinned: %v", seed, key, budget.Bytes(), pinned[key])
				}
				delete(cached, key)
				return true
			})
			var sum int64
			for _, e := range cached {
				sum += e.Bytes()
			}
			if budget.Bytes() != sum || budget.Full() && len(cached) > len(pinned) {
				t.Fatalf("seed %d: the budget has %d bytes, and %d entities have %d; %d are pinned", seed, budget.Bytes(), len(cached), sum, len(pinned))
			}
		}
		c.Close()
		if budget.Bytes() != 0 {
			t.Errorf("seed %d: %d bytes are left after Close", seed, budget.Bytes())
		}
	}
}

func TestEvictionTakesTheOldestOfCachesAboveTheirShare(t *testing.T) {
	budget := &Budget{Limit: 45_000}
	small, large := New(budget), New(budget)
	for n, c := range []*Cache{small, large, large, large, large} {
		c.Unpin(c.Add(entity(n), nil, 0), 10_000)
	}
	large.Unpin(large.Pin(entity(1)), 10_000)
	var offered []string
	drop := func(key shardstate.Key) bool {
		offered = append(offered, key.ID)
		return key != entity(2)
	}
	small.Evict(drop)
	large.Evict(drop)
	if !slices.Equal(offered, []string{"2", "3"}) || large.Pin(entity(2)) == nil || large.Pin(entity(3)) != nil {
		t.Errorf("offered %v, want 2 to be kept and 3 to be evicted", offered)
	}
}

func TestProposedReceiptStaysUntilItIsApplied(t *testing.T) {
	var keys Keys
	proposed := &durablepb.Receipt{Key: "a"}
	k, _ := keys.Use(entity(1), "a")
	keys.Proposed(entity(1), proposed, 7)
	k.Loaded(nil, nil) // the lookup began before the proposal
	keys.Release(k)
	keys.Applied(6)
	k, load := keys.Use(entity(1), "a")
	if got, _ := k.Receipt(); load || got != proposed {
		t.Errorf("got the receipt %v and load = %v, want the proposed one", got, load)
	}
	keys.Release(k)
	keys.Applied(7)
	if len(keys.keys) > 0 {
		t.Error("the applied key is still in memory")
	}
}

func TestFailedLookupIsRepeated(t *testing.T) {
	var keys Keys
	failed, _ := keys.Use(entity(1), "a")
	failed.Loaded(nil, errors.New("unavailable"))
	second, load := keys.Use(entity(1), "a")
	keys.Release(failed)
	third, loadAgain := keys.Use(entity(1), "a")
	if !load || loadAgain || third != second || !second.Loading() {
		t.Errorf("got load = %v and %v, want the later calls to share one new lookup", load, loadAgain)
	}
}
