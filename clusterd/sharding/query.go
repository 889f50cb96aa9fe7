package sharding

import (
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Location is where an entity is, as far as a node knows.
type Location struct {
	Slot    uint16
	Address string // node that hosts or would host the entity; "" if unknown
	Epoch   uint64 // ownership epoch of the slot; higher is newer
	Local   bool   // the slot is on this node and is not moving
	Moving  bool   // the slot is moving from this node to another
}

// Locate returns the location of an entity from n's local routing table. The result may not reflect
// a recent move, although messages are still routed correctly. For a durable kind it describes the
// primary of the shard. A removed node does not know the new owners of its former slots.
func Locate(n *clusterd.Node, kind, id string) Location {
	return locate(n, kind, slots.Of(id))
}

// LocateSlot is [Locate] for all entities of a kind in a slot.
func LocateSlot(n *clusterd.Node, kind string, slot uint16) Location {
	return locate(n, kind, slot)
}

func locate(n nodeState, kind string, slot uint16) Location {
	out := Location{Slot: slot % slots.Count}
	if r := router.Of(n.System()); r != nil {
		at, epoch := r.Home(kind, out.Slot)
		gone := addressIfRemoved(n)
		if at.Address != "" && at.Address != gone {
			out.Address, out.Epoch = at.Address, epoch
		}
		if gone == "" {
			out.Local, out.Moving = r.IsLocal(kind, out.Slot)
		}
	}
	return out
}

// addressIfRemoved returns the address of a node that is out of its cluster, else "". Self looks at all
// members, so a node that has its lease is not asked.
func addressIfRemoved(n nodeState) string {
	if n.MayAct() || n.Self().Status != member.Removed {
		return ""
	}
	return n.System().Address()
}

// Range is a sequence of consecutive slots of a kind that are on the same node.
type Range struct {
	First, Last uint16 // inclusive
	Address     string
	UID         uint64 // UID of the owning node
	Epoch       uint64 // highest epoch in the range
}

// Table returns the placement of a kind's slots in ascending order, as far as n knows. Slots
// without a known owner are omitted. When no slots are moving, all nodes return the same table.
func Table(n *clusterd.Node, kind string) []Range { return table(n, kind) }

func table(n nodeState, kind string) []Range {
	r := router.Of(n.System())
	if r == nil {
		return nil
	}
	var list []Range
	gone := addressIfRemoved(n)
	for slot := range uint16(slots.Count) {
		at, epoch := r.Home(kind, slot)
		if at.Address == "" || at.Address == gone {
			continue
		}
		r := Range{slot, slot, at.Address, at.UID, epoch}
		if n := len(list); n > 0 && list[n-1].Last+1 == slot && list[n-1].Address == r.Address && list[n-1].UID == r.UID {
			list[n-1].Last, list[n-1].Epoch = slot, max(list[n-1].Epoch, r.Epoch)
			continue
		}
		list = append(list, r)
	}
	return list
}

// IDsInSlot returns the sorted ids of up to limit entities of a kind that are running in a slot on
// this node. A negative limit means no limit.
func IDsInSlot(n *clusterd.Node, kind string, slot uint16, limit int) []string {
	return idsInSlot(wrapNode(n), kind, slot, limit)
}

func idsInSlot(n node, kind string, slot uint16, limit int) []string {
	s, ok := n.Attachment(serviceName).(*service)
	if !ok {
		return nil
	}
	ids := s.tokens.IDs(kind, slot%slots.Count)
	slices.Sort(ids)
	if limit >= 0 && len(ids) > limit {
		ids = ids[:limit]
	}
	return ids
}

// IDs returns an iterator over the ids of the entities of a kind that are running on this node, in
// no particular order. It holds no lock while it yields, so entities that start or stop during the
// iteration may or may not be included.
func IDs(n *clusterd.Node, kind string) func(yield func(string) bool) {
	return idsOf(wrapNode(n), kind)
}

func idsOf(n node, kind string) func(yield func(string) bool) {
	return func(yield func(string) bool) {
		s, ok := n.Attachment(serviceName).(*service)
		if !ok {
			return
		}
		for slot := range uint16(slots.Count) {
			for _, id := range s.tokens.IDs(kind, slot) {
				if !yield(id) {
					return
				}
			}
		}
	}
}
