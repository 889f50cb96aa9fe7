package actor_test

import (
	"errors"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
)

// TestGoexitAtStashedMessage, which a timer has unstashed: its asker is told.
func TestGoexitAtStashedMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		open := false
		ref := spawn(t, newSystem(t, actor.Config{Small: true}), "", func(c *actor.Context[string], m string) error {
			switch {
			case m == "open":
				open = true
				c.Unstash()
			case open:
				runtime.Goexit()
			default:
				c.After(time.Second, "open")
				return c.Stash()
			}
			return nil
		})
		_, err := actor.Ask[any](soon(t), ref.With("question"))
		if _, ok := errors.AsType[*actor.Failure](err); !ok {
			t.Errorf("error = %v, want a *Failure", err)
		}
	})
}
