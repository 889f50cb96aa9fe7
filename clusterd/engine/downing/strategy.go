package downing

import "github.com/pando-go/pando/seedjoin/member"

// Strategy is a quorum system over the voters of a view. All nodes of a
// cluster must have the same one. Implementations are values that any
// goroutine may use.
type Strategy interface {
	// Quorum reports whether the voters for which have returns true form a quorum. members is the
	// view's list, sorted by address, and must not be modified. Any two quorums of one view have a
	// voter in common; a superset of a quorum is one. It calls have for voters only.
	Quorum(members []member.Entry, have func(member.Node) bool) bool
	// String returns the text form of the strategy, which [Parse] accepts.
	String() string
}

// Limiter is a [Strategy] that is valid only up to a certain number of voters.
type Limiter interface {
	Strategy
	// Limit returns the maximum number of voters in a view. A leader never proposes a view with
	// more.
	Limit() int
}

// Sized is a [Strategy] whose quorums have a minimum size.
type Sized interface {
	Strategy
	// Least returns the size of the smallest quorum for a number of voters. A caller with fewer
	// need not call Quorum.
	Least(voters int) int
}

// jointStrategy is the strategy of package clusterd while a cluster changes from one to another.
type jointStrategy interface {
	Either([]member.Entry, func(member.Node) bool) bool
}

// MayAct reports whether the members for which have returns true may consider themselves a quorum
// of a view. While a cluster changes its strategy, they may need fewer voters than s does.
func MayAct(s Strategy, members []member.Entry, have func(member.Node) bool) bool {
	if both, ok := s.(jointStrategy); ok {
		return both.Either(members, have)
	}
	return s.Quorum(members, have)
}

// tally is what the strategies count in a view.
type tally struct {
	voters     int
	onSide     int  // voters on this side
	withOldest bool // the one with the lowest upNumber is on this side
}

func countVoters(members []member.Entry, have func(member.Node) bool) tally {
	var t tally
	lowest := ^uint64(0)
	for i := range members {
		m := &members[i]
		if !m.Votes() {
			continue
		}
		t.voters++
		has := have(m.Node)
		if has {
			t.onSide++
		}
		if m.UpNumber < lowest {
			lowest, t.withOldest = m.UpNumber, has
		}
	}
	return t
}

// majority reports whether this side has more than half of the voters, or
// exactly half of them with the oldest.
func (t tally) majority() bool {
	return 2*t.onSide > t.voters || 2*t.onSide == t.voters && t.withOldest
}
