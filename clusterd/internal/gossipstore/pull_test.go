package gossipstore

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// TestWakeWhileTheClockStands: after a time from a member that is a little ahead, the clock
// stands until this machine's has caught up. Waking for the rest of the round would spin.
func TestWakeWhileTheClockStands(t *testing.T) {
	a, b := member.Node{Address: "a:1", UID: 1}, member.Node{Address: "b:1", UID: 2}
	now := time.Unix(1000, 0)
	m := New(Config{Self: a, Rand: rand.New(rand.NewPCG(1, 2))})
	m.SetView(now, View{Number: 1, Members: []member.Node{a, b}})
	m.finishJoin()
	m.round = m.roundNow()
	m.clock.observe(now, now.Add(time.Second-1).UnixNano())
	if got := m.Ready().Wake.Sub(now); got != time.Second {
		t.Errorf("it wakes after %v, want 1s", got)
	}
}
