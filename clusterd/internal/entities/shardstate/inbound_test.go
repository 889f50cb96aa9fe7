package shardstate

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestNumbersOfFormerReceiversAreForgotten: ever new entities take one message each. What a
// shard remembers of them counts for each of 65536 pairs of shards, and most pairs see few
// messages between two starts from a snapshot.
func TestNumbersOfFormerReceiversAreForgotten(t *testing.T) {
	for _, restartEvery := range []uint64{3, 50, 1 << 30} {
		st, most := New(0, slots.Count), 0
		receiver := func(n uint64) Key { return Key{"order", fmt.Sprint(n)} }
		for n := uint64(1); n <= 1000; n++ {
			st.applySends(receiver(n), &durablepb.Change{Taken: &durablepb.Taken{Shard: 7, Number: n, Low: n - 1}})
			if n%restartEvery == 0 {
				if err := st.Restore(Marshal(st.Freeze().Message())); err != nil {
					t.Fatal(err)
				}
			}
			most = max(most, len(st.in[7].last))
			if st.LastTaken(7, receiver(n)) != n || st.LastTaken(7, receiver(n+1)) != max(n, 2)-2 {
				t.Fatalf("message %d: its receiver has taken up to %d, the next one %d", n, st.LastTaken(7, receiver(n)), st.LastTaken(7, receiver(n+1)))
			}
		}
		if most > 3 {
			t.Errorf("with a restart after %d messages: got up to %d numbers for two messages under way", restartEvery, most)
		}
	}
}
