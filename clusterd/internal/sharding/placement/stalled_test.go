package placement

import (
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// stalledLab returns a lab in which "a" is to hand slots to "b" and "c", and none of them stops.
func stalledLab(t *testing.T, status member.Status, moves int) (*lab, *Machine) {
	l, names := newLab(t), []string{"a", "b", "c"}
	v := View{Number: 2, Leader: "a"}
	for _, name := range names {
		l.machines[name] = New(Config{Self: labNode(name), Kinds: l.kinds, Moves: moves})
		v.Members = append(v.Members, Member{Node: labNode(name), Status: member.Up, Kinds: l.kinds})
	}
	v.Members[0].Status = status
	l.enter("a", 1, "a")
	l.slow = "a"
	for _, name := range names {
		if err := l.machines[name].Step(l.now, v); err != nil {
			t.Fatal(err)
		}
		l.drain(name)
	}
	l.settle()
	return l, l.machines["a"]
}

func TestStalledSlotsMakeRoomForOthers(t *testing.T) {
	for name, c := range map[string]struct {
		status member.Status
		moves  int
		want   []int // released slots after each round
	}{
		"join":              {member.Up, 0, []int{128, 192, 256, 320}},
		"leave":             {member.Leaving, 0, []int{320, 1344, 5440, slots.Count}},
		"leave, fixed pace": {member.Leaving, 8, []int{16, 24, 32, 40}},
	} {
		l, a := stalledLab(t, c.status, c.moves)
		var got []int
		for range c.want {
			in := Stalled{Kind: "room", Slots: a.kind("room").stopping.Clone()}
			for range 2 { // the repetition changes nothing
				if err := a.Step(l.now, in); err != nil {
					t.Fatal(err)
				}
			}
			got = append(got, a.kind("room").stopping.Len())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: released %v slots, want %v", name, got, c.want)
		}
	}
}

func TestHurryReleasesABatchUnlessTheLinkIsFull(t *testing.T) {
	l, a := stalledLab(t, member.Leaving, 8)
	k := a.kind("room")
	step := func(in Input, want int) {
		t.Helper()
		if err := a.Step(l.now, in); err != nil || k.moving() != want {
			t.Fatalf("after %T, %d slots are moving (%v), want %d", in, k.moving(), err, want)
		}
	}
	step(Hurry{}, 16)
	step(Hurry{}, 24)
	first := k.stopping.First(1)
	for slot := range first.Slots() {
		step(Stopped{Kind: "room", Slots: first, States: []SlotState{{Slot: slot, Data: make([]byte, maxWindow)}}}, 24)
	}
	step(Hurry{}, 24)
}

func TestOnlyALeaveDetaches(t *testing.T) {
	for _, status := range []member.Status{member.Up, member.Leaving} {
		l, a := stalledLab(t, status, 0)
		if err := a.Step(l.now, Stalled{Kind: "room", Slots: a.kind("room").stopping.Clone()}); err != nil {
			t.Fatal(err)
		}
		got := slices.ContainsFunc(a.Ready().Actions, func(a Action) bool { _, is := a.(Detach); return is })
		if want := status == member.Leaving; got != want {
			t.Errorf("%v: detaches = %v, want %v", status, got, want)
		}
	}
}
