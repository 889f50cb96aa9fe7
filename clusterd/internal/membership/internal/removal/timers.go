package removal

import (
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// A member that became unreachable this often within the window flaps: it is
// removed alone and without waiting for it to stay away.
const (
	flapThreshold = 3
	flapWindow    = 60 * time.Second
)

// StableAfter returns how long a member of a cluster of n must have been
// unreachable before it is removed: base·(1 + ½·max(0, log10(n/10))).
func StableAfter(base time.Duration, n int) time.Duration {
	growth := max(0, math.Log10(float64(n)/10)) / 2
	return base + time.Duration(growth*float64(base))
}

// Timers tracks which members have been unreachable for long enough to be removed. Each member has
// its own timer, so that new failures elsewhere cannot postpone its removal forever. The zero value
// is ready to use.
type Timers struct {
	subjects        []subject // sorted by node
	lastSuspicionAt time.Time // when the last new suspicion was heard
}

type subject struct {
	node             member.Node
	unreachableSince time.Time   // when it became unreachable; zero = it is reachable
	onsets           []time.Time // when it became unreachable within flapWindow, oldest first
}

// RecordSuspicion records the time of a new suspicion.
func (t *Timers) RecordSuspicion(now time.Time) { t.lastSuspicionAt = now }

// Update sets the sorted list of unreachable nodes. It must omit nodes that are no longer members;
// their state expires later.
func (t *Timers) Update(now time.Time, unreachable []member.Node) {
	for i := range t.subjects {
		s := &t.subjects[i]
		if !member.Contains(unreachable, s.node) {
			s.unreachableSince = time.Time{}
		}
		s.onsets = slices.DeleteFunc(s.onsets, func(o time.Time) bool { return now.Sub(o) > flapWindow })
	}
	for _, n := range unreachable {
		t.startTimer(now, n)
	}
	t.subjects = slices.DeleteFunc(t.subjects, func(s subject) bool { return s.unreachableSince.IsZero() && len(s.onsets) == 0 })
}

func (t *Timers) startTimer(now time.Time, n member.Node) {
	i, ok := slices.BinarySearchFunc(t.subjects, n, func(s subject, n member.Node) int { return s.node.Compare(n) })
	if !ok {
		t.subjects = slices.Insert(t.subjects, i, subject{node: n})
	}
	s := &t.subjects[i]
	if !s.unreachableSince.IsZero() {
		return
	}
	s.unreachableSince = now
	s.onsets = append(s.onsets, now)
	if len(s.onsets) > flapThreshold {
		s.onsets = s.onsets[1:]
	}
}

// Due returns, sorted, the members to remove now. All unreachable members are due once one has been
// unreachable for stable and no new suspicion came for quiet. After 2·stable a member is due in any
// case. A flapping member is returned alone.
func (t *Timers) Due(now time.Time, stable, quiet time.Duration) []member.Node {
	noNewSuspicion := now.Sub(t.lastSuspicionAt) >= quiet
	var all, overdue []member.Node
	anyStable := false
	for _, s := range t.subjects {
		if s.unreachableSince.IsZero() {
			continue
		}
		if noNewSuspicion && len(s.onsets) >= flapThreshold {
			return []member.Node{s.node}
		}
		elapsed := now.Sub(s.unreachableSince)
		anyStable = anyStable || elapsed >= stable
		all = append(all, s.node)
		if elapsed >= 2*stable {
			overdue = append(overdue, s.node)
		}
	}
	if noNewSuspicion && anyStable {
		return all
	}
	return overdue
}
