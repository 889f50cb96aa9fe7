package quorumlease

import (
	"iter"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// Support finds since when a node has had a quorum of a view behind it. It keeps little: a
// list only to fill it again, and the view in which all who ever supported the node are no
// quorum, which in a large cluster is so for everybody but the monitor nodes. The zero
// Support is ready.
type Support struct {
	times  []time.Time // of those who support the node and vote, newest first
	vain   *member.View
	of     *member.View // the view whose voters were counted last
	voters int
}

// Grew tells that somebody supports the node who never did before.
func (b *Support) Grew() { b.vain = nil }

// Since returns the newest time since which those who answered self are a quorum of v
// with it; zero if they are none, now if it is one by itself. answered yields them sorted
// by address, each with the time of its newest answer, and newest returns that of one; zero =
// it never did.
func (b *Support) Since(now time.Time, self member.Node, v *member.View, s downing.Strategy, answered iter.Seq2[member.Node, time.Time], newest func(member.Node) time.Time) time.Time {
	if b.vain == v {
		return time.Time{}
	}
	b.gather(v, answered)
	quorum := func(since time.Time) bool {
		return s.Quorum(v, func(n member.Node) bool {
			at := newest(n)
			return n == self || !at.IsZero() && !at.Before(since)
		})
	}
	low, high := b.least(v, s), len(b.times)
	if low > high {
		b.vain = v
		return time.Time{}
	}
	slices.SortFunc(b.times, func(a, b time.Time) int { return b.Compare(a) })
	since := func(first int) time.Time {
		if first == 0 {
			return now
		}
		return b.times[first-1]
	}
	if quorum(since(low)) { // as nearly always
		return since(low)
	}
	if !quorum(time.Time{}) {
		b.vain = v
		return time.Time{}
	}
	// Each one more makes a quorum more likely and its start earlier: the fewest
	// that are one are the newest.
	for low++; low < high; {
		if middle := int(uint(low+high) / 2); quorum(since(middle)) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return since(high)
}

// gather collects since when each who votes has supported the node.
func (b *Support) gather(v *member.View, answered iter.Seq2[member.Node, time.Time]) {
	b.times = b.times[:0]
	members := v.Members
	for n, at := range answered {
		// Both are sorted: where everybody supports the node the next one is next.
		if len(members) == 0 || members[0].Node != n {
			members = v.After(n)
		}
		if len(members) == 0 || members[0].Node != n {
			continue
		}
		if members[0].Votes() {
			b.times = append(b.times, at)
		}
		members = members[1:]
	}
}

// least returns how many others who vote a quorum of v with the node has at least. In a
// large cluster they are too few wherever somebody new answers.
func (b *Support) least(v *member.View, s downing.Strategy) int {
	sized, ok := s.(downing.Sized)
	if !ok {
		return 0
	}
	if b.of != v {
		b.of, b.voters = v, v.Voters()
	}
	return max(0, sized.Least(b.voters)-1)
}
