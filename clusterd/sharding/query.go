package sharding

import (
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
	"github.com/pando-go/pando/clusterd/slots"
)

// Location is where an entity is, as far as a node knows.
type Location struct {
	Slot    uint16
	Address string // of the node that runs it, or would; "" = nobody knows
	Epoch   uint64 // under which that one has the slot; a higher one is newer
	Local   bool   // the slot is on this node, and does not move at the moment
	Moving  bool   // the slot was here and is on its way to another node
}

// Locate returns where an entity is. It asks nobody: a node may not know yet of a
// move that has just ended, and messages find their way all the same. For a kind of
// package durable it tells of the primary of the shard. A node that was removed does not
// know who has the slots that it had. Any goroutine.
func Locate(n *clusterd.Node, kind, id string) Location {
	return locate(wrapNode(n), kind, slots.Of(id))
}

// LocateSlot is [Locate] for all entities of a kind in a slot.
func LocateSlot(n *clusterd.Node, kind string, slot uint16) Location {
	return locate(wrapNode(n), kind, slot)
}

func locate(n node, kind string, slot uint16) Location {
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
func addressIfRemoved(n node) string {
	if n.MayAct() || n.Self().Status != member.Removed {
		return ""
	}
	return n.System().Address()
}

// Range is a run of slots of a kind that are on the same node.
type Range struct {
	First, Last uint16 // both in it
	Address     string
	UID         uint64 // of the node's incarnation
	Epoch       uint64 // the highest in the range
}

// Table returns where the slots of a kind are, as far as this node knows, in
// rising order. Slots that nobody is known to have are left out. At rest all
// nodes return the same. Any goroutine.
func Table(n *clusterd.Node, kind string) []Range { return table(wrapNode(n), kind) }

func table(n node, kind string) []Range {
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

// CountInSlot returns how many entities of a kind run in a slot on this node.
func CountInSlot(n *clusterd.Node, kind string, slot uint16) int {
	return len(idsInSlot(wrapNode(n), kind, slot, -1))
}

// IDsInSlot returns the ids of entities of a kind that run in a slot on this
// node, sorted, at most limit of them; a negative limit is none.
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

// IDs calls yield with the id of each entity of a kind that runs on this node,
// in no particular order, until it returns false. No lock is held meanwhile:
// entities that start or stop during the call may or may not be among them.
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
