package router

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file moves slots, as directed by the placement machine.

// Apply carries out an action of the machine. For a [placement.Release] it returns the slots that
// can move immediately; the others follow by TokensConfig.SlotsStopped.
func (t *Tokens) Apply(a placement.Action) *placement.Stopped {
	switch a := a.(type) {
	case placement.Route:
		t.handleRoute(a)
	case placement.Run:
		t.handleRun(a)
	case placement.Release:
		return t.handleRelease(a)
	case placement.Detach:
		t.handleDetach(a)
	case placement.Forward:
		t.noteReceiver(a)
		t.handleForward(a)
	case placement.Discard:
		t.handleDiscard(a)
	case placement.Settle:
		t.handleSettle(a)
	case placement.Drop:
		t.noteDrop(a)
		t.kinds[a.Kind].countDropped(a.States)
		t.dropSlots(a.Kind, a.Slots)
	}
	return nil
}

// handleRoute records new routes, and retries the buffered messages of those slots.
func (t *Tokens) handleRoute(a placement.Route) {
	t.setRoute(a)
	if t.Waiting.Load() > 0 {
		t.forwardInBackground(&t.background, t.pendingSlots(a.Kind, a.Slots)...)
	}
}

// A move with more entities or bytes of state than this runs in the background. Smaller moves run on the
// node's goroutine, so that they cannot pile up. With hash tags, a single slot may hold any number of
// entities.
const (
	largeMoveEntities = 2 << 10
	largeMoveBytes    = 64 << 10
)

// moveEach calls f for each slot, in the background if the move is large.
func (t *Tokens) moveEach(large bool, list []*slot, f func(*slot)) {
	all := func() {
		for _, s := range list {
			f(s)
		}
	}
	if large {
		t.background.Go(all)
	} else {
		all()
	}
}

// handleRun makes slots local and starts their entities that have messages or state, or always run.
func (t *Tokens) handleRun(a placement.Run) {
	movedState, size := map[uint16]*placement.SlotState{}, 0
	for _, c := range a.States {
		movedState[c.Slot] = &c
		size += len(c.Data)
	}
	host := t.kinds[a.Kind]
	host.heldSlots.Add(int64(a.Slots.Len()))
	t.recordFormerHome(a)
	var withState []*slot
	for number := range a.Slots.Slots() {
		k := key{a.Kind, number}
		sh := t.shard(k)
		sh.Lock()
		host.unsettled[number] = a.From.Address != ""
		if sh.slots[k] == nil && movedState[number] == nil && host.always[number] == nil {
			host.unused[number] = here
			sh.Unlock()
			continue
		}
		s := t.slot(k)
		s.state, s.mayBeClosed, s.movedState, s.openOn = here, true, movedState[number], nil
		if s.movedState != nil {
			withState = append(withState, s)
		}
		t.markAlwaysRunning(s)
		t.drainSlot(s)
	}
	t.moveEach(size > largeMoveBytes, withState, func(s *slot) { t.restoreEntities(s, movedState[s.slot]) })
}

// restoreEntities gives the entities that ran at the former home their state, and starts them. The
// slot may be lost meanwhile, or be released again.
func (t *Tokens) restoreEntities(s *slot, movedState *placement.SlotState) {
	var c shardpb.Cargo
	if err := proto.Unmarshal(movedState.Data, &c); err != nil {
		t.log.Error("entity states lost while moving a slot", "kind", s.kind, "slot", s.slot, "error", err,
			"remedy", "this is a bug in Pando; please report it")
		c.Reset()
	}
	for _, e := range c.GetEntities() {
		s.shard.Lock()
		if id := e.GetId(); s.movedState == movedState && id != "" && slots.Of(id) == s.slot {
			q := s.queue(id)
			q.restored = e
			t.updateQueue(q)
		}
		s.shard.Unlock()
	}
	s.shard.Lock()
	if s.movedState == movedState {
		s.movedState = nil
	}
	closed, onward := t.tryFinishClosing(s)
	t.drainSlot(s)
	if closed {
		t.reportStopped(s, onward)
	}
}

// handleRelease stops the entities of slots for a hand-off. Their messages are buffered from now
// on.
func (t *Tokens) handleRelease(a placement.Release) *placement.Stopped {
	out := &placement.Stopped{Kind: a.Kind, Slots: new(slotset.Set)}
	var busy []*slot
	var pinned []uint16
	host, entities, now := t.kinds[a.Kind], 0, time.Now()
	for number := range a.Slots.Slots() {
		k := key{a.Kind, number}
		sh := t.shard(k)
		sh.Lock()
		if host.unused[number] == here {
			host.unused[number] = inTransit
			host.heldSlots.Add(-1)
			out.Slots.Add(number)
			sh.Unlock()
			continue
		}
		s := t.slot(k)
		if a.KeepPinned && s.isPinned() {
			pinned = append(pinned, number)
			sh.Unlock()
			continue
		}
		s.release = &release{slot: s, patience: reopenAfter, refusable: a.KeepPinned}
		s.beginClosing(now)
		if ok, movedState := t.tryFinishClosing(s); ok {
			out.Slots.Add(number)
			out.States = append(out.States, movedState...)
		} else {
			busy, entities = append(busy, s), entities+len(s.queues)
			t.releases = append(t.releases, s.release)
		}
		sh.Unlock()
	}
	if len(pinned) > 0 {
		t.cfg.SlotsRefused(placement.Refused{Kind: a.Kind, Slots: slotset.SetOf(pinned...)})
	}
	t.moveEach(entities > largeMoveEntities, busy, (*slot).stopForHandOff)
	if len(busy) > 0 {
		t.checkReleasesAt = placement.Earliest(t.checkReleasesAt, now.Add(closingCheckInterval))
		t.cfg.Poke()
	}
	if host.hasStopped.Load() && !out.Slots.Empty() {
		// The last messages of a passivated entity may still be in transit.
		t.cfg.SlotsStopped(placement.Stopped{Kind: a.Kind, Slots: out.Slots, States: out.States})
		out.Slots, out.States = new(slotset.Set), nil
	}
	return out
}

// beginClosing makes a released slot buffer its messages. Callers hold the lock, and stop the entities
// afterwards.
func (s *slot) beginClosing(now time.Time) {
	s.state, s.release.closedAt = closing, now
	s.host.heldSlots.Add(-1)
	s.unmarkAlwaysRunning()
}

// stopForHandOff tells the entities of a closing slot to stop and save their state. startEntity
// stops those that are being spawned.
func (s *slot) stopForHandOff() {
	s.shard.Lock()
	list := slices.Collect(maps.Values(s.queues))
	s.shard.Unlock()
	for _, q := range list {
		q.lock()
		if s.state == closing {
			q.stopForHandOff()
		}
		q.unlock()
	}
}

// stopForHandOff tells the entity, if there is one, to stop and save its state. Callers hold the lock.
func (q *queue) stopForHandOff() {
	if q.entity != nil {
		q.entity.flags |= moving
		q.stop()
	}
}

// reportStopped tells the machine that a slot is ready to move.
func (t *Tokens) reportStopped(s *slot, states []placement.SlotState) {
	t.cfg.SlotsStopped(placement.Stopped{Kind: s.kind, Slots: slotset.SetOf(s.slot), States: states})
}

// tryFinishClosing puts a closing slot in transit if its last entity has stopped, and returns its
// state. Callers hold the lock.
func (t *Tokens) tryFinishClosing(s *slot) (bool, []placement.SlotState) {
	if s.state != closing || s.liveEntities > 0 || s.movedState != nil {
		return false, nil
	}
	s.state, s.release = inTransit, nil
	// States that arrived with the slot, but whose entities have not started, move on unchanged.
	for _, q := range s.queues { // order: entities do not matter to each other
		if q.restored != nil {
			s.savedStates = append(s.savedStates, q.restored)
			q.restored = nil
		}
	}
	if len(s.savedStates) == 0 {
		return true, nil
	}
	data, err := proto.Marshal(&shardpb.Cargo{Entities: s.savedStates})
	s.savedStates = nil
	if err != nil {
		t.log.Error("entity states lost while moving a slot", "kind", s.kind, "slot", s.slot, "error", err,
			"remedy", "this is a bug in Pando; please report it")
		return true, nil
	}
	return true, []placement.SlotState{{Slot: s.slot, Data: data}}
}

// handleForward forwards the buffered messages of slots that were handed off.
func (t *Tokens) handleForward(a placement.Forward) {
	t.Moved.Add(uint64(a.Slots.Len()))
	host := t.kinds[a.Kind]
	var waiting []*slot
	for number := range a.Slots.Slots() {
		k := key{a.Kind, number}
		sh := t.shard(k)
		sh.Lock()
		if host.unused[number] != away {
			host.unused[number] = away
			sh.Unlock()
			continue
		}
		s := t.slot(k)
		s.state = away
		if len(s.pending) > 0 {
			waiting = append(waiting, s)
		}
		s.deleteIfUnused()
		sh.Unlock()
	}
	t.forwardInBackground(&t.background, waiting...)
}

// dropSlots stops those of the listed slots that are here, since their tokens are lost.
func (t *Tokens) dropSlots(name string, list *slotset.Set) {
	host := t.kinds[name]
	var lost []*slot
	for number := range list.Slots() {
		sh := t.shard(key{name, number})
		sh.Lock()
		if host.unused[number] == here {
			host.heldSlots.Add(-1)
		}
		host.unused[number] = away
		if s := sh.slots[key{name, number}]; s != nil && (s.state != away || s.liveEntities > 0) {
			lost = append(lost, s)
		}
		sh.Unlock()
	}
	for _, s := range lost {
		s.shard.Lock()
		if s.state == here {
			host.heldSlots.Add(-1)
		}
		s.state, s.savedStates, s.release = away, nil, nil
		t.abortSlot(s)
	}
}
