package placement

import (
	"slices"
	"sort"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// View is an active view as far as placement needs it. It is immutable.
type View struct {
	Number   uint64
	Leader   string   // address of its leader
	Shutdown bool     // the whole cluster stops: nothing moves any more
	Members  []Member // one per address, sorted by [member.CompareAddress]
}

// Member is one member of a [View].
type Member struct {
	member.Node
	Status member.Status
	Kinds  []string // the kinds that it hosts, sorted
	Weight int      // its share of the slots is proportional to it; less than 1 = 1

	Version  string // the version of its program
	UpNumber uint64 // grows in the order in which members became Up

	Numbered map[string]int // by kind: how many numbered entities it always runs
}

// Hosts reports whether the member hosts entities of kind.
func (m Member) Hosts(kind string) bool {
	_, found := slices.BinarySearch(m.Kinds, kind)
	return found
}

// Find returns the member with this very incarnation, or nil.
func (v *View) Find(n member.Node) *Member {
	if m := v.MemberAt(n.Address); m != nil && m.Node == n {
		return m
	}
	return nil
}

// Coordinator returns the member that issues tokens and makes plans in this view. That is the leader, if it
// is in the view and hosts any kind. Otherwise it is the host with the lowest address, preferring those
// that are Up. All nodes with this view agree on it.
func (v *View) Coordinator() (member.Node, bool) {
	best, rank := member.Node{}, 0
	for _, m := range v.Members {
		if r := coordinatorRank(m, v.Leader); r > rank {
			best, rank = m.Node, r
		}
	}
	return best, rank > 0
}

func coordinatorRank(m Member, leader string) int {
	switch {
	case len(m.Kinds) == 0:
		return 0
	case m.Address == leader:
		return 3
	case m.Status == member.Up:
		return 2
	}
	return 1
}

// kinds returns the kinds that any member hosts, sorted.
func (v *View) kinds() []string {
	var list []string
	for _, m := range v.Members {
		list = append(list, m.Kinds...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// Hosted reports whether any member may own slots of kind.
func (v *View) Hosted(kind string) bool {
	return slices.ContainsFunc(v.Members, func(m Member) bool { return m.Status == member.Up && m.Hosts(kind) })
}

// Hosts returns the members that may own slots of kind, as input for a planner.
func (v *View) Hosts(kind string) []slots.Member {
	var list []slots.Member
	for _, m := range v.Members {
		if m.Status == member.Up && m.Hosts(kind) {
			list = append(list, slots.Member{Node: slots.Node(m.Address), Weight: m.Weight})
		}
	}
	return list
}

// MemberAt returns the member at an address, or nil. It uses a binary search, because planning calls it for
// each member and kind.
func (v *View) MemberAt(address string) *Member {
	i, found := sort.Find(len(v.Members), func(i int) int { return member.CompareAddress(address, v.Members[i].Address) })
	if !found {
		return nil
	}
	return &v.Members[i]
}
