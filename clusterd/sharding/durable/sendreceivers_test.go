package durable_test

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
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
	longtest.OrRace(t)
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
		return clusterd.Config{Services: []clusterd.Service{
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

func TestSendIsRepeatedIfItsReceiverDropsTheCallback(t *testing.T) {
	type number = *wrapperspb.Int64Value
	var calls atomic.Int64
	from := forwardingTo(actor.EntityAddress, "mailer/m")
	to := actor.NewKind("mailer", func(string) actor.Behavior[number] {
		return actor.Func(func(c *actor.Context[number], m number) error {
			sender := c.Replier()
			actor.Go(c, func(context.Context) (int, error) { return 0, nil }, func(int, error) number { sender.Reply(m); return c.None() })
			if calls.Add(1) == 1 {
				c.Stop()
			}
			return nil
		})()
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{
			durable.Host(durable.Config{Shards: 1, Replicas: 1}, from), sharding.Host(to),
		}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		from.Ref(k.Node(1).System(), "f").Tell(wrapperspb.Int64(1))
		if time.Sleep(time.Minute); calls.Load() != 2 {
			k.T.Errorf("the message was delivered %d times, want 2", calls.Load())
		}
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
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, from, to)}}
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
		return clusterd.Config{Name: name, Services: append(others, host)}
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

// TestSendsToActors: an actor with a name gets what it was sent once it is there, in order.
// What it refuses is a dead letter, and so is what is for one that is gone for good, or for a
// name that nobody bears for a day.
func TestSendsToActors(t *testing.T) {
	to := map[string]actor.Ref[*wrapperspb.StringValue]{}
	kind := durable.NewKind("sender", func(id string) durable.Behavior[*wrapperspb.StringValue] {
		return sender{func(*actor.System) actor.Addressable { return to[id] }}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		var got []string
		scribe := actor.Func(func(_ *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
			if m.Value == "bad" {
				return errors.New("bad")
			}
			got = append(got, m.Value)
			return nil
		})
		for _, name := range []string{"late", "never"} {
			ref, err := actor.ParseRef[*wrapperspb.StringValue](k.System(), "pando://test@/"+name)
			if err != nil {
				k.Fatal(err)
			}
			to[name] = ref
		}
		to["gone"] = actortest.Spawn(k.Kit, scribe)
		if err := actor.Stop(k.Context(), to["gone"]); err != nil {
			k.Fatal(err)
		}
		send := func(id, text string) error {
			_, err := actor.Ask[any](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.String(text)))
			return err
		}
		lost := func(text string) (n int) {
			for _, l := range k.DeadLetters() {
				if m, ok := l.Message.(*wrapperspb.StringValue); ok && m.Value == text {
					n++
				}
			}
			return n
		}
		if _, err := actor.Ask[any](k.Context(), Reader.Ref(k.System(), "r").With(wrapperspb.String("w 1")).Ack()); err != nil {
			k.Errorf("a durable entity does not acknowledge: %v", err)
		}
		if err := send("zero", "x"); err == nil {
			k.Error("a message to the zero Ref was taken")
		}
		for _, m := range [][2]string{{"gone", "too late"}, {"late", "1"}, {"late", "bad"}, {"late", "2"}, {"never", "in vain"}} {
			if err := send(m[0], m[1]); err != nil {
				k.Error(err)
			}
		}
		k.Restart()
		k.Advance(23 * time.Hour)
		tries := lost("too late")
		if _, err := actor.Spawn(k.System(), "late", scribe); err != nil {
			k.Fatal(err)
		}
		k.Advance(2 * time.Hour) // more than the day
		if want := []string{"1", "2"}; !slices.Equal(got, want) {
			k.Errorf("an actor that came late got %q, want %q", got, want)
		}
		if n := lost("too late"); n == 0 || n != tries {
			k.Errorf("an actor that is gone was tried %d times, later %d times", tries, n)
		}
		if tries = lost("in vain"); tries == 0 {
			k.Error("nobody was told of a message that nobody takes")
		}
		k.Advance(time.Hour)
		if n := lost("in vain"); n != tries {
			k.Errorf("a message that nobody takes was tried %d times in a day, and %d times later", tries, n-tries)
		}
	}, kind, Reader)
}

// TestSendsOutliveTheReceiversNode: an actor with a name gets what it was sent while its node
// was down, when that is back; what was for an actor without one is counted as undelivered.
func TestSendsOutliveTheReceiversNode(t *testing.T) {
	to := map[string]string{}
	kind := durable.NewKind("sender", func(id string) durable.Behavior[*wrapperspb.StringValue] {
		return sender{func(sys *actor.System) actor.Addressable {
			ref, err := actor.ParseRef[any](sys, to[id])
			if err != nil {
				t.Error(err)
			}
			return ref
		}}
	})
	d := new(disks)
	config := func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4, Store: d.of(i)}
		return clusterd.Config{Timing: engine.Fast(), Expose: []string{"bell"}, Services: []clusterd.Service{durable.Host(cfg, kind)}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		heard := make(chan string, 10)
		spawn := func(name string) actor.Ref[*wrapperspb.StringValue] {
			ref, err := actor.Spawn(k.Node(3).System(), name, actor.Func(func(_ *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
				heard <- m.Value
				return nil
			}))
			if err != nil {
				k.T.Fatal(err)
			}
			return ref
		}
		to["bell"], to["nameless"] = spawn("bell").String(), spawn("").String()
		send := func(id, text string) {
			k.Eventually("it is stored: "+text, func() bool {
				ref := durable.Ref(k.Node(1), kind, id).With(wrapperspb.String(text)).Within(time.Second)
				_, err := durable.Ask[*wrapperspb.StringValue](k.T.Context(), ref)
				return err == nil
			})
		}
		// While the shards are forming, an ask would time out, and its retry would store a second send.
		k.Eventually("the shards are ready", func() bool {
			return errors.Join(k.Node(1).Healthy(), k.Node(2).Healthy(), k.Node(3).Healthy()) == nil
		})
		send("bell", "here")
		if got := <-heard; got != "here" {
			k.T.Errorf("the bell got %q", got)
		}
		k.Kill(3)
		send("bell", "away")
		send("nameless", "in vain")
		k.Eventually("what is for nobody is counted", func() bool {
			n := 0
			for i := 1; i <= 2; i++ {
				if s, err := durable.StatusOf(k.Node(i)); err == nil {
					n += s.Undelivered
				}
			}
			return n > 0
		})
		k.Restart(3)
		spawn("bell")
		got := <-heard
		if got == "here" { // once more: the node ended before it could say that it had it
			got = <-heard
		}
		if got != "away" {
			k.T.Errorf("the bell that is back got %q", got)
		}
	})
}
