package router

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// A slot moves once all its entities have stopped. A straggler is an entity that is slow to stop, and
// its slot is then stalled. A stalled slot does not count against the move limit. If it stays stalled
// it is reopened: its other entities run here again, and it closes anew when the last straggler has
// stopped. A leaving node cannot wait for that, and detaches the stragglers instead.

const (
	stalledAfter = time.Second
	reopenAfter  = 5 * time.Second // the initial value of release.patience

	closingCheckInterval = 20 * time.Millisecond
	stalledCheckInterval = 250 * time.Millisecond // once all released slots are stalled
)

// release is the state of a slot that was released for a move and still has running entities. It is
// guarded by the slot's lock.
type release struct {
	slot     *slot
	closedAt time.Time
	// patience is how long the slot stays closed. It doubles each time, or slow entities that take
	// turns would keep the slot here forever.
	patience   time.Duration
	refusable  bool // the node was not leaving, so the slot may stay; see [entity.cancelStop]
	stalled    bool
	stragglers int32 // the number of entities that a reopened slot waits for
}

// CheckReleases reopens the slots that have been closed for too long. It returns the stalled slots,
// sorted by kind, and when to call it again; zero if no slot waits for its entities.
func (t *Tokens) CheckReleases(now time.Time) (stalled []placement.Stalled, next time.Time) {
	if len(t.releases) == 0 || t.stopped.Load() {
		return nil, time.Time{}
	}
	if now.Before(t.checkReleasesAt) {
		return nil, t.checkReleasesAt
	}
	byKind, interval := map[string]*slotset.Set{}, stalledCheckInterval
	t.releases = slices.DeleteFunc(t.releases, func(r *release) bool {
		s := r.slot
		s.shard.Lock()
		defer s.shard.Unlock()
		if s.release != r {
			return true
		}
		r.stalled = r.stalled || now.Sub(r.closedAt) >= stalledAfter
		if !r.stalled {
			interval = closingCheckInterval
			return false
		}
		if byKind[s.kind] == nil {
			byKind[s.kind] = new(slotset.Set)
		}
		byKind[s.kind].Add(s.slot)
		if r.reopenDue(now) {
			t.background.Go(func() { t.reopen(r, now) })
		}
		return false
	})
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		stalled = append(stalled, placement.Stalled{Kind: kind, Slots: byKind[kind]})
	}
	t.checkReleasesAt = now.Add(interval)
	return stalled, t.checkReleasesAt
}

func (r *release) reopenDue(now time.Time) bool {
	s := r.slot
	return s.release == r && s.state == closing && s.movedState == nil && now.Sub(r.closedAt) >= r.patience
}

// reopen lets the entities of a stalled slot that have stopped run here again, with their states.
func (t *Tokens) reopen(r *release, now time.Time) {
	s := r.slot
	s.shard.Lock()
	if !r.reopenDue(now) {
		s.shard.Unlock()
		return
	}
	for _, q := range s.queues { // order: entities do not matter to each other
		q.stopForHandOff() // in case slot.stopForHandOff has not reached it yet
	}
	straggler := s.anyRunningID()
	r.stragglers, r.patience = s.liveEntities, 2*r.patience
	t.resumeSlot(s)
	t.drainSlot(s)
	t.log.Warn("entities did not stop in time", "kind", s.kind, "id", straggler,
		"error", "the move waits until its handler returns; run long tasks with actor.Go")
}

// resumeSlot reverses [slot.beginClosing]. Callers hold the lock, and drain the slot afterwards.
func (t *Tokens) resumeSlot(s *slot) {
	s.state = here
	s.host.heldSlots.Add(1)
	for _, state := range s.savedStates {
		q := s.queue(state.GetId())
		q.restored = state
		t.updateQueue(q)
	}
	s.savedStates = nil
	t.markAlwaysRunning(s)
}

// isReopened reports whether a slot runs here only until its stragglers have stopped. Callers hold
// the lock.
func (s *slot) isReopened() bool { return s.release != nil && s.state == here }

// stragglerStopped closes a reopened slot after its last straggler, and reports whether it did.
// Callers hold the lock.
func (s *slot) stragglerStopped() bool {
	s.release.stragglers--
	if s.release.stragglers > 0 {
		return false
	}
	s.beginClosing(time.Now())
	return true
}
