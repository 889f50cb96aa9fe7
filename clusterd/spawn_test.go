package clusterd_test

import (
	"errors"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
)

// greeter answers with its id and the name that it is sent.
type greeter string

func (g greeter) Receive(c *actor.Context[*wrapperspb.StringValue], name *wrapperspb.StringValue) error {
	c.Reply(wrapperspb.String(string(g) + " " + name.Value))
	return nil
}

var Greeter = actor.NewKind("greeter", func(id string) actor.Behavior[*wrapperspb.StringValue] { return greeter(id) })

// keeper watches an actor and tells when it is gone.
type keeper struct {
	who  actor.Addressable
	gone chan actor.Gone
}

func (k *keeper) Started(c *actor.Context[string]) error {
	c.Watch(k.who)
	return nil
}

func (k *keeper) Receive(*actor.Context[string], string) error { return nil }

func (k *keeper) Terminated(_ *actor.Context[string], who actor.Gone) error {
	k.gone <- who
	return nil
}

// Five members together exceed the limit for all peers, and each exceeds that for one.
func TestConcurrentSpawnsSucceed(t *testing.T) {
	slow := actor.NewKind("slow", func(id string) actor.Behavior[*wrapperspb.StringValue] {
		time.Sleep(time.Second)
		return greeter(id)
	})
	clustertest.Run(t, 6, nil, func(k *clustertest.Kit) {
		if err := k.Node(6).System().Register(slow); err != nil {
			k.T.Fatal(err)
		}
		var wg sync.WaitGroup
		for i := range 160 {
			node, address := k.Node(1+i%5), k.Address(6)
			wg.Go(func() {
				if _, err := clusterd.Spawn(k.T.Context(), node, address, slow, "", ""); err != nil {
					k.T.Error(err)
				}
			})
		}
		wg.Wait()
	})
}

// TestSpawnOnAnotherMember: an actor that one member starts on another answers it, and
// whoever watches it hears when that member is removed.
func TestSpawnOnAnotherMember(t *testing.T) {
	clustertest.Run(t, 3, nil, func(k *clustertest.Kit) {
		if _, err := clusterd.Spawn(k.T.Context(), k.Node(1), k.Address(2), Greeter, "hello", ""); !errors.Is(err, actor.ErrUnknownKind) {
			t.Errorf("got %v, want %v", err, actor.ErrUnknownKind)
		}
		if err := k.Node(2).System().Register(Greeter); err != nil {
			t.Fatal(err)
		}
		ref, err := clusterd.Spawn(k.T.Context(), k.Node(1), k.Address(2), Greeter, "hello", "")
		if err != nil {
			t.Fatal(err)
		}
		got, err := actor.Ask[*wrapperspb.StringValue](k.T.Context(), ref.With(wrapperspb.String("Ada")))
		if err != nil || got.Value != "hello Ada" {
			t.Errorf("got %v, %v, want hello Ada", got, err)
		}
		gone := make(chan actor.Gone, 1)
		if _, err := actor.Spawn(k.Node(1).System(), "keeper", func() actor.Behavior[string] {
			return &keeper{who: ref, gone: gone}
		}); err != nil {
			t.Fatal(err)
		}
		k.Kill(2)
		k.Settle()
		if g := <-gone; g.Ref != ref.String() || !errors.Is(g.Why, actor.ErrNodeRemoved) {
			t.Errorf("got %+v, want the end of %s as its node was removed", g, ref)
		}
	})
}
