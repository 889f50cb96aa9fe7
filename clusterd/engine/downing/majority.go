package downing

import "github.com/pando-go/pando/seedjoin/member"

// KeepMajority is the default strategy. It keeps the side with more than half of the voters, or
// with exactly half including the oldest. In a cluster of two the older member survives, so losing
// it stops both; [KeepReferee] avoids that.
type KeepMajority struct{}

// Quorum implements [Strategy].
func (KeepMajority) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	return countVoters(members, have).majority()
}

var _ Sized = KeepMajority{}

// Least implements [Sized].
func (KeepMajority) Least(voters int) int { return (voters + 1) / 2 }

// String returns "keep-majority".
func (KeepMajority) String() string { return "keep-majority" }
