package movetest

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

func askLater(to actor.Ref[note]) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := ask(to, "")
		result <- err
	}()
	return result
}

func TestForwardedAskEndsWithItsNode(t *testing.T) {
	group := func(r actor.Routing[note]) func(*clustertest.Kit, actor.Ref[note]) actor.Ref[note] {
		return func(k *clustertest.Kit, to actor.Ref[note]) actor.Ref[note] {
			ref, err := actor.Group(k.Node(2).System(), "", []actor.Ref[note]{to}, r)
			if err == nil {
				ref, err = actor.ParseRef[note](k.Node(1).System(), ref.String())
			}
			if err != nil {
				k.T.Fatal(err)
			}
			return ref
		}
	}
	var target actor.Ref[note]
	kind := things("relay", func(_ *thing, c *actor.Context[note], _ note) { c.Forward(target) })
	for name, relay := range map[string]func(*clustertest.Kit, actor.Ref[note]) actor.Ref[note]{
		"group":     group(actor.RoundRobin[note]),
		"broadcast": group(actor.Broadcast[note]),
		"actor": func(k *clustertest.Kit, to actor.Ref[note]) actor.Ref[note] {
			return spawn(k, 2, 1, func(c *actor.Context[note], _ note) { c.Forward(to) })
		},
		"entity": func(k *clustertest.Kit, to actor.Ref[note]) actor.Ref[note] {
			target = to
			return sharding.Ref(k.Node(1), kind, idsOn(k, kind, 2, 1)[0])
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, hosting(kind), func(k *clustertest.Kit) {
				result := askLater(relay(k, spawn(k, 3, 2, func(*actor.Context[note], note) {})))
				time.Sleep(time.Second)
				k.Kill(3)
				if err := <-result; !errors.Is(err, actor.ErrNodeRemoved) {
					k.T.Errorf("got %v, want ErrNodeRemoved", err)
				}
			})
		})
	}
}

// The asks wait in the stashes of their entities, and move with them. Only those at the crashed node may fail.
func TestMovedAskEndsWithItsNewHome(t *testing.T) {
	leaveOf3 := func(k *clustertest.Kit) int { byLeave(k, actor.Kind[note]{}, nil); return 2 }
	for name, tc := range map[string]struct {
		move       func(*clustertest.Kit) (receiver int)
		fromClient bool
	}{
		"leave":  {leaveOf3, false},
		"join":   {func(k *clustertest.Kit) int { k.Add(); time.Sleep(5 * time.Second); return 5 }, false},
		"client": {leaveOf3, true},
	} {
		t.Run(name, func(t *testing.T) {
			answerAt := time.Time{}
			kind := things("waiter", func(_ *thing, c *actor.Context[note], m note) {
				switch {
				case m.Op == "wake":
					c.Unstash()
				case time.Now().Before(answerAt):
					_ = c.Stash()
				default:
					c.Reply(0)
				}
			})
			clustertest.Run(t, 4, func(int) clusterd.Config {
				return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind), client.Gateway()}}
			}, func(k *clustertest.Kit) {
				time.Sleep(6 * time.Second)
				answerAt = time.Now().Add(30 * time.Second)
				sys := k.Node(1).System()
				if tc.fromClient {
					listener, dial := k.ClientNetwork("outside:1")
					defer listener.Close()
					c, err := client.Connect(context.Background(), client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial}})
					if err != nil {
						k.T.Fatal(err)
					}
					defer c.Close()
					sys = c.System()
				}
				results := map[string]<-chan error{}
				for _, id := range idsOn(k, kind, 3, 40) {
					results[id] = askLater(kind.Ref(sys, id))
				}
				time.Sleep(time.Second)
				crashed, want := tc.move(k), map[string]error{}
				for id := range results {
					if sharding.Home(k.Node(crashed), kind.Name, id) == k.Address(crashed) {
						want[id] = actor.ErrNodeRemoved
					}
				}
				if len(want) == 0 || len(want) == len(results) {
					k.T.Fatalf("%d of %d entities have moved to node %d, want some", len(want), len(results), crashed)
				}
				k.Kill(crashed)
				time.Sleep(time.Until(answerAt))
				for id, result := range results {
					kind.Ref(sys, id).Tell(note{Op: "wake"})
					if err := <-result; !errors.Is(err, want[id]) {
						k.T.Errorf("entity %s: got %v, want %v", id, err, want[id])
					}
				}
			})
		})
	}
}
