package clustertest_test

import (
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// spawn starts an actor on node i that calls f for each message.
func spawn(k *clustertest.Kit, i int, f func()) actor.Ref[*wrapperspb.StringValue] {
	k.T.Helper()
	ref, err := actor.Spawn(k.Node(i).System(), "", actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error {
		f()
		return nil
	}))
	if err != nil {
		k.T.Fatal(err)
	}
	return ref
}

// worker is an entity that calls a function for each message.
type worker func()

func (w worker) Receive(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error {
	w()
	return nil
}

// TestKilledNodeSendsNothing: an entity that is busy when its node is killed reaches nobody.
func TestKilledNodeSendsNothing(t *testing.T) {
	var witness actor.Ref[*wrapperspb.StringValue]
	slow := actor.NewKind("slow", func(string) actor.Behavior[*wrapperspb.StringValue] {
		return worker(func() {
			time.Sleep(time.Second)
			witness.Tell(wrapperspb.String("done"))
		})
	})
	hosts := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(slow)}}
	}
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		var heard atomic.Int32
		var err error
		witness, err = actor.ParseRef[*wrapperspb.StringValue](k.Node(1).System(), spawn(k, 2, func() { heard.Add(1) }).String())
		if err != nil {
			k.T.Fatal(err)
		}
		id := "a"
		for sharding.Home(k.Node(1), "slow", id) != k.Address(1) {
			id += "a"
		}
		for range 2 {
			sharding.Ref(k.Node(1), slow, id).Tell(wrapperspb.String("work"))
		}
		time.Sleep(1500 * time.Millisecond)
		k.Kill(1)
		time.Sleep(time.Minute)
		if got := heard.Load(); got != 1 {
			k.T.Errorf("got %d messages, want only the one from before the kill", got)
		}
	})
}

// TestKillInTheMiddleOfAHandler: a test may hold a handler until its node is killed, or until
// the test ends.
func TestKillInTheMiddleOfAHandler(t *testing.T) {
	clustertest.Run(t, 3, fast, func(k *clustertest.Kit) {
		began := time.Now()
		spawn(k, 1, func() {
			select {
			case <-k.T.Context().Done():
			case <-time.After(10 * time.Minute):
			}
		}).Tell(wrapperspb.String("work"))
		time.Sleep(time.Second)
		k.Kill(1)
		if took := time.Since(began); took > time.Minute {
			k.T.Errorf("Kill has waited %v for the handler", took)
		}
		k.Restart(1)
		k.Settle()
	})
}

// TestKillOfAFrozenNodeLosesItsMailboxes: what waited while a node was frozen is never handled.
func TestKillOfAFrozenNodeLosesItsMailboxes(t *testing.T) {
	var actors, entities atomic.Int32
	counter := actor.NewKind("counter", func(string) actor.Behavior[*wrapperspb.StringValue] {
		return worker(func() { entities.Add(1) })
	})
	hosts := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(counter)}}
	}
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		id := "a"
		for sharding.Home(k.Node(1), "counter", id) != k.Address(1) {
			id += "a"
		}
		plain, entity := spawn(k, 1, func() { actors.Add(1) }), sharding.Ref(k.Node(1), counter, id)
		for i := range 100 {
			plain.Tell(wrapperspb.String("work"))
			entity.Tell(wrapperspb.String("work"))
			if i == 0 {
				time.Sleep(time.Second)
				k.Freeze(1)
			}
		}
		began := time.Now()
		k.Kill(1)
		if actors.Load() != 1 || entities.Load() != 1 || time.Since(began) > time.Second {
			k.T.Errorf("the actor has handled %d messages and the entity %d after %v, want one each from before the freeze",
				actors.Load(), entities.Load(), time.Since(began))
		}
	})
}
