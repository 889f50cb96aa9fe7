package router

import (
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/slots"
)

// isPinned reports whether a move might discard the state of an entity in the slot. It judges by the
// kind's history on this node, because an entity may call Become in its last handler before a move.
// Callers hold the lock.
func (s *slot) isPinned() bool {
	return s.host != nil && s.liveEntities > 0 && (s.host.losesState.Load() || !s.host.hasMovers.Load())
}

// Pins returns the pinned slots of every kind that runs here.
func (t *Tokens) Pins() (all []placement.Pins) {
	pinned := t.filterSlotsByKind((*slot).isPinned)
	for _, kind := range t.Kinds() {
		set := new(slots.Set)
		for _, s := range pinned[kind] {
			set.Add(s.slot)
		}
		all = append(all, placement.Pins{Kind: kind, Slots: set})
	}
	return all
}
