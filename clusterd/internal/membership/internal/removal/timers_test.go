package removal

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

func TestStableAfter(t *testing.T) {
	for n, want := range map[int]time.Duration{ // order: each size is checked by itself
		1: 1500 * time.Millisecond, 10: 1500 * time.Millisecond, 100: 2250 * time.Millisecond,
		1000: 3 * time.Second, 10000: 3750 * time.Millisecond,
	} {
		if got := StableAfter(1500*time.Millisecond, n); got != want {
			t.Errorf("n=%d: got %v, want %v", n, got, want)
		}
	}
}

const (
	stable = 1500 * time.Millisecond
	quiet  = time.Second
)

var start = time.Unix(1000, 0)

func at(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }

func wantDue(t *testing.T, timers *Timers, ms int, want ...member.Node) {
	t.Helper()
	if got := timers.Due(at(ms), stable, quiet); !slices.Equal(got, want) {
		t.Errorf("due at %d ms: got %v, want %v", ms, got, want)
	}
}

func TestTimersWaitForAStablePicture(t *testing.T) {
	var timers Timers
	timers.RecordSuspicion(at(0))
	timers.Update(at(0), []member.Node{node(1)})
	wantDue(t, &timers, 1499)
	timers.Update(at(1400), []member.Node{node(1), node(2)})
	timers.RecordSuspicion(at(1400))
	wantDue(t, &timers, 1500) // not quiet
	wantDue(t, &timers, 2400, node(1), node(2))
}

func TestTimersDoNotWaitForEver(t *testing.T) {
	var timers Timers
	timers.Update(at(0), []member.Node{node(1)})
	for ms := 500; ms < 3000; ms += 500 { // new trouble again and again
		timers.Update(at(ms), []member.Node{node(1), node(2)})
		timers.RecordSuspicion(at(ms))
		wantDue(t, &timers, ms)
	}
	timers.RecordSuspicion(at(3000))
	wantDue(t, &timers, 3000, node(1))
}

func TestTimersResetForReachableMember(t *testing.T) {
	var timers Timers
	timers.Update(at(0), []member.Node{node(1)})
	timers.Update(at(1000), nil)
	timers.Update(at(1100), []member.Node{node(1)})
	wantDue(t, &timers, 2500)
	wantDue(t, &timers, 2600, node(1))
}

func TestTimersRemoveAFlappingSubjectAlone(t *testing.T) {
	var timers Timers
	timers.Update(at(0), []member.Node{node(2)})
	for _, ms := range []int{0, 500, 1000} {
		timers.Update(at(ms), []member.Node{node(1), node(2)})
		timers.Update(at(ms+100), []member.Node{node(2)})
	}
	timers.Update(at(1400), []member.Node{node(1), node(2)})
	wantDue(t, &timers, 1400, node(1))
	timers.Update(at(70_000), nil)
	timers.Update(at(70_100), []member.Node{node(1)})
	wantDue(t, &timers, 70_200)
}
