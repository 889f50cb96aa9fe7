package downing

import "github.com/pando-go/pando/clusterd/engine/member"

// KeepOldest keeps the side of the oldest voter, however small, so the singletons on that voter
// need not move. If the oldest is cut off alone, the others survive instead. Of two voters the
// oldest survives.
type KeepOldest struct{}

// Quorum implements [Strategy]: the oldest and one more, or all but the
// oldest; of two, the oldest.
func (KeepOldest) Quorum(v *member.View, have func(member.Node) bool) bool {
	t := countVoters(v, have)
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
