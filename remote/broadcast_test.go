package remote_test

import (
	"errors"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

// TestBroadcastAskEndsWithItsNodes: it ends when the last node that could answer is removed.
func TestBroadcastAskEndsWithItsNodes(t *testing.T) {
	for name, test := range map[string]struct {
		routees [][2]string // address and id
		want    error
	}{
		"one node":       {[][2]string{{"c:1", "x"}, {"c:1", "x#3"}}, actor.ErrNodeRemoved},
		"two nodes":      {[][2]string{{"c:1", "x"}, {"b:1", "x#2"}}, actor.ErrNodeRemoved},
		"a local routee": {[][2]string{{"c:1", "x"}, {"a:1", "x"}}, actor.ErrTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			members(t, func(t *testing.T, n *memnet.Network, a, b member) {
				c := newMember(t, n, "c:1", 3)
				defer c.Close(t.Context())
				defer c.r.Close(t.Context())
				for _, m := range []member{a, b, c} {
					if _, err := actor.Spawn(m.System, "x", actor.Func(func(*actor.Context[string], string) error { return nil })); err != nil {
						t.Fatal(err)
					}
				}
				var routees []actor.Ref[string]
				for _, r := range test.routees {
					routees = append(routees, actor.RefOf[string](a.System, pa.NewPID(r[0], r[1])))
				}
				group, err := actor.Group(a.System, "", routees, actor.Broadcast[string])
				if err != nil {
					t.Fatal(err)
				}
				ended := make(chan error, 1)
				go func() {
					_, err := actor.Ask[string](t.Context(), group.With("anybody?").Within(time.Hour))
					ended <- err
				}()
				time.Sleep(time.Second)
				a.r.Removed(remote.Node{Address: "b:1", UID: 2})
				if time.Sleep(time.Second); len(ended) > 0 {
					t.Error("the ask has ended while a routee could answer")
				}
				a.r.Removed(remote.Node{Address: "c:1", UID: 3})
				if err := <-ended; !errors.Is(err, test.want) {
					t.Errorf("got %v, want %v", err, test.want)
				}
			})
		})
	}
}
