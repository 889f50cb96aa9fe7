package gossipstore

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
)

// watermarks tracks how far each member has replicated in the active view. They restart with each
// view: by the time a member reports in the new view, it has passed on all it received from removed
// members.
type watermarks struct {
	seen   []int64 // by member: this node has everything that the member had at this time
	low    []int64 // by member: it has everything that any member had at this time
	stable int64   // every member has had everything up to this time; it is kept across views

	purgedByAll purgeEcho
	rounds      int64 // the number of short pull rounds that this node has begun
}

// next returns the initial watermarks for a new view. Only stable carries over.
func (k *watermarks) next(members int) watermarks {
	return watermarks{seen: make([]int64, members), low: make([]int64, members), stable: k.stable}
}

// updateWatermarks records that this node has everything that a peer had at time t, when it sent its first
// reply.
func (m *Machine) updateWatermarks(peer int, t int64, a *spreadpb.PullReply) {
	self, k := m.view.index(m.cfg.Self), &m.marks
	if len(a.Seen) != len(k.seen) || len(a.Low) != len(k.low) {
		return
	}
	for i, n := range m.view.Members {
		if a.Seen[i] > 0 {
			m.active[n.UID] = true
		}
		k.seen[i] = max(k.seen[i], a.Seen[i])
		if i != self {
			k.low[i] = max(k.low[i], a.Low[i])
		}
	}
	k.seen[peer] = max(k.seen[peer], t)
	k.low[self] = max(k.low[self], a.Low[peer])
	m.raiseWatermark()
}

// raiseWatermark advances the watermarks, and purges the tombstones that are due.
func (m *Machine) raiseWatermark() {
	self, k := m.view.index(m.cfg.Self), &m.marks
	if self < 0 || !m.join.ready {
		return
	}
	now := m.clock.read(m.now)
	k.seen[self] = now
	k.low[self] = max(k.low[self], slices.Min(k.seen))
	if k.low[self] > 0 { // this node has caught up with every member, even if all of them were behind
		m.join.behind = false
	}
	k.stable = max(k.stable, slices.Min(k.low))
	if h := &m.history; h.mergedAt != 0 && k.stable >= h.mergedAt {
		h.mergedAt, h.changed = 0, true
	}
	if slices.Min(k.low) > 0 { // in this view, every member has caught up with every other
		m.voters = nil
	}
	m.completeWaits() // there may be no later input that would complete them
	low := slices.Min(k.low)
	if m.cfg.off.confirmed {
		low = now
	}
	m.purgeDue(now, low)
	m.advanceHistory()
}

// Settled reports whether all members have caught up since the last membership change, so that no
// earlier view counts for [Most].
func (m *Machine) Settled() bool { return len(m.voters) == 0 }

// IsEstablished reports whether a member was in every view that counts for [Most]. It has then finished copying.
func (m *Machine) IsEstablished(uid uint64) bool {
	return m.Settled() || slices.Contains(m.voters[0].Uids, uid)
}

// IsStable reports whether all members have an entry, or a newer one, and have had it
// for as long as tombstones stay.
func (m *Machine) IsStable(e *Entry) bool { return e.changedAt() <= m.purgedUpTo }

// IsInherited reports whether an entry was written before these tables were bootstrapped. A store that
// has not returned yet may have changed it since.
func (m *Machine) IsInherited(e *Entry) bool {
	return e.Stamp.Time < m.bootstrappedAt || e.admittedAt != 0
}

// IsMember reports whether the view has a UID.
func (m *Machine) IsMember(uid uint64) bool { return m.view.hasUID(uid) }

// IsFinal reports whether a former member's row is stable, and that member cannot rejoin with its
// state. A newer row may belong to a member that this node has not heard of yet.
func (m *Machine) IsFinal(uid uint64, row *Entry) bool {
	left, known := m.removedAt[uid]
	if !known {
		left = m.joinedAt // it was removed before this node joined
	}
	return m.join.ready && !m.view.hasUID(uid) && left < m.purgedUpTo && m.IsStable(row)
}

// dropOwned removes the owned rows of nodes that are no longer members.
func (m *Machine) dropOwned() { m.dropOwnedExcept(m.view) }

func (m *Machine) dropOwnedExcept(owners View) {
	var over []*Entry
	m.tree.eachOwned(func(e *Entry) {
		if !owners.hasUID(e.Stamp.Node) {
			over = append(over, e)
		}
	})
	for _, e := range over {
		m.replace(e, nil)
	}
}
