package homes

import (
	"testing"

	"github.com/pando-go/pando/clusterd/slots"
)

// TestSilentReceiver: the link between a holder and one of two receivers is cut, and both stay
// members. The other receiver gets its slots, and no more slots stop for the silent one until it
// answers. A number of moves that was set stays a bound.
func TestSilentReceiver(t *testing.T) {
	for _, c := range []struct {
		silent, other string
		moves         int
	}{{"b", "c", 0}, {"c", "b", 0}, {"b", "c", 64}} {
		l := newLab(t)
		l.kinds = []string{"cart", "room"}
		names := []string{"a", "b", "c"}
		for _, name := range names {
			l.machines[name] = New(Config{Self: labNode(name), Kinds: l.kinds, Moves: c.moves})
		}
		a := l.machines["a"]
		run := func(cut string) {
			for range 20 {
				for len(l.flight) > 0 {
					f := l.flight[0]
					if l.flight = l.flight[1:]; f.to.Address != cut {
						l.deliver([]flying{f})
					}
					if moving := a.kind("room").moving(); c.moves != 0 && moving > c.moves {
						t.Fatalf("%+v: %d slots are on their way", c, moving)
					}
				}
				l.now = l.now.Add(a.cfg.Retry)
				a.Tick(l.now)
				l.drain("a")
			}
		}
		arrived := func(at, kind string) {
			if got := l.machines[at].Held(kind).Len(); got < slots.Count/3 {
				t.Errorf("%+v: %s has %d slots of %s, want a third of all", c, at, got, kind)
			}
		}
		l.enter("a", 1, "a")
		for _, name := range names {
			l.enter(name, 2, names...)
		}
		l.pass()
		run(c.silent)
		for _, kind := range l.kinds {
			if c.moves == 0 {
				arrived(c.other, kind)
			}
			if moving := a.kind(kind).moving(); moving > 64 {
				t.Errorf("%+v: %d slots of %s wait for the silent one, want 64 at most", c, moving, kind)
			}
		}
		run("")
		for _, kind := range l.kinds {
			arrived(c.silent, kind)
			arrived(c.other, kind)
		}
	}
}
