package placement

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestManyKinds: moving the slots of eight times as many kinds takes eight times the messages and
// memory, since no input makes a node look at all kinds.
func TestManyKinds(t *testing.T) {
	if race.Enabled {
		t.Skip("the race detector allocates, too")
	}
	join := func(n int) (messages int) {
		l := newLab(t)
		l.kinds = nil
		for i := range n {
			l.kinds = append(l.kinds, fmt.Sprintf("k%02d", i))
		}
		for _, name := range []string{"a", "b", "c"} {
			l.machines[name] = New(Config{Self: labNode(name), Kinds: l.kinds, Moves: 512})
		}
		l.enter("a", 1, "a")
		for _, name := range []string{"a", "b", "c"} {
			l.enter(name, 2, "a", "b", "c")
		}
		for ; len(l.flight) > 0; messages++ {
			f := l.flight[0]
			l.flight = l.flight[1:]
			l.deliver([]inFlight{f})
		}
		for _, kind := range l.kinds {
			if n := l.machines["b"].Held(kind).Len(); n < 5000 {
				t.Errorf("%d slots of %s have come to b", n, kind)
			}
		}
		return messages
	}
	few, many := 0, 0
	allocsFew := testing.AllocsPerRun(1, func() { few = join(4) })
	allocsMany := testing.AllocsPerRun(1, func() { many = join(32) })
	if many > 9*few || allocsMany > 10*allocsFew {
		t.Errorf("4 kinds: %d messages, %.0f allocations; 32: %d and %.0f", few, allocsFew, many, allocsMany)
	}
}

// TestManyMembers: the coordinator asks ten times as many members with ten times the memory. It
// does so on the goroutine that sends the heartbeats, at each repetition and each look at the load.
func TestManyMembers(t *testing.T) {
	if race.Enabled {
		t.Skip("the race detector allocates, too")
	}
	repeat := func(members int) (bytes uint64) {
		v := View{Number: 1}
		var kinds []string
		for i := range 20 {
			kinds = append(kinds, fmt.Sprintf("k%02d", i))
		}
		for i := range members {
			v.Members = append(v.Members, Member{Node: labNode(fmt.Sprintf("n%03d", i)), Status: member.Up, Kinds: kinds})
		}
		m := New(Config{Self: v.Members[0].Node, Kinds: kinds})
		if err := m.Step(time.Unix(0, 0), v); err != nil {
			t.Fatal(err)
		}
		due := m.Ready().Wake
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		m.Tick(due)
		runtime.ReadMemStats(&after)
		if asked := len(m.Ready().Packets); asked != members-1 {
			t.Fatalf("%d of %d members are asked again, want all others", asked, members)
		}
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := repeat(30), repeat(300); many > 20*few+1<<20 {
		t.Errorf("asking 30 members allocates %d bytes, 300 members %d", few, many)
	}
}

// TestFind: members are found in the order that the engine gives them, where a port is a number.
func TestFind(t *testing.T) {
	var v View
	for _, address := range []string{"a:9", "a:10", "a:100", "a.b:2", "b:1"} {
		v.Members = append(v.Members, Member{Node: labNode(address)})
	}
	for i, m := range v.Members {
		if v.Find(m.Node) != &v.Members[i] || v.Find(member.Node{Address: m.Address, UID: m.UID + 1}) != nil || v.Find(labNode(m.Address+"7")) != nil {
			t.Errorf("%v is not found, or another node for it", m.Node)
		}
	}
}

// TestHandOffsDoNotSplit: slots in which entities run stop later than empty ones, and so leave in
// a hand-off of their own. Those that follow must not get smaller each time: every input looks at
// all that are under way, of all kinds.
func TestHandOffsDoNotSplit(t *testing.T) {
	l := newLab(t)
	for _, name := range []string{"a", "b"} {
		l.machines[name] = New(Config{Self: labNode(name), Kinds: l.kinds})
	}
	a := l.machines["a"]
	l.enter("a", 1, "a")
	l.slow = "a"
	l.enter("a", 2, "a", "b")
	l.enter("b", 2, "a", "b")
	most := 0
	for len(l.flight) > 0 {
		f := l.flight[0]
		l.flight = l.flight[1:]
		l.deliver([]inFlight{f})
		for _, stop := range []*slotset.Set{a.kind("room").stopping.First(1), slotset.All()} {
			_ = a.Step(l.now, Stopped{Kind: "room", Slots: stop}) // refused if nothing stops
		}
		l.drain("a")
		most = max(most, len(a.outgoing))
	}
	if moved := l.machines["b"].Held("room").Len(); moved != slots.Count/2 || a.nextID > uint64(moved/6) || most > 10 {
		t.Errorf("%d slots have moved in %d hand-offs, %d at a time; want %d in few", moved, a.nextID, most, slots.Count/2)
	}
}
