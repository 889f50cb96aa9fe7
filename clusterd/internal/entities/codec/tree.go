package codec

import (
	"hash/maphash"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
)

// node is a part of a state, in a form that JSON and protobuf share. Trees of nodes are built only for
// states that have unknown fields.
type node struct {
	kind     nodeKind
	id       structID // of a record
	parent   *node
	children []*node
	byKey    map[string]*node // the children of a record or a dictionary
	key      string           // in the parent, unless that is a list
	index    int              // among the parent's children

	value   reflect.Value // in JSON
	message proto.Message // in protobuf

	sum     uint64 // a hash of the known content; 0 if that is zero
	hasText bool   // it contains a string that is not empty

	unknown    []unknownField
	unknownSum uint64 // a hash of the unknown fields in and below the node that are not zero, or 0
	carries    bool   // there are unknown fields to write in or below the node
	match      *node  // the same part in the other tree; see align
}

type nodeKind uint8

const (
	leaf nodeKind = iota
	record
	list
	dictionary
)

var seed = maphash.MakeSeed()

func textLeaf(text string) *node {
	if text == "" {
		return new(node)
	}
	return &node{sum: maphash.String(seed, text), hasText: true}
}

func dataLeaf(data []byte) *node { return &node{sum: maphash.Bytes(seed, data)} }

// add adds a complete child. The sum does not depend on the order of a dictionary.
func (n *node) add(key string, child *node) {
	child.parent, child.key, child.index = n, key, len(n.children)
	n.children, n.hasText = append(n.children, child), n.hasText || child.hasText
	if n.kind != record || child.sum != 0 {
		n.sum += child.placed(child.sum)
	}
	if n.kind != list && child.kind != leaf {
		if n.byKey == nil {
			n.byKey = map[string]*node{}
		}
		n.byKey[key] = child
	}
}

// placed combines a hash with the node's place in its parent.
func (n *node) placed(sum uint64) uint64 {
	if n.parent.kind == list {
		return maphash.Comparable(seed, [2]uint64{uint64(n.index), sum})
	}
	return maphash.Comparable(seed, [2]uint64{maphash.String(seed, n.key), sum})
}

// child returns a child that is not a leaf, or nil. n may be nil.
func (n *node) child(key string) *node {
	if n == nil {
		return nil
	}
	return n.byKey[key]
}

// element is like child, for a list.
func (n *node) element(i int) *node {
	if n == nil || n.kind != list || i >= len(n.children) || n.children[i].kind == leaf {
		return nil
	}
	return n.children[i]
}

// flatten appends n and its descendants other than leaves, parents first.
func (n *node) flatten(all []*node) []*node {
	all = append(all, n)
	for _, child := range n.children {
		if child.kind != leaf {
			all = child.flatten(all)
		}
	}
	return all
}

// owner returns the closest record around n, or nil.
func (n *node) owner() *node {
	for n = n.parent; n != nil && n.kind != record; {
		n = n.parent
	}
	return n
}

// idSum returns the sum of a record's field named ID, or 0.
func (n *node) idSum() uint64 {
	for _, child := range n.children {
		if n.kind == record && strings.EqualFold(child.key, "id") {
			return child.sum
		}
	}
	return 0
}

// isLabel reports whether a field is set, and is a string or has a name such as UserID.
func (n *node) isLabel() bool {
	return n.kind == leaf && n.sum != 0 && (n.hasText || slices.ContainsFunc([]string{"ID", "Id", "_id"}, func(suffix string) bool {
		return strings.HasSuffix(n.key, suffix)
	}))
}

// reset forgets the matches in a tree, and computes its unknownSums.
func (n *node) reset() {
	n.match, n.unknownSum = nil, 0
	for _, f := range n.unknown {
		if !f.zero {
			n.unknownSum += maphash.Bytes(seed, f.raw)
		}
	}
	for _, child := range n.children {
		child.reset()
		if child.unknownSum != 0 {
			n.unknownSum += child.placed(child.unknownSum)
		}
	}
}
