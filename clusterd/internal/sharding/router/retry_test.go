package router

import (
	"errors"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// broken is an entity that cannot start.
type broken struct{ counter }

func (*broken) Started(*actor.Context[int]) error { return errors.New("no database") }

// TestTellsToAnEntityThatCannotStart: a message costs the same however many wait before it, and
// who asks behind them is told at once.
func TestTellsToAnEntityThatCannotStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 0)
		Host(a.Tokens, actor.NewKind("broken", func(string) actor.Behavior[int] { return new(broken) }), Options{})
		a.Apply(placement.Route{Kind: "broken", Slots: slotset.All(), To: member.Node{Address: a.self, UID: 1}, Epoch: 1})
		a.Apply(placement.Run{Kind: "broken", Slots: slotset.All()})
		ref := actor.EntityRef[int](a.sys, "broken", "x")
		if _, err := actor.Ask[int](t.Context(), ref.With(1)); !errors.Is(err, ErrNotStarted) {
			t.Fatalf("got %v, want %v", err, ErrNotStarted)
		}
		ref.Tell(1) // its first tries begin anew, and end in a pause
		for synctest.Wait(); a.Running.Load() > 0; synctest.Wait() {
			time.Sleep(time.Millisecond)
		}

		const tells = 3000
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range tells {
			ref.Tell(1)
		}
		runtime.ReadMemStats(&after)
		if each := (after.TotalAlloc - before.TotalAlloc) / tells; each > 4<<10 {
			t.Errorf("each of %d messages allocates %d bytes", tells, each)
		}
		begun := time.Now()
		if _, err := actor.Ask[int](t.Context(), ref.With(1)); !errors.Is(err, ErrNotStarted) || time.Since(begun) > 0 {
			t.Errorf("got %v after %v, want %v at once", err, time.Since(begun), ErrNotStarted)
		}
		if got := a.Waiting.Load(); got != tells+1 {
			t.Errorf("%d messages wait, want %d", got, tells+1)
		}
	})
}
