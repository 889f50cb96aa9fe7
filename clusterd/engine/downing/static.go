package downing

import (
	"fmt"

	"github.com/pando-go/pando/seedjoin/member"
)

// StaticQuorum keeps the side that has at least Size voters. It suits a
// cluster of a fixed size: a side too small to do the work stops, even when it
// is the larger one.
type StaticQuorum struct {
	// Size is the number of voters that a side needs to survive, at least 1. It should be more than
	// half of the planned cluster size.
	Size int
}

// Quorum implements [Strategy]: it needs Size voters. A growing or gracefully shrunk cluster with
// fewer needs all its voters; otherwise a first member could never admit a joiner. A view too large
// for Size also needs a majority, so that at most one side survives.
func (s StaticQuorum) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	t := countVoters(members, have)
	return t.majority() && t.onSide >= min(s.Size, t.voters)
}

var _ Limiter = StaticQuorum{}

// Limit implements [Limiter]. It returns 2·Size−1, because with more voters both sides of a
// partition could have Size.
func (s StaticQuorum) Limit() int { return 2*s.Size - 1 }

// String returns "static-quorum:" and the size.
func (s StaticQuorum) String() string { return fmt.Sprintf("static-quorum:%d", s.Size) }
