package durable_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	"github.com/pando-go/pando/clusterd/slots"
)

// answers are those that cannot reach an asker on another node.
var answers = map[string]any{
	"plain Go type":          struct{ X int }{1},
	"too large":              make([]byte, 5<<20),
	"text that is not UTF-8": wrapperspb.String("\xff"),
}

// mute counts what it was sent, and answers what cannot travel.
type mute struct{ counter }

func (m *mute) Receive(c *durable.Context, what *wrapperspb.StringValue) error {
	if what.Value == "sum" {
		c.Reply(&m.sum)
		return nil
	}
	m.sum.Value++
	if what.Value == "fail" {
		return errors.New("bad record \xff")
	}
	c.Reply(answers[what.Value])
	return nil
}

// Whoever asks a durable entity is told at once that the answer cannot travel, and not that
// nothing was done.
func TestUnencodableReplyIsAnUnknownOutcome(t *testing.T) {
	kind := durable.NewKind("mute", func(string) durable.Behavior[*wrapperspb.StringValue] { return &mute{} })
	cfg := durable.Config{Shards: 4}
	disks := new(disks)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg.Store = disks.of(i)
		return clusterd.Config{Services: []clusterd.Service{durable.Host(cfg, kind)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		id := "a"
		for sharding.Home(k.Node(1), kind.Name, id) == k.Address(1) {
			id += "a"
		}
		ask := func(what string) error {
			begun := time.Now()
			_, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), kind, id).With(wrapperspb.String(what)).Within(30*time.Second))
			if d := time.Since(begun); d > time.Second {
				k.T.Errorf("%s: an answer after %v, want it at once", what, d)
			}
			return err
		}
		for what := range answers {
			if err := ask(what); !errors.Is(err, durable.ErrUnknownOutcome) || !errors.Is(err, actor.ErrAnswerLost) || !errors.Is(err, actor.ErrNotPortable) {
				k.T.Errorf("%s: %v, want ErrUnknownOutcome, ErrAnswerLost and ErrNotPortable", what, err)
			}
		}
		var f *actor.Failure
		if err := ask("fail"); !errors.As(err, &f) || !strings.HasPrefix(f.Text, "bad record") {
			k.T.Errorf("a failure whose text is not UTF-8: %v", err)
		}
		sum, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(1), kind, id).With(wrapperspb.String("sum")))
		if err != nil || sum.Value != int64(len(answers)) {
			k.T.Errorf("the entity has counted %v, %v, want all %d that it answered", sum, err, len(answers))
		}
	})
}

// profile answers with the part of its state that it is asked for, or with all of it.
type profile struct{ state structpb.Struct }

func (p *profile) State() proto.Message { return &p.state }

func (p *profile) Receive(c *durable.Context, name *wrapperspb.StringValue) error {
	if p.state.Fields == nil {
		p.state.Fields = map[string]*structpb.Value{"n": structpb.NewNumberValue(0)}
	}
	n := p.state.Fields["n"]
	if name.Value == "n" {
		c.Reply(n)
	} else {
		c.Reply(&p.state)
	}
	n.Kind.(*structpb.Value_NumberValue).NumberValue++
	return nil
}

// TestReplyMayAliasTheState: a caller on the same node has the state as it was when Receive
// returned, and what he does to it is his own affair.
func TestReplyMayAliasTheState(t *testing.T) {
	kind := durable.NewKind("profile", func(string) durable.Behavior[*wrapperspb.StringValue] { return &profile{} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		ada := kind.Ref(k.System(), "ada")
		all := actortest.Ask[*structpb.Struct](k.Kit, ada.With(wrapperspb.String("")))
		n := actortest.Ask[*structpb.Value](k.Kit, ada.With(wrapperspb.String("n")))
		ada.Tell(wrapperspb.String(""))
		k.Settle()
		if a, b := all.Fields["n"].GetNumberValue(), n.GetNumberValue(); a != 1 || b != 2 {
			k.Errorf("the answers have become %v and %v, want 1 and 2", a, b)
		}
		clear(all.Fields)
		if n := actortest.Ask[*structpb.Value](k.Kit, ada.With(wrapperspb.String("n"))).GetNumberValue(); n != 4 {
			k.Errorf("after an asker has changed his answer the state is %v, want 4", n)
		}
	}, kind)
}

// lame cannot start.
type lame struct{ counter }

func (l *lame) Started(*durable.Context) error { return errors.New("no licence") }

// TestRefusalIncludesItsCause: the error of an ask names what is to be done.
func TestRefusalIncludesItsCause(t *testing.T) {
	counter := durable.NewKind("counter", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &counter{} })
	lame := durable.NewKind("lame", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &lame{} })
	for name, c := range map[string]struct {
		kind     durable.Kind[*wrapperspb.Int64Value]
		services []clusterd.Service
		want     error
		says     string
	}{
		"too few nodes": {counter, []clusterd.Service{durable.Host(durable.Config{Shards: 4}, counter)}, durable.ErrNoPrimary, "1 of the 3 nodes"},
		"cannot start":  {lame, []clusterd.Service{durable.Host(durable.Config{Shards: 4, Replicas: 1}, lame)}, durable.ErrNotDone, "no licence"},
		"not hosted":    {counter, nil, actor.ErrNoActor, "Host or Proxy"},
	} {
		clustertest.Run(t, 1, func(int) clusterd.Config { return clusterd.Config{Services: c.services} }, func(k *clustertest.Kit) {
			_, err := durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), c.kind, "a").With(wrapperspb.Int64(1)))
			if !errors.Is(err, c.want) || !errors.Is(err, durable.ErrNotDone) || !strings.Contains(err.Error(), c.says) {
				k.T.Errorf("%s: got %v, want %v and %q", name, err, c.want, c.says)
			}
		})
	}
}

// TestFutures: many entities are asked at once, and each future tells what Ask would have told.
func TestFutures(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4, Replicas: 1}, Counter)}}
	}, func(k *clustertest.Kit) {
		settled(k, 1, 1)
		ask := func(id string) durable.Future[*wrapperspb.Int64Value] {
			return durable.AskFuture[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(1), Counter, id).With(wrapperspb.Int64(1)).Within(time.Minute))
		}
		var asked []durable.Future[*wrapperspb.Int64Value]
		for i := range 20 {
			asked = append(asked, ask(strings.Repeat("a", i%10+1)))
		}
		for i, f := range asked {
			if got, err := f.Result(); err != nil || got.Value != int64(1+i/10) {
				k.T.Errorf("%d: got %v, %v, want %d", i, got, err, 1+i/10)
			}
		}
		if _, err := ask("").Result(); !errors.Is(err, durable.ErrNotDone) {
			k.T.Errorf("error = %v, want ErrNotDone", err)
		}
	})
}

// What waits for a primary ends with its node, also with one that has never joined.
func TestWaitsEndWithTheNode(t *testing.T) {
	config := func(int) clusterd.Config {
		return clusterd.Config{Seeds: []string{"nobody:1"}, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4}, Counter)}}
	}
	clustertest.Run(t, 0, config, func(k *clustertest.Kit) {
		n := k.Node(k.Begin())
		_ = n.Close()
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
		defer cancel()
		if err := durable.Transfer(ctx, n, 1, "n2:1"); !errors.Is(err, durable.ErrStopped) {
			k.T.Errorf("Transfer() = %v, want ErrStopped", err)
		}
		if _, err := durable.Ask[any](ctx, durable.Ref(n, Counter, "a").With(wrapperspb.Int64(1))); !errors.Is(err, durable.ErrStopped) {
			k.T.Errorf("Ask() = %v, want ErrStopped", err)
		}
		var last error
		for _, err := range durable.Entities(ctx, n, Counter.Name) {
			last = err
		}
		if !errors.Is(last, durable.ErrStopped) {
			k.T.Errorf("Entities() ended with %v, want ErrStopped", last)
		}
	})
}

// clerk is an entity in memory that passes on what it receives to the counter of its name.
var clerk = actor.NewKind("clerk", func(id string) actor.Behavior[*wrapperspb.Int64Value] {
	return actor.Func(func(c *actor.Context[*wrapperspb.Int64Value], m *wrapperspb.Int64Value) error {
		c.Forward(Counter.Ref(c.System(), id))
		return nil
	})()
})

// TestPlainAndDurableKindsShareANode: entities in memory and durable ones share the nodes' routers, in
// whichever order their services are installed, and one table tells where they are.
func TestPlainAndDurableKindsShareANode(t *testing.T) {
	services := []clusterd.Service{nil, durable.Host(durable.Config{Shards: 8}, Counter), sharding.Host(clerk)}
	config := func(i int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{services[1+i%2], services[2-i%2]}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		for i := range 20 {
			id := fmt.Sprint("c", i)
			for node := 1; node <= 3; node++ {
				ref := clerk.Ref(k.Node(node).System(), id)
				sum, err := actor.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(1)))
				if err != nil || sum.GetValue() != int64(node) {
					k.T.Errorf("%s by node %d: got %v, %v, want %d", id, node, sum, err, node)
				}
			}
			// A node with a replica knows the primary by its group before the row arrives.
			k.Eventually("one place of "+id, func() bool {
				row, err := durable.RowOf(k.Node(1), slots.Of(id))
				at := sharding.Locate(k.Node(1), Counter.Name, id)
				return err == nil && row.Primary != "" && at.Address == row.Primary && at.Epoch == row.Epoch && at.Local == (row.Primary == k.Address(1))
			})
		}
	})
}

// TestErrorsMatchThoseOfSharding: where the packages have two words for one reason, either
// matches the other. What else they match has not changed.
func TestErrorsMatchThoseOfSharding(t *testing.T) {
	for _, c := range []struct{ durable, sharding, actor error }{
		{durable.ErrNoPrimary, sharding.ErrNoHome, actor.ErrTimeout},
		{durable.ErrFull, sharding.ErrFull, actor.ErrMailboxFull},
		{durable.ErrStopped, sharding.ErrStopped, actor.ErrStopped},
		{durable.ErrBadID, sharding.ErrBadID, actor.ErrNoActor},
	} {
		if !errors.Is(c.durable, c.sharding) || !errors.Is(c.sharding, c.durable) {
			t.Errorf("%q and %q do not match", c.durable, c.sharding)
		}
		if !errors.Is(c.durable, durable.ErrNotDone) || errors.Is(c.durable, c.actor) {
			t.Errorf("%q matches other errors than before", c.durable)
		}
		if !errors.Is(c.sharding, c.actor) || errors.Is(c.sharding, durable.ErrNotDone) {
			t.Errorf("%q matches other errors than before", c.sharding)
		}
	}
	if errors.Is(durable.ErrFull, sharding.ErrNoHome) || !errors.Is(durable.ErrNotInstalled, sharding.ErrNotInstalled) {
		t.Error("reasons are mixed up")
	}
}
