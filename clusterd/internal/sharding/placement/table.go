package placement

import (
	"iter"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Span is a run of neighbouring slots with the same holder and epoch.
type Span struct {
	First, Last uint16 // inclusive
	Node        member.Node
	Epoch       Epoch // 0 where only the place matters
}

// table holds the current and the planned location of each slot of one kind. Of two entries for the same
// slot the one with the higher epoch is newer, so it does not matter in which order, or how often, they
// come. All nodes have tables of all kinds, hosts or not.
type table struct {
	name   string
	nodes  []member.Node // holder and target index this list; index 0 means no node
	index  map[member.Node]uint16
	holder [slots.Count]uint16
	epoch  [slots.Count]Epoch
	target [slots.Count]uint16

	// These identify the plan that target comes from. planView is 0 before the first plan.
	planView       uint64
	planNumber     uint32
	owned          slotset.Set // the slots whose target is this node
	completionSent bool        // the coordinator was told that this node has completed the plan

	dirty bool // it is in Machine.dirtyTables
}

func newTable(name string) *table {
	return &table{name: name, nodes: make([]member.Node, 1), index: map[member.Node]uint16{{}: 0}}
}

func (t *table) nodeIndex(n member.Node) uint16 {
	i, ok := t.index[n]
	if !ok {
		i = uint16(len(t.nodes))
		t.index[n] = i
		t.nodes = append(t.nodes, n)
	}
	return i
}

// lookup returns the holder of a slot, as far as is known, and the epoch.
func (t *table) lookup(slot uint16) (member.Node, Epoch) {
	return t.nodes[t.holder[slot%slots.Count]], t.epoch[slot%slots.Count]
}

// merge applies a span to the slots for which it is newer than the table, and returns those slots.
func (t *table) merge(r Span, v *View) *slotset.Set {
	node := r.Node
	if v.Find(node) == nil {
		node = member.Node{}
	}
	changed := new(slotset.Set)
	i := t.nodeIndex(node)
	for slot := int(r.First); slot <= int(r.Last); slot++ {
		if e := t.epoch[slot]; e < r.Epoch || e == r.Epoch && t.holder[slot] == 0 && i != 0 {
			t.epoch[slot], t.holder[slot] = r.Epoch, i
			changed.Add(uint16(slot))
		}
	}
	return changed
}

// prune forgets the holders that are not members any more and returns what they held. It renumbers the
// remaining nodes, so that the list does not grow.
func (t *table) prune(v *View) *slotset.Set {
	old := t.nodes
	t.nodes, t.index = make([]member.Node, 1), map[member.Node]uint16{{}: 0}
	renamed := make([]uint16, len(old))
	for i, n := range old {
		if v.Find(n) != nil {
			renamed[i] = t.nodeIndex(n)
		}
	}
	gone := new(slotset.Set)
	for slot := range t.holder {
		was := t.holder[slot]
		t.holder[slot], t.target[slot] = renamed[was], renamed[t.target[slot]]
		if was != 0 && renamed[was] == 0 {
			gone.Add(uint16(slot))
		}
	}
	return gone
}

// clearHolders records that the slots have no holder.
func (t *table) clearHolders(s *slotset.Set) {
	for slot := range s.Slots() {
		t.holder[slot] = 0
	}
}

// spans returns the known holders of the slots in s.
func (t *table) spans(s *slotset.Set) []Span {
	var list []Span
	for first, last := range runs(s, &t.holder, &t.epoch) {
		if t.holder[first] != 0 {
			node, epoch := t.lookup(first)
			list = append(list, Span{first, last, node, epoch})
		}
	}
	return list
}

// runs iterates over the longest ranges of s in which all slots have the same node and epoch. It
// yields the first and the last slot of each.
func runs(s *slotset.Set, node *[slots.Count]uint16, epoch *[slots.Count]Epoch) iter.Seq2[uint16, uint16] {
	return func(yield func(first, last uint16) bool) {
		for first, end := range s.Ranges() {
			for slot := first; slot <= end; slot++ {
				if slot < end && node[slot+1] == node[first] && epoch[slot+1] == epoch[first] {
					continue
				}
				if !yield(first, slot) {
					return
				}
				first = slot + 1
			}
		}
	}
}

// AppendSpan appends r, or extends the last span if r continues it.
func AppendSpan(list []Span, r Span) []Span {
	if n := len(list); n > 0 && list[n-1].Last+1 == r.First && list[n-1].Node == r.Node && list[n-1].Epoch == r.Epoch {
		list[n-1].Last = r.Last
		return list
	}
	return append(list, r)
}

// setTarget stores the target of a plan, with its view and number.
func (t *table) setTarget(view uint64, number uint32, spans []Span, self member.Node) {
	t.planView, t.planNumber, t.completionSent = view, number, false
	t.target = [slots.Count]uint16{}
	t.owned.Clear()
	for _, r := range spans {
		i := t.nodeIndex(r.Node)
		for slot := int(r.First); slot <= int(r.Last); slot++ {
			t.target[slot] = i
		}
		if r.Node == self {
			t.owned.AddRange(r.First, r.Last)
		}
	}
}

// owner returns the planned holder of a slot, or false if there is none.
func (t *table) owner(slot uint16) (member.Node, bool) {
	i := t.target[slot]
	return t.nodes[i], i != 0
}
