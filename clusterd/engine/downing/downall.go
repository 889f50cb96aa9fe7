package downing

import "github.com/pando-go/pando/seedjoin/member"

// DownAll needs all voters for a decision, so the loss of one stops the cluster. It suits programs
// that prefer a restart by an external supervisor to guessing which side should survive.
type DownAll struct{}

// Quorum implements [Strategy]: all voters.
func (DownAll) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	t := countVoters(members, have)
	return t.voters > 0 && t.onSide == t.voters
}

// String returns "down-all".
func (DownAll) String() string { return "down-all" }
