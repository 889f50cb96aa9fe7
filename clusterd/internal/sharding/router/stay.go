package router

import (
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// Only a leave may cost an entity its state. In any other move, an entity therefore takes its snapshot before it begins
// to stop. If that fails, it keeps running, and its slot stays on this node.

// cancelStop is called for each Stop that is not postponed, and reports whether the entity keeps running.
func (e *entity) cancelStop() bool {
	if e.stopping {
		return false
	}
	q := e.queue
	q.lock()
	leftOver := e.has(stayed) && q.state != stopping && !e.has(stopsItself) // [finish] may post several
	mayStay, slotStays := e.mayStay(), q.slot.release == nil
	q.unlock()
	if leftOver || !mayStay {
		return leftOver
	}
	if !slotStays && e.snapshotEarly() {
		return false
	}
	return e.stay()
}

// mayStay reports whether the entity is to stop only for a move that this node can refuse. Callers hold the lock.
func (e *entity) mayStay() bool {
	q := e.queue
	r := q.slot.release
	return e.has(moving) && !e.has(stopsItself) && !q.dropped && !e.isDetached() && (r == nil || r.refusable)
}

// snapshotEarly takes the snapshot for Stopped, and reports whether the entity can move.
func (e *entity) snapshotEarly() bool {
	q := e.queue
	_, owner := e.runningBehaviors()
	m, ok := owner.(mover)
	if !ok {
		return true
	}
	e.beginCall()
	defer e.endCall()
	var err error
	meter.Run(e, func() { q.early, err = snapshot(m, q.id) })
	if err != nil {
		q.slot.host.failedUnder.Store(e.tokens.cfg.Finalized())
		e.tokens.log.Warn("entity stays on this node because its Snapshot failed", "kind", q.slot.kind, "id", q.id, "error", err,
			"remedy", "remove the cause before you stop this node, which would lose the state")
	} else if q.early == nil {
		q.early = new(shardpb.Entity)
	}
	return err == nil
}

// snapshot returns the state of m, or nil if it has none.
func (e *entity) snapshot(m mover) (state *shardpb.Entity, err error) {
	q := e.queue
	if state, q.early = q.early, nil; state == nil {
		state, err = snapshot(m, q.id)
	} else if state.GetType() == "" {
		state = nil
	}
	if e.failed && !e.tokens.movesLinks() {
		return e.withLinks(m, state, err)
	}
	return state, err
}

// stay lets the entity and its slot continue here, unless that has become impossible.
func (e *entity) stay() bool {
	t, q, s := e.tokens, e.queue, e.queue.slot
	q.lock()
	if !e.mayStay() {
		q.unlock()
		return false
	}
	e.flags = e.flags&^moving | stayed
	q.state = running
	e.resume() // it may have set messages aside
	isFirst := s.release != nil
	if s.release = nil; s.state == closing {
		t.resumeSlot(s)
	}
	t.updateQueue(q)
	t.drainSlot(s)
	if isFirst {
		t.cfg.Step(placement.Refused{Kind: s.kind, Slots: slotset.SetOf(s.slot)})
	}
	return true
}

// failsSnapshots reports whether a snapshot has failed here. Finalizing a protocol version may remove the cause.
func (k *kind) failsSnapshots() bool {
	version := k.failedUnder.Load()
	return version != 0 && version == k.finalized()
}
