package shardstate

import (
	"math"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// The primary adds each key a little earlier than the replica, and alone decides when to forget.
func TestKeyBucketsAreFewAndExpire(t *testing.T) {
	for _, lifetime := range []int64{int64(time.Minute), int64(time.Hour), 1 << 40, 1<<40 - 1} {
		primary, replica := Ledger{bucketed: true}, Ledger{bucketed: true}
		forget := func(now int64) {
			ch := &durablepb.LedgerChange{Time: now, Forget: now}
			primary.Apply(ch)
			replica.Apply(ch)
		}
		for now := int64(1e18); now < 1e18+10*lifetime; now += lifetime / 50 {
			if primary.NextExpiry <= now {
				forget(now)
			}
			receipts := []*durablepb.Receipt{{Key: "k", Target: &durablepb.Target{Kind: TypedPrefix + "a"}, KeyExpiry: now + lifetime}}
			primary.Apply(&durablepb.LedgerChange{Time: now, Receipts: receipts})
			replica.Apply(&durablepb.LedgerChange{Time: now + 5, Receipts: receipts})
			ends := replica.buckets.ends
			if newest := ends[len(ends)-1]; len(ends) > 4 || newest < now+lifetime || newest >= now+2*lifetime {
				t.Fatalf("lifetime %d at %d: got the buckets %v", lifetime, now, ends)
			}
		}
		for primary.NextExpiry != 0 {
			forget(primary.NextExpiry)
		}
		if b := replica.buckets; len(b.ends) != 0 || b.total != 0 {
			t.Errorf("lifetime %d: got %+v, want no buckets", lifetime, b)
		}
	}
	if got := bucketOf(math.MaxInt64, 1e18); got != math.MaxInt64 {
		t.Errorf("got bucket %d for a key that never expires", got)
	}
}
