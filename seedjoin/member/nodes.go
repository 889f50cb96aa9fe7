package member

import (
	"iter"
	"slices"
)

// Contains reports whether a sorted list contains n.
func Contains(list []Node, n Node) bool {
	_, found := slices.BinarySearchFunc(list, n, Node.Compare)
	return found
}

// NodeList lists nodes, sorted by address, each address once.
type NodeList interface {
	Len() int
	// Find returns the node at an address, and whether there is one.
	Find(address string) (Node, bool)
	// All iterates over the nodes.
	All() iter.Seq[Node]
}

// Nodes is a [NodeList] in a slice, sorted by address.
type Nodes []Node

// Len implements [NodeList].
func (l Nodes) Len() int { return len(l) }

// Find implements [NodeList].
func (l Nodes) Find(address string) (Node, bool) {
	i, ok := slices.BinarySearchFunc(l, address, func(n Node, a string) int { return CompareAddress(n.Address, a) })
	if !ok {
		return Node{}, false
	}
	return l[i], true
}

// All implements [NodeList].
func (l Nodes) All() iter.Seq[Node] { return slices.Values(l) }
