package sharding

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
)

// flusher needs several scans for idle entities to stop.
type flusher struct{ journal }

func (*flusher) Stopped(*actor.Context[*text], error) { time.Sleep(5 * time.Second) }

// No entity is passivated to make room for one that is stopping already.
func TestAtMostWithSlowStops(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		kind := actor.NewKind("flusher", func(string) actor.Behavior[*text] { return new(flusher) })
		a := w.start("a:1", with(kind, AtMost(10)))
		w.decide(0)
		w.settle()
		for i := range 12 {
			w.ask(ref(a, kind, fmt.Sprint(i)), "x")
		}
		time.Sleep(time.Minute)
		if got := stats(a).Kinds[0].Entities; got != 10 {
			t.Errorf("%d entities run, want 10", got)
		}
	})
}
