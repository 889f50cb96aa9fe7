package router

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/seedjoin/member"
)

// Home returns the node that holds a slot of a kind, and its epoch, according to this node's table. The
// node is zero if it is unknown.
func (r *Router) Home(kind string, slot uint16) (member.Node, uint64) {
	if rt := r.table.lookup(r.key(kind, slot)); rt != nil {
		return rt.to, rt.epoch
	}
	return member.Node{}, 0
}

// IsLocal reports whether a slot is on this node, and whether it is on its way from here to
// another one.
func (r *Router) IsLocal(kind string, number uint16) (local, moving bool) {
	k := r.key(kind, number)
	sh := r.shard(k)
	sh.RLock()
	defer sh.RUnlock()
	if s := sh.slots[k]; s != nil {
		return s.state == here, s.state == closing || s.state == inTransit
	}
	state := r.unusedState(k)
	return state == here, state == inTransit
}

// IDs returns the entities of a kind that run in a slot.
func (t *Tokens) IDs(kind string, number uint16) (ids []string) {
	k := key{kind, number}
	sh := t.shard(k)
	sh.RLock()
	defer sh.RUnlock()
	if s := sh.slots[k]; s != nil {
		for id, q := range s.queues { // order: up to the caller
			if q.entity != nil {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// TakeUsages returns and resets the message counts of all kinds that had messages, sorted by kind.
func (t *Tokens) TakeUsages() (all []placement.Usage) {
	busy := t.filterSlotsByKind(func(s *slot) bool { return s.host != nil && s.delivered.Load() > 0 })
	for _, kind := range slices.Sorted(maps.Keys(busy)) {
		all = append(all, takeUsage(kind, busy[kind]))
	}
	return all
}

func takeUsage(kind string, busy []*slot) placement.Usage {
	u := placement.Usage{Kind: kind}
	for _, s := range busy {
		n := s.delivered.Swap(0)
		u.Total += uint64(n)
		u.Hot = append(u.Hot, placement.Load{Slot: s.slot, Messages: n})
	}
	slices.SortFunc(u.Hot, func(a, b placement.Load) int {
		return cmp.Or(cmp.Compare(b.Messages, a.Messages), cmp.Compare(a.Slot, b.Slot))
	})
	u.Hot = u.Hot[:min(len(u.Hot), placement.MaxHot)]
	return u
}

// Kinds returns the kinds that run here, sorted.
func (t *Tokens) Kinds() []string { return slices.Sorted(maps.Keys(t.kinds)) }

// Count returns how many slots of a kind are here, and how many entities run in them.
func (t *Tokens) Count(kind string) (slots, entities int) {
	if k := t.kinds[kind]; k != nil {
		return int(k.heldSlots.Load()), int(k.entities.Load())
	}
	return 0, 0
}
