package entity_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	"github.com/pando-go/pando/clusterd/store"
)

// This file tests the behaviors of package durable on a node with typed kinds.

type counter struct {
	n    wrapperspb.Int64Value
	gate chan none
}

func counters(gate chan none) durable.Kind[*wrapperspb.StringValue] {
	k := durable.NewKind("counter", func(string) durable.Behavior[*wrapperspb.StringValue] { return &counter{gate: gate} })
	k.KeyTTL = time.Minute
	return k
}

func (b *counter) State() proto.Message { return &b.n }

func (b *counter) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	b.n.Value++
	switch m.Value {
	case "block":
		<-b.gate
	case "delete":
		c.Delete()
	case "message":
		c.Reply(&b.n)
		return nil
	case "silent":
		return nil
	case "reject":
		return &actor.Failure{Code: "no", Text: fmt.Sprint("rejected at ", b.n.Value)}
	case "busy":
		return durable.ErrFull
	case "panic":
		panic("oops")
	}
	c.Reply(fmt.Sprint(b.n.Value))
	return nil
}

func (u *user) counter(id string) actor.Ref[*wrapperspb.StringValue] {
	return actor.EntityRef[*wrapperspb.StringValue](u.System(), "counter", id)
}

func (u *user) askOnce(id, key, command string) (string, error) {
	return durable.AskOnce[string](u.Context(), u.counter(id), key, wrapperspb.String(command))
}

func TestAskOnceStoresRepliesAndRejections(t *testing.T) {
	durabletest.Run(t, func(k *durabletest.Kit) {
		u := &user{k, k}
		for _, step := range []struct{ id, key, command, want string }{
			{"a", "first", "add", "1 <nil>"},
			{"a", "first", "add", "1 <nil>"},
			{"a", "first", "delete", "different request"},
			{"b", "first", "delete", "1 <nil>"},
			{"a", "", "add", "idempotency key"},
			{"a", "no", "reject", "rejected at 2"},
			{"a", "second", "panic", "oops"},
			{"a", "second", "busy", "not handled"},
			{"a", "second", "silent", "must reply"},
			{"a", "second", "add", "2 <nil>"},
			{"a", "no", "reject", "rejected at 2"},
			{"a", "third", "delete", "3 <nil>"},
			{"a", "second", "add", "2 <nil>"},
		} {
			if got := fmt.Sprintln(u.askOnce(step.id, step.key, step.command)); !strings.Contains(got, step.want) {
				k.Errorf("%+v: got %s", step, got)
			}
			k.Restart()
		}
		k.Advance(2 * time.Minute)
		for range 2 {
			n, err := durable.AskOnce[*wrapperspb.Int64Value](k.Context(), u.counter("a"), "first", wrapperspb.String("message"))
			u.must(err)
			equal(k, "reply once the key has expired", n.Value, 1)
		}
	}, counters(nil))
}

func TestBlockedBehaviorDoesNotDelayTypedEntities(t *testing.T) {
	var gate chan none
	onCluster(t, 1, func(int) clusterd.Config {
		gate = make(chan none)
		return hostOn(new(store.Memory), program(), counters(gate))
	}, func(c *cluster) {
		c.must(c.add("ada", 1))
		blocked := background(func() error { return errOf(c.askOnce("ada", "k", "block")) }) // the same id is in the same shard
		c.do("ada", func(t *turn) {
			for range 150 { // more than one packet
				add.Send(t, "ada", 1)
			}
			note.After(t, "t", time.Second, "timer")
			work.Start(t, "pay", attempts(returnPaid))
		})
		advance(2 * time.Second)
		equal(c, "ada", fmt.Sprint(c.account("ada")), "{151 [paid timer]}")
		equal(c, "replies of the behavior", len(blocked), 0)
		close(gate)
		c.must(<-blocked)
	})
}
