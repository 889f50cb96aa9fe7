package rows

import (
	"bytes"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

func TestPurgedReplyIsOverwrittenAtAnyAge(t *testing.T) {
	random, reply := rand.New(rand.NewPCG(1, 2)), []byte("private")
	for i := range 2000 {
		disk := new(store.Memory)
		s := New(Config{Store: disk, Generation: 1, Slots: slots.Count})
		commit := func(seq uint64, now int64, r *durablepb.Receipt) (freed int64) {
			_, err := s.Commit(&durablepb.Command{Run: 1, Seq: seq, Ledger: &durablepb.LedgerChange{Time: now, Receipts: []*durablepb.Receipt{r}}})
			check(t, err)
			freed = s.FreedBytes()
			check(t, disk.Apply(s.Checkpoint().Ops, true))
			return freed
		}
		now := 1<<60 + random.Int64N(1<<60)
		expiry := now + 1 + random.Int64N(1<<(25+i%37))
		if i == 0 {
			expiry = math.MaxInt64
		}
		target := &durablepb.Target{Kind: someEntity.Kind, Id: someEntity.ID}
		commit(1, now, &durablepb.Receipt{Key: "k", Target: target, KeyExpiry: expiry, Outcome: &durablepb.Outcome{Result: reply}})
		page, err := s.Replies(someEntity, shardstate.ReplyPosition{})
		check(t, err)

		now += random.Int64N(page.Replies[0].Bucket - now)
		freed := commit(2, now, page.Replies[0].Overwrite(someEntity, now))
		r, err := s.LoadKey(someEntity, "k")
		if err != nil || !shardstate.IsPurged(r) || r.KeyExpiry != expiry || freed == 0 {
			t.Fatalf("case %d: got %v, %v and %d freed bytes; want a purged key with the expiry %d, and a reason for a checkpoint", i, r, err, freed, expiry)
		}
		check(t, disk.Range(nil, nil, func(key, value []byte) error {
			if bytes.Contains(value, reply) {
				t.Errorf("case %d: row %q still has the reply", i, key)
			}
			return nil
		}))
	}
}
