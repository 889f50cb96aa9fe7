package remote_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/memnet"
)

func TestStopOfARemoteActorReportsUnfinishedWork(t *testing.T) {
	for name, tc := range map[string]struct {
		handle   func(c *actor.Context[any]) error
		finishes bool
	}{
		"handles all":      {func(*actor.Context[any]) error { return nil }, true},
		"never unstashes":  {(*actor.Context[any]).Stash, false},
		"stops on its own": {func(c *actor.Context[any]) error { c.Stop(); return nil }, false},
	} {
		t.Run(name, func(t *testing.T) {
			members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
				x, err := actor.Spawn(b.System, "x", actor.Func(func(c *actor.Context[any], _ any) error {
					time.Sleep(time.Second)
					return tc.handle(c)
				}))
				if err != nil {
					t.Fatal(err)
				}
				for range 3 {
					x.Tell("work")
				}
				if err := actor.Stop(t.Context(), a.atB("x")); (err == nil) != tc.finishes {
					t.Errorf("Stop returned %v", err)
				}
			})
		})
	}
}
