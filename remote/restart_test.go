package remote_test

import (
	"context"
	"errors"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

// crash stops a member without letting it send anything more.
func (m member) crash(n *memnet.Network) {
	n.Cut("a:1", m.Address())
	n.Kill(m.Address())
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = m.r.Close(ctx) // it cannot flush
	_ = m.Close(context.Background())
	n.Heal("a:1", m.Address())
}

// spawnEcho starts an actor "echo" that replies after a delay, except to "ignore".
func (m member) spawnEcho(t *testing.T, delay time.Duration) {
	t.Helper()
	if _, err := actor.Spawn(m.System, "echo", actor.Func(func(c *actor.Context[string], text string) error {
		if r := c.Replier(); text != "ignore" {
			time.AfterFunc(delay, func() { r.Reply(text) })
		}
		return nil
	})); err != nil {
		t.Fatal(err)
	}
}

func (m member) echoAt(address string) actor.Ref[string] {
	return actor.RefOf[string](m.System, pa.NewPID(address, "echo"))
}

// spawnForwarder starts an actor "echo" that forwards to the one at another address.
func (m member) spawnForwarder(t *testing.T, address string) actor.Ref[string] {
	t.Helper()
	ref, err := actor.Spawn(m.System, "echo", actor.Func(func(c *actor.Context[string], _ string) error {
		c.Forward(m.echoAt(address))
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	return ref
}

// beginAsk starts an ask, and waits until its message is acknowledged.
func beginAsk(t *testing.T, to actor.Ref[string], text string) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := actor.Ask[string](t.Context(), to.With(text).Within(time.Hour))
		result <- err
	}()
	time.Sleep(5 * time.Second)
	return result
}

// A node restarts before its old incarnation is removed. The removal fails only the asks that the old
// incarnation had.
func TestRemovalSparesAsksToTheSuccessor(t *testing.T) {
	for name, target := range map[string]func(*testing.T, member) actor.Ref[string]{
		"by name":   func(_ *testing.T, a member) actor.Ref[string] { return a.echoAt("c:1") },
		"by alias":  func(_ *testing.T, a member) actor.Ref[string] { return a.echoAt("alias:1") },
		"forwarded": func(t *testing.T, a member) actor.Ref[string] { return a.spawnForwarder(t, "c:1") },
		"broadcast": func(t *testing.T, a member) actor.Ref[string] {
			group, err := actor.Group(a.System, "", []actor.Ref[string]{a.echoAt("c:1")}, actor.Broadcast[string])
			if err != nil {
				t.Fatal(err)
			}
			return group
		},
	} {
		t.Run(name, func(t *testing.T) {
			members(t, func(t *testing.T, n *memnet.Network, a, _ member) {
				n.Alias("alias:1", "c:1")
				to, old := target(t, a), newMember(t, n, "c:1", 3)
				old.spawnEcho(t, 0)
				toOld := beginAsk(t, to, "ignore")
				old.crash(n)
				successor := newMember(t, n, "c:1", 4)
				defer successor.crash(n)
				successor.spawnEcho(t, time.Minute)
				a.r.Known(remote.Node{Address: "c:1", UID: 4})
				toSuccessor := beginAsk(t, to, "hello")
				a.r.Removed(remote.Node{Address: "c:1", UID: 3})
				if err := <-toSuccessor; err != nil {
					t.Errorf("ask to the successor: %v", err)
				}
				if err := <-toOld; !errors.Is(err, actor.ErrNodeRemoved) {
					t.Errorf("ask to the old incarnation: got %v, want ErrNodeRemoved", err)
				}
			})
		})
	}
}

// Removing an incarnation also removes the earlier ones, whose own removal may never be reported.
func TestRemovalFailsAsksToEarlierIncarnations(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		b.spawnEcho(t, 0)
		results := map[string]<-chan error{}
		for _, id := range []string{"echo", "echo#2"} {
			results[id] = beginAsk(t, actor.RefOf[string](a.System, pa.NewPID("b:1", id)), "ignore")
		}
		a.r.Known(remote.Node{Address: "b:1", UID: 3})
		a.r.Removed(remote.Node{Address: "b:1", UID: 3})
		for id, result := range results {
			if err := <-result; !errors.Is(err, actor.ErrNodeRemoved) {
				t.Errorf("%s: got %v, want ErrNodeRemoved", id, err)
			}
		}
	})
}
