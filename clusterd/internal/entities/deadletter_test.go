package entities

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// TestStoppedShardActorReportsDeadLetters: they are the users' messages, each with its entity, whether they
// waited in the backlog or in the mailbox. The service's own messages are none.
func TestStoppedShardActorReportsDeadLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sa := newManualShard(t)
		fillLog(sa)
		rt := sa.shard.rt
		rt.kinds = map[string]*Kind{"sum": {Name: "sum"}}
		var err error
		sa.shard.mailbox, err = actor.Spawn(rt.sys, "", func() actor.Behavior[any] { return sa })
		if err != nil {
			t.Fatal(err)
		}
		reasons := map[any]error{"in the backlog": ErrStopped, "late": actor.ErrStopped}
		var mu sync.Mutex
		var lost []any
		rt.sys.Subscribe(func(e any) {
			if l, ok := e.(*actor.DeadLetter); ok {
				if l.To.Id != "sum/a" || !errors.Is(l.Reason, reasons[l.Message]) {
					t.Errorf("got a %T for %s: %v; want one for sum/a with ErrStopped", l.Message, l.To.Id, l.Reason)
				}
				mu.Lock()
				defer mu.Unlock()
				lost = append(lost, l.Message)
			}
		})
		sa.shard.Take("sum", "a", "in the backlog", time.Now())
		synctest.Wait()
		if err := rt.sys.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		sa.shard.Take("sum", "a", "late", time.Now())
		sa.shard.Take("sum", "a", &durablepb.Delivery{}, time.Now())
		sa.shard.wake()
		if want := []any{"in the backlog", "late"}; !slices.Equal(lost, want) {
			t.Errorf("got the dead letters %v, want %v", lost, want)
		}
	})
}

// TestStoppedListerRefusesAtOnce: its reader need not wait for a time-out to ask the next primary.
func TestStoppedListerRefusesAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newManualShard(t).shard.rt.sys
		stopped := router.ProcessFunc(func(_ string, msg any) {
			_, m, from := pa.UnwrapEnvelope(msg)
			sys.ServiceHandle().DeadLetter(nil, nil, listCall{m.(*durablepb.List), from}, actor.ErrStopped)
		})
		pid, _ := sys.Proto().ProcessRegistry.Add(stopped, "lister")
		if _, err := actor.Ask[any](t.Context(), actor.RefOf[any](sys, pid).With(new(durablepb.List)).Within(pageTimeout)); !errors.Is(err, actor.ErrStopped) {
			t.Errorf("got %v, want ErrStopped", err)
		}
	})
}
