package downing

import "github.com/pando-go/pando/seedjoin/member"

// KeepOldest keeps the side with the oldest voter, however small that side is, so the singletons on
// that voter need not move. If the oldest voter is isolated from all others, the others survive
// instead. With only two voters, the oldest survives.
type KeepOldest struct{}

// Quorum implements [Strategy]. A quorum is the oldest voter and at least one other, or all voters
// except the oldest. With two voters, it is any set that includes the oldest.
func (KeepOldest) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	t := countVoters(members, have)
	if t.voters <= 2 {
		return t.withOldest
	}
	if t.withOldest {
		return t.onSide >= 2
	}
	return t.onSide == t.voters-1
}

// String returns "keep-oldest".
func (KeepOldest) String() string { return "keep-oldest" }
