package commitlog

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

func TestReceiptsAreBoundedAndLargeOnesLeaveSpace(t *testing.T) {
	for _, want := range []error{ErrSessionsFull, ErrKeysFull} {
		l, _ := newLog[int](NewBudget(256))
		n, ledger := 0, &l.receipts.ledger
		for _, size := range []int{MaxCommand, 100 << 10, 10} {
			outcome, accepted := &durablepb.Outcome{Result: make([]byte, size)}, 0
			for ; accepted < 20_000; accepted++ {
				n++
				entity, r := shardstate.Key{ID: strconv.Itoa(n)}, &durablepb.Receipt{Outcome: outcome}
				if want == ErrKeysFull {
					r.Key, r.Target = "key", &durablepb.Target{Id: entity.ID}
				} else {
					r.Session = uint64(n)
				}
				if l.Receipts().Check(entity, r) == want {
					break
				}
				ledger.Add(r)
			}
			if used := ledger.SessionBytes + ledger.KeyBytes; accepted == 0 || used > minReceiptBytes {
				t.Errorf("%v: accepted %d replies of %d bytes, and uses %d bytes", want, accepted, size, used)
			}
		}
	}
}

func TestReceiptsCommitWithTheirChangesAndExpireOnReplicas(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 0))
	l, backend := newLog[int](NewBudget(1))
	for now := int64(1); now <= 200; now++ {
		w := stateWrite(fmt.Sprint(now), rnd.IntN(batchBytes/2))
		w.Receipt = &durablepb.Receipt{Session: uint64(now), Expiry: l.Receipts().Now(now, 0) + rnd.Int64N(20)}
		if mustPropose(t, l, new(Position), w); now%10 == 0 {
			l.ForgetReceipts()
		}
	}
	l.Submit()
	replica := shardstate.New(0, slots.Count)
	for _, p := range backend.proposals {
		replica.Commit(p.Command)
		if !slices.EqualFunc(p.Command.Changes, p.Command.Ledger.Receipts, func(ch *durablepb.Change, r *durablepb.Receipt) bool { return ch.Id == fmt.Sprint(r.Session) }) {
			t.Fatalf("command %d separates a change from its receipt", p.Command.Seq)
		}
	}
	if got, want := replica.Ledger(), l.receipts.ledger; got.Floor != want.Floor || got.SessionBytes != want.SessionBytes || got.NextExpiry <= 200 {
		t.Errorf("the replica has %+v, want %+v without expired receipts", got, want)
	}
}

func TestShardTimeNeverGoesBack(t *testing.T) {
	r := Receipts{ledger: shardstate.Ledger{Time: 100}}
	for _, step := range []struct{ local, elapsed, want int64 }{{40, 0, 100}, {45, 5, 105}, {10, 5, 105}, {20, 15, 115}, {110, 15, 115}, {200, 16, 200}} {
		if got := r.Now(step.local, time.Duration(step.elapsed)); got != step.want {
			t.Errorf("Now(%d) = %d, want %d", step.local, got, step.want)
		}
	}
}

func TestCappedKeysInRowsCountUntilTheyExpire(t *testing.T) {
	l := New[int](Config{Budget: NewBudget(1), Ledger: shardstate.NewInRows(0, 1, nil).Ledger()})
	r, entity := l.Receipts(), shardstate.Key{Kind: "typed:k", ID: "a"}
	large := &durablepb.Receipt{
		Key: "k", KeyExpiry: 100, Target: &durablepb.Target{Kind: entity.Kind, Id: entity.ID},
		Outcome: &durablepb.Outcome{Result: make([]byte, maxEntityKeyBytes)},
	}
	r.CapStoredKeys()(large)
	if err := r.Check(entity, large); err != ErrKeysFull || r.NextExpiry() != large.KeyExpiry {
		t.Errorf("got %v until %d, want ErrKeysFull until the key expires", err, r.NextExpiry())
	}
	r.Now(large.KeyExpiry, 0)
	l.ForgetReceipts()
	if err := r.Check(entity, large); err != nil || r.NextExpiry() != 0 {
		t.Errorf("after the expiry: got %v, and the next expiry %d", err, r.NextExpiry())
	}
}
