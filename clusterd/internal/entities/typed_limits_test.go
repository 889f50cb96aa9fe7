package entities

import (
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func TestReceiptsAreBoundedAndLargeOnesLeaveSpace(t *testing.T) {
	for _, want := range []error{errSessionsFull, errKeysFull} {
		sa, n := newManualShard(t), 0
		sa.rt.cfg.Shards = 256
		for _, size := range []int{typed.MaxBytes, 100 << 10, 10} {
			outcome, accepted := typed.OK(make([]byte, size)), 0
			for ; accepted < 20_000; accepted++ {
				n++
				e, r := &entity{key: shardstate.Key{ID: strconv.Itoa(n)}, kind: new(Kind)}, &durablepb.Receipt{Outcome: outcome}
				if want == errKeysFull {
					sa.addKey(r, e, "key", "method", nil)
				} else {
					r.Session = uint64(n)
				}
				if sa.checkReceipt(e, r) == want {
					break
				}
				sa.ledger.Add(r)
			}
			if used := sa.ledger.SessionBytes + sa.ledger.KeyBytes; accepted == 0 || used > minReceiptBytes {
				t.Errorf("%v: accepted %d replies of %d bytes, and uses %d bytes", want, accepted, size, used)
			}
		}
	}
}

func TestFullOutboxHasReserveForReturningFailures(t *testing.T) {
	s := newManualShard(t).turns
	a := s.activate(shardstate.Key{Kind: "typed:k", ID: "a"})
	turn := s.newTurn(a, &durablepb.Invocation{Peer: new(durablepb.Target)})
	sends := make([]*durablepb.Send, maxPending+maxPending/8+1)
	fits := func(n int) bool { return s.checkLimits(a, turn, &durablepb.Change{Sends: sends[:n]}) == nil }
	if !fits(maxPending) || fits(maxPending+1) {
		t.Error("ordinary sends are not bounded by the outbox limit")
	}
	if turn.Return("method", typed.Failed(ErrTooLarge)); !fits(len(sends)-1) || fits(len(sends)) {
		t.Error("returning failures are not bounded by the reserve")
	}
}

func TestUnfinishedTasksAreBoundedPerShard(t *testing.T) {
	s := newManualShard(t).turns
	var tasks []*durablepb.Timer
	for i := range shardstate.MaxTimers {
		tasks = append(tasks, &durablepb.Timer{Name: shardstate.TaskPrefix + strconv.Itoa(1000+i), Seq: 1})
	}
	for i := 0; i*len(tasks) <= maxTasks; i++ {
		ch := &durablepb.Change{Kind: "typed:k", Id: strconv.Itoa(i), Timers: tasks}
		err := s.checkLimits(s.activate(shardstate.Key{Kind: ch.Kind, ID: ch.Id}), new(typed.Turn), ch)
		if full := i*len(tasks) == maxTasks; (err != nil) != full {
			t.Fatalf("with %d tasks: got %v", i*len(tasks), err)
		}
		s.sa.state.Commit(&durablepb.Command{Run: 1, Seq: uint64(i + 1), Changes: []*durablepb.Change{ch}})
	}
}
