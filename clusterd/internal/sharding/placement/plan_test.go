package placement

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

func TestLastHostDropsSlotsInBatchesThatFollowItsEntities(t *testing.T) {
	for name, c := range map[string]struct{ moves, limit, want int }{
		"no entities":   {0, 512 * slots.Count, slots.Count},
		"many entities": {0, 10, 10},
		"fixed pace":    {8, slots.Count, 8},
	} {
		l := newLab(t)
		a := New(Config{Self: labNode("a"), Kinds: l.kinds, Moves: c.moves})
		l.machines["a"], l.slow = a, "a"
		l.enter("a", 1, "a")
		a.SetMoveLimit("room", c.limit)
		if err := a.Step(l.now, View{Number: 2, Leader: "a", Members: []Member{{Node: labNode("a"), Status: member.Leaving, Kinds: l.kinds}}}); err != nil {
			t.Fatal(err)
		}
		if got := a.kind("room").stopping.Len(); got != c.want {
			t.Errorf("%s: the first batch has %d slots, want %d", name, got, c.want)
		}
	}
}

// The router buffers messages for a route to its own node until the token arrives, which a dropped one never does.
func TestDroppedSlotsIgnoreStaleRoutesToThisNode(t *testing.T) {
	l := newLab(t)
	self := labNode("a")
	a := New(Config{Self: self, Kinds: l.kinds})
	l.machines["a"], l.slow = a, "a"
	l.enter("a", 1, "a")
	stale, _ := a.Correction(self, "room", slotset.All())
	leaving := View{Number: 2, Leader: "a", Members: []Member{{Node: self, Status: member.Leaving, Kinds: l.kinds}}}
	if err := a.Step(l.now, leaving); err != nil {
		t.Fatal(err)
	}
	dropped := a.kind("room").stopping.Clone()
	if err := a.Step(l.now, Stopped{Kind: "room", Slots: dropped}); err != nil || dropped.Empty() {
		t.Fatalf("got error %v for %d slots, want some to stop", err, dropped.Len())
	}
	if err := a.Step(l.now, stale); err != nil {
		t.Fatal(err)
	}
	if got := a.table("room").spans(dropped); len(got) > 0 {
		t.Errorf("got the holders %v for dropped slots, want none", got)
	}
}
