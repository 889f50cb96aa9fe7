package reach

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/seedjoin/member"
)

// The shape of monitoring.
const (
	All        = 9 // up to so many nodes, everybody monitors everybody
	Successors = 5 // m: how many ring successors a node monitors beyond that
)

// Ring returns the nodes that self monitors, in no particular order. These are all others in a
// small cluster, else its successors on a hash ring. Suspected nodes, for which skip returns true,
// do not count as successors. They are monitored too until they answer or are removed.
func Ring(self member.Node, others []member.Node, skip func(member.Node) bool) []member.Node {
	if len(others)+1 <= All {
		return slices.Clone(others)
	}
	var monitored []member.Node
	nearest := NewNearest(self)
	for _, n := range others {
		if skip(n) {
			monitored = append(monitored, n)
		} else {
			nearest.Offer(n)
		}
	}
	return nearest.AppendTo(monitored)
}

// Nearest finds the ring successors of a node among those that it is offered,
// one by one, in any order and any number of times. The zero value is unusable.
type Nearest struct {
	selfHash  uint64
	positions [Successors]position // sorted by distance
	count     int
}

// NewNearest returns a Nearest that was offered nobody.
func NewNearest(self member.Node) Nearest { return Nearest{selfHash: positionOf(self).hash} }

// Offer takes n into account.
func (s *Nearest) Offer(n member.Node) {
	p := positionOf(n)
	p.hash -= s.selfHash // wraps: the distance walked
	if s.count == Successors && p.compare(s.positions[Successors-1]) >= 0 || s.Has(n) {
		return
	}
	if s.count < Successors {
		s.count++
	}
	i := s.count - 1
	for ; i > 0 && p.compare(s.positions[i-1]) < 0; i-- {
		s.positions[i] = s.positions[i-1]
	}
	s.positions[i] = p
}

// Has reports whether n is one of those found.
func (s *Nearest) Has(n member.Node) bool {
	for i := range s.count {
		if s.positions[i].node == n {
			return true
		}
	}
	return false
}

// AppendTo appends those found, the nearest first.
func (s *Nearest) AppendTo(list []member.Node) []member.Node {
	for _, p := range s.positions[:s.count] {
		list = append(list, p.node)
	}
	return list
}

// position is a node's place on the ring: neighbours by address often share a host, neighbours by
// hash seldom do.
type position struct {
	hash uint64
	node member.Node
}

func positionOf(n member.Node) position {
	var text [64]byte
	return position{xxhash.Sum64(binary.BigEndian.AppendUint64(append(text[:0], n.Address...), n.UID)), n}
}

func (p position) compare(o position) int {
	if c := cmp.Compare(p.hash, o.hash); c != 0 {
		return c
	}
	return p.node.Compare(o.node)
}

// Sort orders nodes as a walk along the ring from self meets them.
func Sort(self member.Node, nodes []member.Node) {
	here := positionOf(self)
	positions := make([]position, len(nodes))
	for i, n := range nodes {
		positions[i] = positionOf(n)
		positions[i].hash -= here.hash // wraps: the distance walked from self
	}
	slices.SortFunc(positions, position.compare)
	for i := range positions {
		nodes[i] = positions[i].node
	}
}
