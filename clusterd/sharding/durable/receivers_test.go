package durable_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// forwardingTo is a kind whose entities send each message on to one receiver.
func forwardingTo(address, id string) durable.Kind[*wrapperspb.Int64Value] {
	return script{receive: func(c *durable.Context, _ *int64, m int64) error {
		c.Reply(wrapperspb.Int64(m))
		return c.Send(actor.RefOf[any](c.System(), pa.NewPID(address, id)), wrapperspb.Int64(m))
	}}.kind("forwarder")
}

// mailer is a kind that is not durable.
func mailer(handle func(m int64)) actor.Kind[*wrapperspb.Int64Value] {
	return actor.NewKind("mailer", func(string) actor.Behavior[*wrapperspb.Int64Value] {
		return actor.Func(func(_ *actor.Context[*wrapperspb.Int64Value], m *wrapperspb.Int64Value) error {
			handle(m.Value)
			return nil
		})()
	})
}

// TestSendsToASlowActor: the wait in its mailbox is longer than the first time-outs.
func TestSendsToASlowActor(t *testing.T) {
	const sends, takes = 160, 5 * time.Second
	var distinct, calls atomic.Int64
	var ended atomic.Bool
	seen := map[int64]bool{}
	from, to := forwardingTo(actor.EntityAddress, "mailer/m"), mailer(func(m int64) {
		seen[m] = true
		distinct.Store(int64(len(seen)))
		if calls.Add(1); !ended.Load() {
			time.Sleep(takes)
		}
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{
			durable.Host(durable.Config{Shards: 32, Replicas: 1}, from), sharding.Host(to),
		}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		for i := range sends {
			from.Ref(k.Node(1).System(), strconv.Itoa(i)).Tell(wrapperspb.Int64(int64(i)))
		}
		if time.Sleep(3 * sends * takes); distinct.Load() != sends {
			k.T.Errorf("%d of %d messages have arrived in %d calls", distinct.Load(), sends, calls.Load())
		}
		ended.Store(true)
		time.Sleep(2 * takes)
	})
}

// TestSendsToALargeState: each send of a packet stores the whole state, and together they must not
// exceed what the log takes. That would start all entities of the shard anew.
func TestSendsToALargeState(t *testing.T) {
	const sends, size = 40, 1 << 20
	var starts atomic.Int64
	from := forwardingTo(actor.EntityAddress, "balloon/b")
	to := durable.NewKind("balloon", func(string) durable.Behavior[*wrapperspb.Int64Value] { starts.Add(1); return new(balloon) })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, from, to)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(20 * time.Second)
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, time.Millisecond)
		}
		starts.Store(0)
		for i := range int64(sends) {
			from.Ref(k.Node(1).System(), "f").Tell(wrapperspb.Int64(size + i + 1))
		}
		time.Sleep(10 * time.Second)
		var state wrapperspb.BytesValue
		if _, err := durable.Peek(k.Node(1), "balloon", "b", &state); len(state.Value) != size+sends || starts.Load() != 1 {
			k.T.Errorf("got message %d after %d starts, %v, want %d after one", len(state.Value)-size, starts.Load(), err, sends)
		}
	})
}

func TestSendToAnEntityThatCannotStartExpires(t *testing.T) {
	fault := errors.New("no such customer")
	from := forwardingTo(actor.EntityAddress, "broken/b")
	to := script{started: func(*durable.Context, *int64) error { return fault }}.kind("broken")
	durabletest.Run(t, func(k *durabletest.Kit) {
		if _, err := askKit(k, from, "f", 1); err != nil {
			k.Fatal(err)
		}
		if k.Advance(23 * time.Hour); len(k.DeadLetters()) > 0 {
			k.Error("it was given up before a day had passed")
		}
		k.Advance(2 * time.Hour)
		if dead := k.DeadLetters(); len(dead) != 1 || !errors.Is(dead[0].Reason, fault) {
			k.Errorf("got the dead letters %v, want one for %q", dead, fault)
		}
	}, from, to)
}

func TestSendToAClientIsRefused(t *testing.T) {
	from := forwardingTo("web~", "reader")
	durabletest.Run(t, func(k *durabletest.Kit) {
		if _, err := askKit(k, from, "f", 1); err == nil || !strings.Contains(err.Error(), "actor of a client") {
			k.Errorf("got %v, want a refusal", err)
		}
	}, from)
}

// runOn runs one node on what an earlier one has stored.
func runOn(t *testing.T, d *disks, name string, kind durable.AnyKind, others []clusterd.Service, f func(k *clustertest.Kit)) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		host := durable.Host(durable.Config{Shards: 1, Replicas: 1, Store: d.of(1)}, kind)
		return clusterd.Config{Name: name, FinalizeUpgrades: true, Services: append(others, host)}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		f(k)
		time.Sleep(time.Minute)
	})
}

func TestSendsOutliveTheClustersName(t *testing.T) {
	var d disks
	var got atomic.Int64
	from, to := forwardingTo(actor.EntityAddress, "mailer/m"), mailer(func(m int64) { got.Store(10*got.Load() + m) })
	for i, service := range []clusterd.Service{sharding.Proxy(), sharding.Host(to)} {
		runOn(t, &d, "name"+strconv.Itoa(i), from, []clusterd.Service{service}, func(k *clustertest.Kit) {
			from.Ref(k.Node(1).System(), "f").Tell(wrapperspb.Int64(int64(i + 1)))
		})
	}
	if got.Load() != 12 {
		t.Errorf("got the messages %d, want 1 and 2", got.Load())
	}
}

// TestKindChangesHowItStores: a Stateful and a Sourced refuse each other's data, and leave it whole.
func TestKindChangesHowItStores(t *testing.T) {
	stateful, sourced := Counter, Journal
	stateful.Name, sourced.Name = Journal.Name, Counter.Name
	ask := func(k *clustertest.Kit, kind string, m any) (any, error) {
		return durable.Ask[any](k.T.Context(), actor.RefOf[any](k.Node(1).System(), pa.NewPID(actor.EntityAddress, kind+"/a")).With(m))
	}
	text, one := wrapperspb.String("x"), wrapperspb.Int64(1)
	for name, c := range map[string]struct {
		first, second     durable.AnyKind
		toFirst, toSecond any
	}{Journal.Name: {Journal, stateful, text, one}, Counter.Name: {Counter, sourced, one, text}} {
		var d disks
		var answers []string
		useFirst := func(k *clustertest.Kit) {
			answer, err := ask(k, name, c.toFirst)
			if answers = append(answers, fmt.Sprint(answer)); err != nil {
				k.T.Error(err)
			}
		}
		runOn(t, &d, "", c.first, nil, useFirst)
		runOn(t, &d, "", c.second, nil, func(k *clustertest.Kit) {
			if _, err := ask(k, name, c.toSecond); !errors.Is(err, durable.ErrNotDone) || !strings.Contains(err.Error(), "has stored this entity") {
				k.T.Errorf("%s: got %v, want a refusal", name, err)
			}
		})
		if runOn(t, &d, "", c.first, nil, useFirst); answers[0] == answers[1] {
			t.Errorf("%s has begun anew: it answers %q", name, answers)
		}
	}
}
