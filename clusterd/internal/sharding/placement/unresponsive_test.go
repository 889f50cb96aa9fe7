package placement

import (
	"slices"
	"testing"
	"time"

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
						l.deliver([]inFlight{f})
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

// TestStateForASilentReceiverSlowsNobody: state that waits for a silent receiver fills no link, so
// the moves to a distant one become as many as without state.
func TestStateForASilentReceiverSlowsNobody(t *testing.T) {
	l := newLab(t)
	names := []string{"a", "b", "c"}
	for _, name := range names {
		l.machines[name] = New(Config{Self: labNode(name), Kinds: l.kinds})
	}
	a := l.machines["a"]
	l.enter("a", 1, "a")
	l.slow = "a"
	for _, name := range names {
		l.enter(name, 2, names...)
	}
	l.pass()
	l.slow = ""
	k := a.kind("room")
	first := k.stopping.First(1)
	var states []SlotState
	for slot := range first.Slots() {
		states = append(states, SlotState{Slot: slot, Data: make([]byte, 4*initialWindow)})
	}
	if err := a.Step(l.now, Stopped{Kind: "room", Slots: k.stopping.Clone(), States: states}); err != nil {
		t.Fatal(err)
	}
	l.drain("a")
	silent, most := a.outgoing[0].to, 0
	for range 400 { // a step is one way of a round trip of 100 ms
		l.now = l.now.Add(50 * time.Millisecond)
		flight := l.flight
		l.flight = nil
		l.deliver(slices.DeleteFunc(flight, func(f inFlight) bool { return f.to == silent }))
		a.Tick(l.now)
		l.drain("a")
		most = max(most, k.extraMoves)
	}
	if want := 15 * k.moveLimit; most != want {
		t.Errorf("got %d more moves at a time, want %d", most, want)
	}
}

// TestSilenceIsNoRoundTrip: a node that leaves stays for a round trip after its last hand-off. A
// link that was cut for a while adds 2 s to that at most.
func TestSilenceIsNoRoundTrip(t *testing.T) {
	l := newLab(t, "a", "b")
	a := l.machines["a"]
	l.enter("a", 1, "a")
	l.enter("a", 2, "a", "b")
	l.enter("b", 2, "a", "b")
	l.pass()
	for range 30 {
		l.flight, l.now = nil, l.now.Add(time.Second)
		a.Tick(l.now)
		l.drain("a")
	}
	for range 3 {
		l.settle()
		l.now = l.now.Add(time.Second)
		a.Tick(l.now)
		l.drain("a")
	}
	if got, held := a.RoundTrip(), l.machines["b"].Held("room").Len(); got > 2*time.Second || held != slots.Count/2 {
		t.Errorf("got a round trip of %v and %d slots handed over, want at most 2s and half of all", got, held)
	}
}

// TestLongRoundTripIsNoSilence: a node that leaves stays for it.
func TestLongRoundTripIsNoSilence(t *testing.T) {
	const way = time.Second
	l := newLab(t, "a", "b")
	a := l.machines["a"]
	l.enter("a", 1, "a")
	l.enter("a", 2, "a", "b")
	l.enter("b", 2, "a", "b")
	l.pass()
	for range 60 {
		flight := l.flight
		l.flight, l.now = nil, l.now.Add(way)
		l.deliver(flight)
		a.Tick(l.now)
		l.drain("a")
	}
	if got, held := a.RoundTrip(), l.machines["b"].Held("room").Len(); got != 2*way || held != slots.Count/2 {
		t.Errorf("got a round trip of %v and %d slots handed over, want %v and half of all", got, held, 2*way)
	}
}
