package entity_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// waiter is a program whose task runs until it is canceled or given up. Only one attempt runs at a time.
type waiter struct {
	kind          *entity.Kind[int]
	start, cancel entity.Command[string, int]
	task          entity.Task[none, none, int]
}

type outcomeHandler = func(*entity.Context[int], none, none, error) error

func newWaiter() waiter {
	k := entity.Define[int]("waiter")
	return waiter{k, entity.NewCommand[string](k, "start"), entity.NewCommand[string](k, "cancel"), entity.NewTask[none, none](k, "wait")}
}

func (w waiter) program(done outcomeHandler) []entity.Handler {
	return []entity.Handler{
		w.start.Handle(func(c *entity.Context[int], name string) error { w.task.Start(c, name, none{}); return nil }),
		w.cancel.Handle(func(c *entity.Context[int], name string) error { c.Cancel(name); return nil }),
		w.task.Handle(func(a *entity.Attempt, _ none) (none, error) { <-a.Done(); return none{}, a.Err() }, done,
			w.task.Limit(1, func(string, none) string { return "all" }), entity.GiveUpAfter(10*time.Minute)),
	}
}

func (w waiter) call(k *entitytest.Kit, command entity.Command[string, int], names ...string) {
	k.Helper()
	for _, name := range names {
		(&user{k, k}).must(command.Call(k.Context(), k, "a", name))
		k.Advance(time.Second)
	}
}

func TestCanceledTaskParksNothing(t *testing.T) {
	for name, done := range map[string]outcomeHandler{
		"no handler": nil,
		"handler returns the error": func(c *entity.Context[int], _, _ none, err error) error {
			*c.State++
			return fmt.Errorf("wait: %w", err)
		},
		"slow handler": func(_ *entity.Context[int], _, _ none, err error) error { time.Sleep(time.Second); return err },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWaiter()
			entitytest.RunWithCrashes(t, func() []entity.Handler { return w.program(done) }, func(k *entitytest.Kit) {
				w.call(k, w.start, "running", "awaits a permit")
				w.call(k, w.cancel, "awaits a permit", "running")
				k.Advance(time.Minute)
				(&user{k, k}).wantParked(0)
				equal(k, "state", entitytest.State(k, w.kind, "a"), nil)
				w.call(k, w.start, "running", "awaits a permit") // the names are free again
			})
		})
	}
}

func TestOtherFailuresOfTasksAreParked(t *testing.T) {
	w := newWaiter()
	entitytest.Run(t, w.program(nil), func(k *entitytest.Kit) {
		w.call(k, w.start, "given up")
		k.Advance(15 * time.Minute)
		(&user{k, k}).wantParked(1)
	})
	entitytest.Run(t, w.program(func(*entity.Context[int], none, none, error) error { return errFunds }), func(k *entitytest.Kit) {
		w.call(k, w.start, "its handler fails")
		w.call(k, w.cancel, "its handler fails")
		(&user{k, k}).wantParked(1)
	})
}
