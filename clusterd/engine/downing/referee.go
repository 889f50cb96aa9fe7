package downing

import (
	"sort"

	"github.com/pando-go/pando/seedjoin/member"
)

// KeepReferee keeps the side that can reach a designated node, such as a node at a third site that
// both halves of a data center can reach. It suits clusters of two. While the referee is not a
// voter, a majority decides, as in [KeepMajority]. If the referee crashes, the other members wait
// until an operator recovers the cluster.
type KeepReferee struct {
	// Address is the referee's advertised host:port.
	Address string
}

// Quorum implements [Strategy]: any side with the referee.
func (s KeepReferee) Quorum(members []member.Entry, have func(member.Node) bool) bool {
	i := sort.Search(len(members), func(i int) bool { return member.CompareAddress(members[i].Address, s.Address) >= 0 })
	if i < len(members) && members[i].Address == s.Address && members[i].Votes() {
		return have(members[i].Node)
	}
	return countVoters(members, have).majority()
}

// String returns "keep-referee:" and the address.
func (s KeepReferee) String() string { return "keep-referee:" + s.Address }
