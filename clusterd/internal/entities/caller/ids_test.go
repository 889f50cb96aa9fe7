package caller

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func TestMergedIDsNeedFewRoundsAndLittleMemory(t *testing.T) {
	const count, shards = 100_000, 256
	random := rand.New(rand.NewPCG(1, 2))
	for name, c := range map[string]struct {
		shardOf   func(i int) int
		maxRounds int
	}{
		"evenly spread": {func(int) int { return random.IntN(shards) }, 6},
		"one database":  {func(int) int { return 0 }, 102},
	} {
		var stored [shards][]string
		var got, want []string
		for i := range count {
			id, shard := fmt.Sprintf("%06d", i), c.shardOf(i)
			want, stored[shard] = append(want, id), append(stored[shard], id)
			if i%10_000 == 0 && shard != 1 { // as for a parked send
				stored[1] = append(stored[1], id)
			}
		}
		m := idMerger{limit: firstPageIDs, shards: map[string]*durablepb.IDPage{}}
		rounds, read, held := 0, 0, 0
		for more := true; more; rounds++ {
			for shard, ids := range stored {
				if after, needed := m.needs(strconv.Itoa(shard)); needed {
					ids = ids[sort.SearchStrings(ids, after+"\x00"):]
					n := min(len(ids), m.limit)
					m.add(strconv.Itoa(shard), &durablepb.IDPage{Ids: ids[:n], More: n < len(ids)})
					read += n
				}
			}
			held = max(held, read-len(got))
			page := m.take()
			got, more = append(got, page.Ids...), page.More
		}
		if !slices.Equal(got, want) || rounds > c.maxRounds || held > 2*idsPerRound {
			t.Errorf("%s: got %d IDs in %d rounds, holding %d; want all in order in at most %d rounds", name, len(got), rounds, held, c.maxRounds)
		}
	}
}
