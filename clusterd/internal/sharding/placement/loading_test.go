package placement

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

func (l *lab) setLoading(at string, loading bool) {
	l.machines[at].SetLoading(l.now, loading)
	l.drain(at)
}

// enterAll makes a view active at all its members, and delivers all messages.
func (l *lab) enterAll(number uint64, members ...string) {
	l.t.Helper()
	for _, at := range members {
		l.enter(at, number, members...)
	}
	l.settle()
}

// wantShares checks how many slots x, y and so on hold, to within one.
func (l *lab) wantShares(when, kind string, want ...int) {
	l.t.Helper()
	for i, share := range want {
		name := string(rune('x' + i))
		if got := l.machines[name].Held(kind).Len(); got < share || got > share+min(share, 1) {
			l.t.Errorf("%s: %s holds %d slots of %s, want %d", when, name, got, kind, share)
		}
	}
}

func TestLoadingHostGetsNoSlots(t *testing.T) {
	for _, members := range [][]string{{"x", "y", "z"}, {"y", "x", "z"}} {
		t.Run(fmt.Sprint("coordinator ", members[0]), func(t *testing.T) {
			l := newLab(t, members...)
			l.setLoading("y", true)
			l.setLoading("z", true)
			l.enterAll(1, members...)
			l.wantShares("both are loading", "room", slots.Count, 0, 0)
			l.setLoading("y", false)
			l.settle()
			l.wantShares("y has loaded", "room", slots.Count/2, slots.Count/2, 0)
			l.crash("x")
			l.enterAll(2, "y", "z")
			if got := l.machines["y"].Held("room").Len(); got != slots.Count {
				t.Errorf("after a crash: y holds %d slots, want all", got)
			}
		})
	}
}

func TestCoordinatorKeepsAskingLoadingHost(t *testing.T) {
	l := newLab(t, "x", "y")
	l.setLoading("y", true)
	l.enterAll(1, "x", "y")
	l.setLoading("y", false)
	l.take("y", "x", Claims{}) // lost
	l.now = l.now.Add(2 * time.Second)
	l.machines["x"].Tick(l.now)
	l.drain("x")
	l.settle()
	l.wantShares("after a retry", "room", slots.Count/2, slots.Count/2)
}

func TestLoadingHostSucceedsLastHost(t *testing.T) {
	l := newLab(t, "x", "y")
	l.setLoading("y", true)
	l.enterAll(1, "x", "y")
	l.leave(2, member.Leaving, member.Up)
	l.wantShares("x leaves", "room", 0, slots.Count)
}

// If all hosts load at once, the first to finish does not take the slots of the others.
func TestLoadingHostKeepsItsSlots(t *testing.T) {
	l := newLab(t, "x", "y")
	l.setLoading("x", true)
	l.setLoading("y", true)
	l.enterAll(1, "x", "y")
	l.setLoading("x", false)
	l.settle()
	l.wantShares("x has loaded", "room", slots.Count/2, slots.Count/2)
}

func TestIssueBehindLaterPlanIsHandedOn(t *testing.T) {
	l := newLab(t, "x", "y", "z")
	l.setLoading("z", true)
	for _, at := range []string{"x", "y", "z"} {
		l.enter(at, 1, "x", "y", "z")
	}
	for _, at := range []string{"y", "z"} {
		l.deliver(l.take("x", at, Inventory{}))
		l.deliver(l.take(at, "x", Claims{}))
	}
	l.setLoading("z", false)
	l.deliver(l.take("z", "x", Claims{}))
	late := l.take("x", "y", Issue{})
	l.settle()
	l.deliver(late)
	l.settle()
	l.wantShares("after the issue", "room", slots.Count/3, slots.Count/3, slots.Count/3)
}
