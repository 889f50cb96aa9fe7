package actor_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
)

//go:noinline
func firstBug() { panic("the first bug") }

//go:noinline
func secondBug() { panic("the second bug") }

func fragile(_ *actor.Context[func() error], m func() error) error { return m() }

var resumed = actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() }))

func reject() error { return errors.New("sold out") }

// withLog runs a test in virtual time. lines returns how many lines of the log contain a text.
func withLog(t *testing.T, test func(t *testing.T, sys *actor.System, lines func(text string) int)) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		sys := newSystem(t, actor.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		test(t, sys, func(text string) (n int) {
			synctest.Wait()
			for line := range strings.Lines(log.String()) {
				if strings.Contains(line, text) {
					n++
				}
			}
			return n
		})
		if t.Failed() {
			t.Logf("log:\n%s", &log)
		}
	})
}

func TestFirstPanicLogsItsStackAfterOtherFailures(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		ref := spawn(t, sys, "cart", fragile, resumed)
		ref.Tell(reject)
		ref.Tell(reject)
		ref.Tell(func() error { firstBug(); return nil })
		ref.Tell(func() error { secondBug(); return nil })
		if a, b := lines("firstBug"), lines("secondBug"); a != 1 || b != 1 {
			t.Errorf("got %d and %d stacks, want one of each panic", a, b)
		}
	})
}

type failsToStart struct{}

func (failsToStart) Started(*actor.Context[int]) error      { return errors.New("the database is down") }
func (failsToStart) Receive(*actor.Context[int], int) error { return nil }

func TestFailedStartHasItsOwnRemedy(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		spawnB(t, sys, "cart", func() actor.Behavior[int] { return failsToStart{} })
		if wrong, right := lines("Context.Fail"), lines("restore what it needs"); wrong != 0 || right != 1 {
			t.Errorf("got %d remedies for a handler and %d for a start, want 0 and 1", wrong, right)
		}
	})
}

func TestEveryRarePanicIsLogged(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		ref := spawn(t, sys, "cart", fragile)
		for range 7 {
			ref.Tell(func() error { firstBug(); return nil })
			time.Sleep(time.Hour)
		}
		if got := lines("the first bug"); got != 7 {
			t.Errorf("got %d lines, want 7", got)
		}
	})
}

func TestFailuresOfManyActorsAreLimitedAndHideNoPanic(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		for i := range 200 {
			ref := spawn(t, sys, fmt.Sprint("cart", i), fragile, resumed)
			ref.Tell(reject)
			ref.Tell(func() error { firstBug(); return nil })
			ref.Tell(reject)
		}
		synctest.Wait()
		spawn(t, sys, "last", fragile).Tell(func() error { secondBug(); return nil })
		for text, want := range map[string]int{"sold out": 2 * proclimit.Burst, "firstBug": proclimit.Burst, "secondBug": 1} {
			if got := lines(text); got != want {
				t.Errorf("got %d lines with %q, want %d", got, text, want)
			}
		}
	})
}

type panicsWhenStopped struct{}

func (panicsWhenStopped) Receive(*actor.Context[int], int) error { return nil }
func (panicsWhenStopped) Stopped(*actor.Context[int], error)     { firstBug() }

func TestPanicsWhileStoppingHaveStacksAndAreLimited(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		for range 200 {
			ref := spawnB(t, sys, "", func() actor.Behavior[int] { return panicsWhenStopped{} })
			if err := actor.Stop(t.Context(), ref); err != nil {
				t.Fatal(err)
			}
		}
		if all, stacks := lines("actor failed while stopping"), lines("firstBug"); all != proclimit.Burst || stacks != all {
			t.Errorf("got %d lines with %d stacks, want %d of each", all, stacks, proclimit.Burst)
		}
	})
}

func TestPanicInBackgroundWorkLogsItsStack(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		spawn(t, sys, "worker", doer).Tell(do(func(c *actor.Context[any]) {
			ignore := func(int, error) any { return c.None() }
			actor.Go(c, func(context.Context) (int, error) { return 0, reject() }, ignore)
			actor.Go(c, func(context.Context) (int, error) { firstBug(); return 0, nil }, ignore)
		}))
		if all, stacks := lines("level="), lines("firstBug"); all != 1 || stacks != 1 {
			t.Errorf("got %d lines with %d stacks, want only the panic", all, stacks)
		}
	})
}

func TestMessageOfWrongTypeIsWarning(t *testing.T) {
	withLog(t, func(t *testing.T, sys *actor.System, lines func(string) int) {
		ref := actor.RefOf[string](sys, spawn(t, sys, "cart", fragile).PID())
		for range 100 {
			ref.Tell("tea")
		}
		if got := lines(`level=WARN msg="dead letter" type=string`); got != 1 {
			t.Errorf("got %d warnings, want 1", got)
		}
	})
}
