package downing

import "github.com/pando-go/pando/seedjoin/member"

// KeepReferee keeps the side that can reach a designated node, such as a node at a third site that
// both halves of a data center can reach. It suits clusters of two. While the referee is not a
// voter, a majority decides, as in [KeepMajority]. If the referee crashes, the other members wait
// until an operator recovers the cluster.
type KeepReferee struct {
	// Address is the referee's advertised host:port.
	Address string
}

// Quorum implements [Strategy]: any side with the referee.
func (s KeepReferee) Quorum(v *member.View, have func(member.Node) bool) bool {
	if m := v.At(s.Address); m != nil && m.Votes() {
		return have(m.Node)
	}
	return countVoters(v, have).majority()
}

// String returns "keep-referee:" and the address.
func (s KeepReferee) String() string { return "keep-referee:" + s.Address }
