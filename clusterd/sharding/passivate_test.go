package sharding

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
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

// door stashes its messages until it is opened.
type door struct {
	journal
	open bool
}

func (d *door) Receive(c *actor.Context[*text], m *text) error {
	if m.Value == "open" {
		d.open = true
		c.Unstash()
	}
	if !d.open {
		return c.Stash()
	}
	return d.journal.Receive(c, m)
}

func TestStashPreventsPassivation(t *testing.T) {
	for name, option := range map[string]Option{"PassivateAfter": PassivateAfter(time.Minute), "AtMost": AtMost(2)} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				kind := actor.NewKind("door", func(string) actor.Behavior[*text] { return new(door) })
				a := w.start("a:1", with(kind, option))
				w.decide(0)
				w.settle()
				wantRunning := func(want int) {
					t.Helper()
					if got := stats(a).Kinds[0].Entities; got != want {
						t.Fatalf("%d entities run, want %d", got, want)
					}
				}
				closed := longtest.Pick(3, 5000)
				for i := range closed {
					ref(a, kind, fmt.Sprint(i)).Tell(&text{Value: "early"})
				}
				time.Sleep(5 * time.Second)
				w.ask(ref(a, kind, "without a stash"), "open")
				time.Sleep(12 * time.Minute)
				wantRunning(closed)
				for i := range closed {
					w.ask(ref(a, kind, fmt.Sprint(i)), "open")
					if got := w.ask(ref(a, kind, fmt.Sprint(i)), "read"); got != "open,early" {
						t.Fatalf("entity %d has %q, want the stashed message too", i, got)
					}
				}
				time.Sleep(2 * time.Minute)
				wantRunning(map[string]int{"AtMost": 2}[name])
			})
		})
	}
}
