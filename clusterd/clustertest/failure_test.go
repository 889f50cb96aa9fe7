package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestAsksDuringAFailureEnd: whatever is asked while an entity's node is dead
// and not yet replaced gets an answer or an error that says what happened, and
// does not wait for the asker's own time to run out.
func TestAsksDuringAFailureEnd(t *testing.T) {
	hosts := func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{sharding.Host(Echo)}}
	}
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		k.Kill(1)
		const asks = 200
		results := make(chan error, asks)
		for i := range asks {
			time.Sleep(50 * time.Millisecond)
			echo := sharding.Ref(k.Node(2), Echo, fmt.Sprint("entity ", i))
			go func() {
				ctx, cancel := context.WithTimeout(k.T.Context(), 5*time.Minute)
				defer cancel()
				_, err := actor.Ask[*wrapperspb.StringValue](ctx, echo.With(wrapperspb.String("hello")))
				results <- err
			}()
		}
		answered := 0
		for range asks {
			switch err := <-results; {
			case err == nil:
				answered++
			case !errors.Is(err, actor.ErrNodeRemoved) && !errors.Is(err, sharding.ErrNoHome):
				k.T.Errorf("got %v, want an answer, ErrNodeRemoved or ErrNoHome", err)
			}
		}
		if answered < asks/2 {
			k.T.Errorf("%d of %d asks were answered", answered, asks)
		}
	})
}

// TestAsksOfALostNodeEnd: who asked an entity, or through a router, is told when the node
// has died that had the question, also if that was long delivered.
func TestAsksOfALostNodeEnd(t *testing.T) {
	silent := actor.NewKind("silent", func(string) actor.Behavior[*wrapperspb.StringValue] { return mute{} })
	stored := durable.NewKind("stored", func(string) durable.Behavior[*wrapperspb.StringValue] { return dumb{} })
	hosts := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(silent), durable.Host(durable.Config{Shards: 4}, stored)}}
	}
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		time.Sleep(time.Minute) // durable shards are at work
		lost := k.Address(1)
		hello := wrapperspb.String("hello")
		if err := k.Node(1).System().Register(silent); err != nil {
			k.T.Fatal(err)
		}
		there, err := clusterd.Spawn(k.T.Context(), k.Node(2), lost, silent, "", "")
		if err != nil {
			k.T.Fatal(err)
		}
		group, err := actor.Group(k.Node(2).System(), "group", []actor.Ref[*wrapperspb.StringValue]{there}, actor.RoundRobin)
		if err != nil {
			k.T.Fatal(err)
		}
		ids := map[string]actor.Envelope{"group": group.With(hello)}
		for i := range 40 {
			id := fmt.Sprint("entity ", i)
			if sharding.Home(k.Node(2), "silent", id) == lost {
				ids[id] = sharding.Ref(k.Node(2), silent, id).With(hello)
			}
			if row, err := durable.RowOf(k.Node(2), slots.Of(id)); err == nil && row.Primary == lost {
				ids[id+", stored"] = durable.Ref(k.Node(2), stored, id).With(hello)
			}
		}
		results := make(chan error)
		for id, question := range ids {
			go func() {
				_, err := actor.Ask[*wrapperspb.StringValue](k.T.Context(), question.Within(5*time.Minute))
				results <- fmt.Errorf("%s: %w", id, err)
			}()
		}
		time.Sleep(time.Second) // all are delivered
		k.Kill(1)
		began := time.Now()
		for range ids {
			if err := <-results; !errors.Is(err, actor.ErrNodeRemoved) || time.Since(began) > time.Minute {
				k.T.Errorf("after %v: got %v, want ErrNodeRemoved within a minute", time.Since(began), err)
			}
		}
	})
}

type mute struct{}

func (mute) Receive(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error {
	return nil
}

type dumb struct{}

func (dumb) Receive(*durable.Context, *wrapperspb.StringValue) error { return nil }

// TestAsksOfANodeThatLeavesGoOn: a question that waits for an entity moves with it, and is
// answered when the former home is long gone.
func TestAsksOfANodeThatLeavesGoOn(t *testing.T) {
	slow := actor.NewKind("slow", func(string) actor.Behavior[*wrapperspb.StringValue] { return sleeper{} })
	hosts := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(slow)}}
	}
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		n := 0
		for sharding.Home(k.Node(2), "slow", fmt.Sprint(n)) != k.Address(1) {
			n++
		}
		ref := sharding.Ref(k.Node(2), slow, fmt.Sprint(n))
		results := make(chan error)
		for range 2 {
			go func() {
				_, err := actor.Ask[*wrapperspb.StringValue](k.T.Context(), ref.With(wrapperspb.String("hello")).Within(time.Minute))
				results <- err
			}()
		}
		time.Sleep(time.Second)
		if err := k.Node(1).Leave(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		for range 2 {
			if err := <-results; err != nil {
				k.T.Error(err)
			}
		}
	})
}

// sleeper answers after some seconds.
type sleeper struct{}

func (sleeper) Receive(c *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
	time.Sleep(6 * time.Second)
	c.Reply(m)
	return nil
}
