package gossipstore

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// storedState describes the tables in join.old, which a node with a store has set aside while it
// copies a member's. The store keeps them until the copy is complete.
type storedState struct {
	former                  *spreadpb.FormerState
	history                 history
	purged, inherited, time int64
	merge                   bool // they are to be merged into the copy
}

// GiveUpState keeps the former state from being merged at the next join, because an operator has given
// up the data of this node's cluster.
func (m *Machine) GiveUpState() { m.givenUp = true }

// mustMergeStore reports whether this node's store may have acknowledged writes that the tables of the
// replying member never had.
func (m *Machine) mustMergeStore(a *spreadpb.PullReply) bool {
	former, origin := m.join.former, a.History.GetOrigin()
	switch {
	case !m.hasStore() || !former.Kept || m.givenUp || m.cfg.off.mergeStore:
		return false
	case m.restored != nil && m.restored.History == nil && a.KeepState:
		return false // without a history, its deletions are known only by time: see catchUp
	case m.history.mergedAt != 0:
		return true
	case origin != 0:
		return origin != m.history.origin
	}
	return former.LowWatermark < a.BootstrappedAt
}

// setStateAside saves the metadata of the current tables, if they are stored, for resumeStoredState.
func (m *Machine) setStateAside(former *spreadpb.FormerState, merge bool) {
	if m.hasStore() && former.Kept {
		m.join.stored = &storedState{former, m.history, m.purgedUpTo, m.inherited, m.clock.read(m.now), merge}
	}
}

// resumeStoredState abandons an unfinished copy, and returns to the tables that were set aside. It
// reports whether there were any.
func (m *Machine) resumeStoredState() bool {
	j, s := &m.join, m.join.stored
	if s == nil {
		return false
	}
	m.tree, m.history, m.purgedUpTo, m.inherited, m.marks.stable = *j.old, s.history, s.purged, s.inherited, s.former.LowWatermark
	j.former, j.old, j.stored, j.rejected = s.former, nil, nil, false
	m.clock.observe(m.now, s.time)
	m.dropOwned()
	return true
}

// storeCopy queues the changes that turn the store's tables into the finished copy. Clearing the store
// first would lose both in a crash.
func (m *Machine) storeCopy() {
	old := m.join.old
	if old == nil || old.unstored == nil {
		return
	}
	m.tree.unstored = old.unstored
	eachDifference(old, &m.tree, m.tree.unstored.note)
}

// eachDifference calls f with both entries of each key in which two trees differ. One may be nil.
func eachDifference(a, b *hashTree, f func(inA, inB *Entry)) {
	a.all(func(e *Entry) {
		if o := b.get(e.keyHash, e.Table, e.Key); o == nil || o.sum() != e.sum() || o.admittedAt != e.admittedAt {
			f(e, o)
		}
	})
	b.all(func(e *Entry) {
		if a.get(e.keyHash, e.Table, e.Key) == nil {
			f(nil, e)
		}
	})
}

// mergeStore merges the tables that were set aside into the finished copy, and pushes what that changes.
func (m *Machine) mergeStore(s *storedState) {
	var report StoreMerged
	var changes []*Entry
	eachDifference(m.join.old, &m.tree, func(stored, copied *Entry) {
		if e := m.reconcile(s.history.seen, stored, copied, &report); e != nil {
			changes = append(changes, e)
		}
	})
	for _, t := range s.history.seen { // order: a maximum
		m.observe(t)
	}
	for _, e := range changes {
		m.observe(e.Stamp.Time)
	}
	for _, e := range changes {
		report.Changed += boolInt(m.admit(*e))
	}
	m.history.include(&spreadpb.History{Writers: s.history.toProto().Writers})
	m.history.mergedAt = m.clock.next(m.now)
	m.emit(report)
}

// reconcile returns what the store contributes to a key, or nil. storeSeen is the store's version
// vector. Tables that have seen an entry and lack its key have purged the key's tombstone.
func (m *Machine) reconcile(storeSeen versionVector, stored, copied *Entry, report *StoreMerged) *Entry {
	switch {
	case cmp.Or(stored, copied).Owned:
		return nil
	case stored == nil:
		if copied.Deleted || !storeSeen.covers(copied) {
			return nil
		}
		// The time of the deletion is unknown. The earliest possible one overrides no other write.
		return &Entry{Table: copied.Table, Key: copied.Key, keyHash: copied.keyHash, Stamp: Stamp{Time: copied.createdAt().Time + 1}, Deleted: true, Merged: copied.Merged}
	case copied == nil:
		if m.history.seen.covers(stored) {
			return nil
		}
		if !stored.Deleted && stored.createdAt().Time <= m.purgedUpTo {
			report.Uncertain.add(stored)
		}
		return stored
	case stored.Merged && copied.Merged && !stored.Deleted && !copied.Deleted:
		return m.reconcileGenerations(storeSeen, stored, copied)
	}
	if !stored.Deleted && !m.history.seen.covers(stored) && copied.Stamp.Time >= max(stored.Stamp.Time+1, m.bootstrappedAt) && copied.Value != stored.Value {
		report.Overwritten.add(stored)
	}
	return stored
}

// reconcileGenerations is reconcile for two merged values. Tables that have seen the older value and
// hold a later generation have deleted the key in between.
func (m *Machine) reconcileGenerations(storeSeen versionVector, stored, copied *Entry) *Entry {
	switch order := stored.createdAt().Compare(copied.createdAt()); {
	case order < 0 && m.history.seen.covers(stored):
		return nil
	case order > 0 && storeSeen.covers(copied):
		e := *stored
		e.afterDeletion = max(e.afterDeletion, copied.createdAt().Time)
		return &e
	}
	return stored
}

// admit merges an entry of any age, pushes the result, and reports whether anything changed. The entry
// keeps its stamp, so the order in which stores arrive does not decide conflicts.
func (m *Machine) admit(e Entry) bool {
	e.Place, e.admittedAt = pqueue.Place{}, m.clock.next(m.now)
	old := m.tree.get(e.keyHash, e.Table, e.Key)
	next := m.resolve(old, &e)
	if next == old {
		return false
	}
	m.replace(old, next)
	m.push.add(next)
	return true
}
