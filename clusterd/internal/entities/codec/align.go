package codec

import (
	"slices"

	"google.golang.org/protobuf/proto"
)

// align finds each part of a state again after a handler has changed the state, and sets the matches
// in both trees. The evidence is, in this order:
//
//  1. the address of a protobuf message;
//  2. the name of a field, or the key in a map, unless the ID differs;
//  3. in a slice, the same content, the same ID, or the same position and labels;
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
	a.matchUnidentified()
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
	anchored      map[*node]bool // see anchorByLabels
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
		if old := child.predecessor(); old != nil && old.idSum() == child.idSum() {
			pair(old, child)
		}
		a.descend(child)
	}
}

// predecessor returns the node that had n's field or key before the change, if neither is matched.
func (n *node) predecessor() *node {
	if old := n.parent.match.child(n.key); old != nil && old.unmatched() && n.unmatched() && old.kind == n.kind {
		return old
	}
	return nil
}

// matchUnidentified matches the records that have stayed in their place, and gained or lost their ID.
func (a *aligner) matchUnidentified() {
	for _, n := range a.after[1:] {
		if old := n.predecessor(); old != nil && (old.idSum() == 0 || n.idSum() == 0) {
			pair(old, n)
			a.descend(n)
		}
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
	matchUnique(before, after, firstLabel, func(old, n *node) bool {
		fromStart, fromEnd := old.index == n.index, len(before)-old.index == len(after)-n.index
		labeled := slices.ContainsFunc(old.children, (*node).isLabel)
		return keepsLabels(old, n) && (fromStart && fromEnd || labeled && (fromStart || fromEnd))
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

// firstLabel identifies an element that has no ID. Its first field stands in for a label, and an inner
// slice or map has only its index.
func firstLabel(n *node) uint64 {
	switch {
	case n.kind != record:
		return uint64(n.index) + 1
	case len(n.children) == 0 || n.idSum() != 0:
		return 0
	}
	return n.children[max(slices.IndexFunc(n.children, (*node).isLabel), 0)].sum
}

// keepsLabels reports whether the labels of a record, and of the records in its fields, are unchanged.
func keepsLabels(old, n *node) bool {
	if old.kind != record || n.kind != record {
		return !old.isLabel() || old.sum == n.sum
	}
	return slices.EqualFunc(old.children, n.children, keepsLabels)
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

// doubtDisplaced finds the values that have left one record and appeared in another, where one of the two
// is matched only by its place. The record may have moved, as when it is archived or swapped.
func (a *aligner) doubtDisplaced() {
	added, overwritten := map[trait]*node{}, map[trait]*node{}
	a.anchorByLabels()
	for _, n := range a.after {
		for _, field := range a.unexplainedFields(n) {
			if t := (trait{n.id, field.placed(field.sum)}); n.matched() {
				overwritten[t] = n
			} else {
				added[t] = n
			}
		}
	}
	for _, old := range a.before {
		for _, field := range a.unexplainedFields(old) {
			t := trait{old.id, field.placed(field.sum)}
			if n := added[t]; n != nil && old.matched() && mayMove(old, n) {
				a.doubts[old] = true
			}
			// Counters often take each other's values, so a number is no evidence by itself.
			n := overwritten[t]
			if n != nil && n.match.unknownSum != old.unknownSum && mayMove(old, n) &&
				(field.hasText || field.isLabel() || old.unmatched() || n.sum == old.sum && n.match.sum == old.match.sum) {
				a.doubts[old], a.doubts[n.match] = true, true
			}
		}
	}
}

// anchorByLabels marks the records that have kept their labels, the first of which no other record has.
func (a *aligner) anchorByLabels() {
	uses := map[trait]int{}
	for _, n := range slices.Concat(a.before, a.after) {
		uses[trait{n.id, firstLabel(n)}]++
	}
	a.anchored = map[*node]bool{}
	for _, n := range a.before {
		if n.matched() && slices.ContainsFunc(n.children, (*node).isLabel) && uses[trait{n.id, firstLabel(n)}] == 2 && keepsLabels(n, n.match) {
			a.anchored[n], a.anchored[n.match] = true, true
		}
	}
}

// unexplainedFields returns the fields of a record that are set and that its match does not share,
// unless more than a field name or a map key identifies the record.
func (a *aligner) unexplainedFields(n *node) (fields []*node) {
	if n.kind != record || a.anchored[n] || n.matched() && (n.matchedByAddress() || n.idSum() != 0 && n.idSum() == n.match.idSum() || n.parent != nil && n.parent.kind == list) {
		return nil
	}
	for i, field := range n.children {
		if field.sum != 0 && (n.unmatched() || n.match.children[i].sum != field.sum) {
			fields = append(fields, field)
		}
	}
	return fields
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
