package codec

import (
	"slices"

	"google.golang.org/protobuf/proto"
)

// align finds each part of a state again after a handler has changed the state, and sets the matches
// in both trees. The evidence is, in this order:
//
//  1. the address of a protobuf message;
//  2. the name of a field, or the key in a map;
//  3. in a slice, the same content, the same ID, or the same position and first field;
//  4. for a struct that has left its place, the same content or ID in a new place.
//
// A part without a match was removed, unless a new part resembles it. align returns the nodes of
// before whose fate is in doubt, because giving a field to the wrong part is worse than refusing a turn.
func align(before, after *node) (doubtful []*node) {
	before.reset()
	a := aligner{before: before.flatten(nil), after: after.flatten(nil), doubts: map[*node]bool{}}
	if before.kind == after.kind {
		pair(before, after)
	}
	a.matchAddresses()
	a.descend(after)
	a.matchMoved(func(n *node) uint64 { return n.sum })
	a.matchMoved((*node).idSum)
	a.doubtDisplaced()
	a.doubtRemoved()
	for _, n := range a.before {
		if (a.doubts[n] || a.doubts[n.parent]) && !n.matchedByAddress() {
			a.doubts[n], doubtful = true, append(doubtful, n)
		}
	}
	return doubtful
}

type aligner struct {
	before, after []*node // parents first
	doubts        map[*node]bool
}

func pair(before, after *node) { before.match, after.match = after, before }

func (n *node) matched() bool   { return n.match != nil }
func (n *node) unmatched() bool { return n.match == nil }

func (n *node) matchedByAddress() bool {
	return n.message != nil && n.matched() && n.match.message == n.message
}

func (a *aligner) matchAddresses() {
	byAddress := map[proto.Message]*node{}
	for _, n := range a.before[1:] {
		byAddress[n.message] = n
	}
	for _, n := range a.after[1:] {
		if old := byAddress[n.message]; n.message != nil && old != nil {
			pair(old, n)
		}
	}
}

// descend matches the children of every matched node in a part of the changed state.
func (a *aligner) descend(n *node) {
	if n.kind == list && n.matched() {
		a.matchElements(n.match.children, n.children)
	}
	for _, child := range n.children {
		if old := n.match.child(child.key); old != nil && old.unmatched() && child.unmatched() && old.kind == child.kind {
			pair(old, child)
		}
		a.descend(child)
	}
}

// trait is something by which a node may be recognized.
type trait struct {
	id  structID
	sum uint64
}

// groupBy groups the nodes that are not matched yet.
func groupBy(nodes []*node, sum func(*node) uint64) map[trait][]*node {
	groups := map[trait][]*node{}
	for _, n := range nodes {
		if n.kind != leaf && n.unmatched() {
			t := trait{n.id, sum(n)}
			groups[t] = append(groups[t], n)
		}
	}
	return groups
}

func (a *aligner) matchElements(before, after []*node) {
	content := func(n *node) uint64 { return n.sum }
	twins, candidates := groupBy(before, content), groupBy(after, content)
	for t, group := range twins { // order: the groups are independent
		matchTwins(group, candidates[t])
	}
	matchUnique(before, after, (*node).idSum, func(_, _ *node) bool { return true })
	matchUnique(before, after, firstField, func(old, n *node) bool {
		return old.index == n.index || len(before)-old.index == len(after)-n.index
	})
	// Elements that differ only in unknown fields are told apart by nothing but their order.
	kept := slices.DeleteFunc(slices.Clone(before), (*node).unmatched)
	inOrder := slices.IsSortedFunc(kept, func(x, y *node) int { return x.match.index - y.match.index })
	for _, group := range twins { // order: into a set
		if !interchangeable(group) && slices.ContainsFunc(group, (*node).matched) && (!inOrder || slices.ContainsFunc(group, (*node).unmatched)) {
			for _, n := range group {
				a.doubts[n] = true
			}
		}
	}
}

// firstField identifies an element that has no ID. An inner slice or map has only its index.
func firstField(n *node) uint64 {
	switch {
	case n.kind != record:
		return uint64(n.index) + 1
	case len(n.children) == 0 || n.idSum() != 0:
		return 0
	}
	return n.children[0].sum
}

// matchTwins matches elements with the same content in order. If their number has changed, it prefers
// those that have kept their index.
func matchTwins(before, after []*node) {
	if len(before) != len(after) {
		for _, old := range before {
			if i, ok := slices.BinarySearchFunc(after, old.index, func(n *node, index int) int { return n.index - index }); ok {
				pair(old, after[i])
			}
		}
		before, after = slices.DeleteFunc(slices.Clone(before), (*node).matched), slices.DeleteFunc(after, (*node).matched)
	}
	for i := range min(len(before), len(after)) {
		pair(before[i], after[i])
	}
}

// matchUnique matches the remaining elements that are the only ones with some sum.
func matchUnique(before, after []*node, sum func(*node) uint64, accept func(old, n *node) bool) {
	candidates := groupBy(after, sum)
	for t, group := range groupBy(before, sum) { // order: the groups are independent
		if found := candidates[t]; t.sum != 0 && len(group) == 1 && len(found) == 1 && accept(group[0], found[0]) {
			pair(group[0], found[0])
		}
	}
}

func interchangeable(group []*node) bool {
	return !slices.ContainsFunc(group, func(n *node) bool { return n.unknownSum != group[0].unknownSum })
}

// matchMoved matches the records that have left their place with those that are new in theirs.
func (a *aligner) matchMoved(sum func(*node) uint64) {
	removed, added := groupBy(a.before, sum), groupBy(a.after, sum)
	for _, n := range a.after {
		if n.kind != record || n.matched() {
			continue
		}
		t := trait{n.id, sum(n)}
		if found := removed[t]; t.sum != 0 && len(found) == 1 && len(added[t]) == 1 && found[0].unmatched() && mayMove(found[0], n) {
			pair(found[0], n)
			a.descend(n)
		}
	}
}

// mayMove is false for parts such as the prices of a removed item and of an added one.
func mayMove(old, n *node) bool {
	from, to := old.owner(), n.owner()
	return from == nil || to == nil || from.matched() || from.id != to.id
}

// doubtDisplaced finds the records whose content has left them and appeared elsewhere, as in a swap.
// Counters often take each other's values, so numbers alone are evidence only if they were exchanged.
func (a *aligner) doubtDisplaced() {
	changed := func(n *node) bool {
		return n.kind == record && n.sum != 0 && (n.unmatched() || n.match.sum != n.sum && !n.matchedByAddress())
	}
	appeared := map[trait]*node{}
	for _, n := range a.after {
		if changed(n) {
			appeared[trait{n.id, n.sum}] = n
		}
	}
	for _, old := range a.before {
		n := appeared[trait{old.id, old.sum}]
		if n == nil || !changed(old) || !mayMove(old, n) || n.matched() && n.match.unknownSum == old.unknownSum {
			continue
		}
		if old.hasText || old.unmatched() || n.matched() && n.match.sum == old.match.sum {
			a.doubts[old] = true
		}
	}
}

// doubtRemoved finds the records without a match of which a new record may be a changed copy.
func (a *aligner) doubtRemoved() {
	added := map[trait]*node{} // by the value of each field, and by type alone
	for _, n := range a.after {
		if n.kind == record && n.unmatched() {
			added[trait{id: n.id}] = n
			for _, field := range n.children {
				added[trait{n.id, field.placed(field.sum)}] = n
			}
		}
	}
	ids := groupBy(a.after, (*node).idSum)
	for _, old := range a.before[1:] {
		if n := added[trait{id: old.id}]; n == nil || old.matched() || !mayMove(old, n) {
			continue
		}
		if id := old.idSum(); id != 0 && ids[trait{old.id, id}] == nil {
			continue
		}
		values, shared := 0, false
		for _, field := range old.children {
			if field.sum != 0 {
				values, shared = values+1, shared || added[trait{old.id, field.placed(field.sum)}] != nil
			}
		}
		successor := old.parent.match.element(old.index)
		if shared || successor != nil && successor.unmatched() || old.parent.kind == list && values < 2 {
			a.doubts[old] = true
		}
	}
}
