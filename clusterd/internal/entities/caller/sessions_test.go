package caller

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

func TestReceiptsGrowWithConcurrencyAndNotWithShards(t *testing.T) {
	const concurrent = 1000
	type receipt struct {
		shard int
		*session
	}
	for _, shards := range []int{1, 64} {
		var pool sessionPool
		rng, receipts := rand.New(rand.NewPCG(1, 2)), map[receipt]bool{}
		for range 50 {
			open := map[*session]int{}
			for range concurrent {
				shard := rng.IntN(shards)
				s := pool.get(shard)
				open[s], receipts[receipt{shard, s}] = shard, true
			}
			if len(open) != concurrent {
				t.Fatalf("%d open calls share %d sessions", concurrent, len(open))
			}
			for s, shard := range open {
				pool.put(shard, s)
			}
		}
		if len(receipts) > 2*concurrent {
			t.Errorf("%d shards: got %d receipts, want at most %d", shards, len(receipts), 2*concurrent)
		}
	}
}

func TestBusySessionsAreRetiredAtBoundedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const intervals, callsEach = 5, 10 * retireAfterCalls
		var pool sessionPool
		used := map[*session]bool{}
		for range intervals {
			for range callsEach {
				s := pool.get(0)
				s.number, used[s] = s.number+1, true
				pool.put(0, s)
			}
			time.Sleep(retireInterval)
		}
		if len(used) != intervals+1 {
			t.Errorf("got %d sessions, want %d", len(used), intervals+1)
		}
	})
}
