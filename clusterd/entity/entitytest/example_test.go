package entitytest_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// exampleT stands for the argument of a test function, which an example cannot have.
var exampleT *testing.T

func TestExampleRun(t *testing.T) {
	exampleT = t
	ExampleRun()
}

// A day passes in virtual time, and the timer survives a crash.
func ExampleRun() {
	type Trial struct{ Ended bool }
	var (
		trials = entity.Define[Trial]("trial")
		begin  = entity.NewCommand[time.Duration](trials, "begin")
		end    = entity.NewCommand[entity.None](trials, "end")
	)
	handlers := []entity.Handler{
		begin.Handle(func(c *entity.Context[Trial], d time.Duration) error {
			end.After(c, "end", d, entity.None{})
			return nil
		}),
		end.Handle(func(c *entity.Context[Trial], _ entity.None) error {
			c.State.Ended = true
			return nil
		}),
	}

	t := exampleT // the argument of your test function
	entitytest.Run(t, handlers, func(k *entitytest.Kit) {
		if err := begin.Call(k.Context(), k, "ada", 24*time.Hour); err != nil {
			k.Fatal(err)
		}
		k.Crash(time.Minute)
		k.Advance(24 * time.Hour)
		if got := entitytest.State(k, trials, "ada"); got == nil || !got.Ended {
			k.Errorf("got %+v, want a trial that has ended", got)
		}
	})
}
