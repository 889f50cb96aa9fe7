package quorumlease

import (
	"iter"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Support computes since when a quorum of a view has supported a node. It caches the view in which
// all supporters together are no quorum. In a large cluster that is the case for all but the
// monitor nodes. The zero Support is ready to use.
type Support struct {
	times       []time.Time // of those who support the node and vote, newest first
	noQuorumIn  *memberstate.View
	countedView *memberstate.View // the view whose voters were counted last
	voters      int
}

// SupporterAdded tells that somebody supports the node who never did before.
func (b *Support) SupporterAdded() { b.noQuorumIn = nil }

// Since returns the latest time since which self and the nodes that answered it form a quorum of v.
// That is zero without a quorum, and now if self alone is one. answered yields those nodes, sorted
// by address, with the time of their newest answer. newest returns that time for one node; zero =
// it never answered.
func (b *Support) Since(now time.Time, self member.Node, v *memberstate.View, s downing.Strategy, answered iter.Seq2[member.Node, time.Time], newest func(member.Node) time.Time) time.Time {
	if b.noQuorumIn == v {
		return time.Time{}
	}
	b.collectTimes(v, answered)
	quorum := func(since time.Time) bool {
		return s.Quorum(v.Members, func(n member.Node) bool {
			at := newest(n)
			return n == self || !at.IsZero() && !at.Before(since)
		})
	}
	low, high := b.minSupporters(v, s), len(b.times)
	if low > high {
		b.noQuorumIn = v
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
		b.noQuorumIn = v
		return time.Time{}
	}
	// Search for the fewest supporters, newest first, that are a quorum: they give the latest
	// start.
	for low++; low < high; {
		if middle := int(uint(low+high) / 2); quorum(since(middle)) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return since(high)
}

// collectTimes collects since when each who votes has supported the node.
func (b *Support) collectTimes(v *memberstate.View, answered iter.Seq2[member.Node, time.Time]) {
	b.times = b.times[:0]
	members := v.Members
	for n, at := range answered {
		// Both are sorted: where everybody supports the node no search is needed.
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

// minSupporters returns how many other voters a quorum of v needs at least. In a large cluster this
// spares most nodes the quorum check each time a new peer answers.
func (b *Support) minSupporters(v *memberstate.View, s downing.Strategy) int {
	sized, ok := s.(downing.Sized)
	if !ok {
		return 0
	}
	if b.countedView != v {
		b.countedView, b.voters = v, v.Voters()
	}
	return max(0, sized.Least(b.voters)-1)
}
