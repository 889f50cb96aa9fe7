package clusterd_test

import (
	"context"
	"errors"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote/reliable"
)

// spawnSleeper starts an actor that takes d for each message, and returns node 5's ref to it.
func spawnSleeper(k *clustertest.Kit, node int, d time.Duration) actor.Ref[[]byte] {
	ref, err := actor.Spawn(k.Node(node).System(), "", actor.Func(func(*actor.Context[[]byte], []byte) error {
		time.Sleep(d)
		return nil
	}))
	if err != nil {
		k.T.Fatal(err)
	}
	return actor.RefOf[[]byte](k.Node(5).System(), pa.NewPID(k.Address(node), ref.PID().Id))
}

// rewatcher reports why its watch has ended, and renews it after a rejoin.
type rewatcher struct {
	who     actor.Addressable
	reasons chan error
}

func (w rewatcher) Started(c *actor.Context[int]) error    { c.Watch(w.who); return nil }
func (w rewatcher) Receive(*actor.Context[int], int) error { return nil }

func (w rewatcher) Terminated(c *actor.Context[int], who actor.Gone) error {
	w.reasons <- who.Why
	if errors.Is(who.Why, actor.ErrRejoined) {
		c.Watch(w.who)
	}
	return nil
}

// Node 5 is removed and rejoins. Node 2 crashes while it is away.
func TestActorsOfARejoiningNode(t *testing.T) {
	clustertest.Run(t, 5, nil, func(k *clustertest.Kit) {
		t, ctx, sys := k.T, k.T.Context(), k.Node(5).System()
		living, crashing, busy := spawnSleeper(k, 1, 0), spawnSleeper(k, 2, 0), spawnSleeper(k, 1, time.Minute)
		group, _ := actor.Group(sys, "", []actor.Ref[[]byte]{living, crashing}, actor.RoundRobin)
		adapter := actor.Adapt(living, func(b []byte) []byte { return b })
		w := rewatcher{crashing, make(chan error, 8)}
		_, _ = actor.Spawn(sys, "", func() actor.Behavior[int] { return w })
		busy.Tell([]byte("x"))
		stopped := make(chan error, 1)
		go func() { stopped <- actor.Stop(ctx, busy) }()
		time.Sleep(time.Second)

		k.Freeze(5)
		time.Sleep(10 * time.Second)
		k.Kill(2)
		time.Sleep(10 * time.Second)
		k.Thaw(5)
		time.Sleep(time.Minute)

		for i, to := range []actor.Ref[[]byte]{group, group, adapter} {
			if _, err := actor.Ask[*emptypb.Empty](ctx, to.With([]byte("x")).Ack().Within(time.Second)); err != nil {
				t.Errorf("ask %d: %v", i, err)
			}
		}
		if err := <-stopped; !errors.Is(err, actor.ErrRejoined) {
			t.Errorf("Stop of a running actor = %v, want ErrRejoined", err)
		}
		if len(w.reasons) != 2 {
			t.Fatalf("%d calls of Terminated, want 2", len(w.reasons))
		}
		if first, second := <-w.reasons, <-w.reasons; !errors.Is(first, actor.ErrNodeRemoved) || second != actor.ErrNodeRemoved {
			t.Errorf("the watches ended with %q and %q", first, second)
		}
		if err := actor.Stop(ctx, living); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Second)
		if left, err := actor.Routees(ctx, group); len(left) > 0 || err != nil {
			t.Errorf("Routees() = %v, %v, want none", left, err)
		}
	})
}

func TestReliablePoolKeepsItsWorkersWhenItsNodeRejoins(t *testing.T) {
	clustertest.Run(t, 3, nil, func(k *clustertest.Kit) {
		ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Minute)
		defer cancel()
		handler := reliable.Func(func(*reliable.Context, *emptypb.Empty) error { return nil })
		worker, _ := actor.Spawn(k.Node(1).System(), "", reliable.Consumer(handler, reliable.ConsumerConfig{}))
		ref, _ := actor.ParseRef[any](k.Node(3).System(), worker.String())
		pool, _ := reliable.NewPool[*emptypb.Empty](k.Node(3).System(), "jobs", reliable.Config{})
		added := pool.AddWorker(ctx, ref)
		k.Freeze(3)
		time.Sleep(10 * time.Second)
		k.Thaw(3)
		k.Settle()
		if err := errors.Join(added, pool.Send(ctx, new(emptypb.Empty)), pool.Flush(ctx)); err != nil {
			k.T.Error(err)
		}
	})
}
