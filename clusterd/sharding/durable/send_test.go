package durable_test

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
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// sender passes on what it gets, to a ref that its id names.
type sender struct {
	to func(*actor.System) actor.Addressable
}

func (s sender) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if err := c.Send(s.to(c.System()), m); err != nil {
		return err
	}
	c.Reply(m)
	return nil
}

// TestRefusedSendBlocksNobody: a message that its receiver refuses has an end that is
// counted, and the next one arrives. What is for no durable entity is refused at once.
func TestRefusedSendBlocksNobody(t *testing.T) {
	kind := durable.NewKind("sender", func(id string) durable.Behavior[*wrapperspb.StringValue] {
		return sender{func(sys *actor.System) actor.Addressable {
			if id == "astray" {
				return actor.EntityRef[any](sys, "nobody", "x")
			}
			return Reader.Ref(sys, "r")
		}}
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4, Replicas: 1}, kind, Reader)}}
	}, func(k *clustertest.Kit) {
		send := func(id, text string) error {
			_, err := durable.Ask[*wrapperspb.StringValue](k.T.Context(), durable.Ref(k.Node(1), kind, id).With(wrapperspb.String(text)))
			return err
		}
		for _, text := range []string{"w 1", "bad", "w 2"} {
			if err := send("a", text); err != nil {
				k.T.Error(err)
			}
		}
		checkLines(k, "r", map[string]int64{"w": 2})
		if s, err := durable.StatusOf(k.Node(1)); err != nil || s.Undelivered != 1 {
			k.T.Errorf("status: got %d undelivered, %v, want 1", s.Undelivered, err)
		}
		if err := send("astray", "x"); err == nil {
			k.T.Error("a message for a kind that is not durable was taken")
		}
	})
}

// TestRepeatedSendsAreNoDeadLetters: what was on its way to a node that crashed comes again. So
// nobody who looks at dead letters is told that it was lost.
func TestRepeatedSendsAreNoDeadLetters(t *testing.T) {
	kind := durable.NewKind("sender", func(id string) durable.Behavior[*wrapperspb.StringValue] {
		return sender{func(sys *actor.System) actor.Addressable { return Reader.Ref(sys, "reader of "+id) }}
	})
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 16}, kind, Reader)}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		time.Sleep(time.Minute) // the shards are where they stay
		var senders []string
		for i := range 100 {
			if id := fmt.Sprint(i); sharding.Home(k.Node(1), kind.Name, id) != k.Address(3) {
				senders = append(senders, id)
			}
		}
		if len(senders) == 0 {
			k.T.Fatal("all senders run on node 3")
		}
		k.Kill(3)
		for _, id := range senders {
			durable.Ref(k.Node(1), kind, id).Tell(wrapperspb.String("w 1"))
		}
		time.Sleep(time.Minute)
		for _, id := range senders {
			checkLines(k, "reader of "+id, map[string]int64{"w": 1})
		}
		for i := 1; i <= 2; i++ {
			if lost := k.Node(i).System().DeadLetters(); lost != (actor.DeadLetterCounts{}) {
				k.T.Errorf("node %d has the dead letters %+v", i, lost)
			}
		}
	})
}

// TestRepeatedSendStartsNobody: a message deletes its receiver, and is repeated since the
// confirmation is slow. Started must not bring the entity back then.
func TestRepeatedSendStartsNobody(t *testing.T) {
	plan := script{
		started: func(c *durable.Context, _ *int64) error { return c.After(time.Hour, "bill", wrapperspb.Int64(0)) },
		receive: func(c *durable.Context, _ *int64, _ int64) error { c.Delete(); return nil },
	}.kind("plan")
	relay := script{receive: func(c *durable.Context, _ *int64, m int64) error {
		c.Reply(wrapperspb.Int64(m))
		return c.Send(plan.Ref(c.System(), "p"), wrapperspb.Int64(m))
	}}.kind("relay")
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, plan, relay)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		time.Sleep(5 * time.Second)
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, 300*time.Millisecond)
		}
		if _, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), relay, "r").With(wrapperspb.Int64(1))); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		for e, err := range durable.Entities(k.T.Context(), k.Node(1), plan.Name) {
			k.T.Errorf("got the entity %q, %v, want none", e.ID, err)
		}
	})
}

func TestDroppedSendIsLogged(t *testing.T) {
	payer := fanOut(func(int64) (string, string) { return "bank", "" })
	refuses := script{receive: func(*durable.Context, *int64, int64) error { return errors.New("account closed") }}.kind("bank")
	wantsText := Journal
	wantsText.Name = "bank"
	timesOut := actor.NewKind("bank", func(string) actor.Behavior[any] {
		return actor.Func(func(c *actor.Context[any], _ any) error { c.Fail(context.DeadlineExceeded); return nil })()
	})
	for reason, services := range map[string][]clusterd.Service{
		"account closed":    {oneShard(1, payer, refuses)},
		"accepts":           {oneShard(1, payer, wantsText)},
		"deadline exceeded": {oneShard(1, payer), sharding.Host(timesOut)},
	} {
		t.Run(reason, func(t *testing.T) {
			runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
				durable.Ref(k.Node(1), payer, "ada").Tell(wrapperspb.Int64(1))
				time.Sleep(time.Second)
				log.wantOne(k.T, "durable send dropped", "bank/0", "google.protobuf.Int64Value", reason)
			}, services...)
		})
	}
}
