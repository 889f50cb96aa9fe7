package router

import (
	"reflect"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// isPinned reports whether a move might discard the state of an entity in the slot. It judges by the
// kind's history on this node, because an entity may call Become in its last handler before a move.
// Callers hold the lock.
func (s *slot) isPinned() bool {
	k := s.host
	if k == nil || s.liveEntities == 0 {
		return false
	}
	if k.failsSnapshots() {
		return true
	}
	if k.acceptsRestart() {
		return k.losesPhase.Load() && len(k.Always) <= 1 // several would all stay on the cluster's first node
	}
	return k.losesState.Load() || !k.hasMovers.Load() && !k.hasEmpty.Load()
}

// acceptsRestart reports whether the options imply that an entity can start anew at any time.
func (o *Options) acceptsRestart() bool {
	return o.Idle > 0 || o.Limit > 0 || o.Remember || len(o.Always) > 0
}

// noteBehavior records what a move would do to a new behavior.
func (k *kind) noteBehavior(behavior any) {
	t := reflect.TypeOf(behavior)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch _, moves := behavior.(mover); {
	case moves:
		k.hasMovers.Store(true)
	case t.Size() == 0:
		k.hasEmpty.Store(true)
	default:
		k.losesState.Store(true)
	}
}

// noteBecome records that an entity has replaced its first behavior.
func (k *kind) noteBecome(first any) {
	k.losesState.Store(true)
	if _, moves := first.(mover); moves {
		k.losesPhase.Store(true)
	}
}

// pinIfAttached pins a kind of empty behaviors once an entity has something else that a move would end. It
// runs on the entity's goroutine, after each call.
func (e *entity) pinIfAttached() {
	if k := e.queue.slot.host; k.hasEmpty.Load() && !k.losesState.Load() && e.cell.HasAttachments() {
		k.losesState.Store(true)
	}
}

// NoteSubscription is [entity.pinIfAttached] for a subscription, which the actor does not know. Any goroutine may
// call it.
func (s Subscriber) NoteSubscription() {
	if k := s.entity.queue.slot.host; k.hasEmpty.Load() {
		k.losesState.Store(true)
	}
}

// Pins returns the pinned slots of every kind that runs here.
func (t *Tokens) Pins() (all []placement.Pins) {
	pinned := t.filterSlotsByKind((*slot).isPinned)
	for _, kind := range t.Kinds() {
		set := new(slotset.Set)
		for _, s := range pinned[kind] {
			set.Add(s.slot)
		}
		all = append(all, placement.Pins{Kind: kind, Slots: set})
	}
	return all
}
