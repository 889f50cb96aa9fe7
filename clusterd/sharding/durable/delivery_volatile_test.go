package durable_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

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
		return clusterd.Config{Timing: engine.Fast(), FinalizeUpgrades: true, Expose: []string{"bell"}, Services: []clusterd.Service{durable.Host(cfg, kind)}}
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
