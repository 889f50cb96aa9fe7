package gossipstore

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// Name identifies an entry.
type Name struct{ Table, Key string }

// Unstored holds the changes that are not in the store yet. Owned rows are never stored, since they end
// with their member.
type Unstored struct {
	Reset      bool            // clear the store first
	Rows       map[Name]*Entry // nil = remove the row
	Checkpoint bool            // store a checkpoint even if no row has changed
}

// note keeps a change for the store.
func (u *Unstored) note(old, e *Entry) {
	if some := cmp.Or(e, old); u != nil && !some.Owned {
		u.Rows[Name{some.Table, some.Key}] = e
	}
}

// Restore loads the stored state of an earlier process, and must precede all other calls. From then on
// [Machine.TakeUnstored] returns the changes to store.
func (m *Machine) Restore(now time.Time, checkpoint *spreadpb.Checkpoint, entries []*Entry) {
	m.now = now
	defer func() { m.tree.unstored = &Unstored{Reset: checkpoint == nil, Rows: map[Name]*Entry{}} }()
	if checkpoint == nil {
		return
	}
	newest := checkpoint.Time
	for _, e := range entries {
		m.tree.replace(nil, e)
		newest = max(newest, e.Stamp.Time)
	}
	m.clock.adopt(now, max(newest, now.UnixNano())) // the wall clock may have been set back
	m.purgedUpTo, m.marks.stable, m.formerUIDs = checkpoint.Purged, checkpoint.LowWatermark, []uint64{checkpoint.Uid}
	m.join.former = &spreadpb.FormerState{Uid: checkpoint.Uid, LowWatermark: checkpoint.LowWatermark, Purged: checkpoint.Purged, Kept: true, Stored: true}
	m.inherited = min(checkpoint.LowWatermark, checkpoint.Purged+int64(m.cfg.GCGrace)) // a restart on an old store inflates LowWatermark
	m.restored = &spreadpb.Checkpoint{Members: slices.Clone(checkpoint.Members), Time: newest, History: checkpoint.History}
	m.history.include(checkpoint.History)
	m.history.mergedAt = checkpoint.MergedAt
	if checkpoint.History == nil {
		for _, uid := range checkpoint.Members {
			m.history.raise(uid, checkpoint.Purged)
		}
		m.history.infer(&m.tree, checkpoint.LowWatermark)
	}
}

func (m *Machine) hasStore() bool { return m.tree.unstored != nil || m.join.stored != nil }

// TakeUnstored returns and clears the changes to store.
func (m *Machine) TakeUnstored() (changes Unstored) {
	if m.tree.unstored != nil {
		changes = *m.tree.unstored
		*m.tree.unstored = Unstored{Rows: map[Name]*Entry{}}
	}
	m.beginFlush()
	changes.Checkpoint, m.history.changed = m.history.changed, false
	return changes
}

// Checkpoint returns what to store beside the entries; nil while this node has no tables.
func (m *Machine) Checkpoint() *spreadpb.Checkpoint {
	if !m.join.ready {
		return nil
	}
	members := m.view.uids()
	for uid, at := range m.removedAt { // order: sorted below
		if at >= m.ownedPurgedUpTo { // the others were away for too long to keep their state after a bootstrap
			members = append(members, uid)
		}
	}
	slices.Sort(members)
	return &spreadpb.Checkpoint{
		Uid: m.cfg.Self.UID, Members: members, LowWatermark: m.marks.stable, Purged: m.purgedUpTo, Time: m.clock.read(m.now),
		History: m.history.toProto(), MergedAt: m.history.mergedAt,
	}
}

// inBootstrapGrace reports whether the bootstrap is so recent that other nodes may still bring their
// stores.
func (m *Machine) inBootstrapGrace() bool {
	return m.bootstrappedAt >= m.clock.read(m.now)-int64(m.cfg.GCGrace/2)
}

// observe advances the clock to another member's time. The bootstrapping node's clock may have been
// behind the stores. So during the grace period bootstrappedAt moves with each clock jump: the period
// goes on, and the bootstrap stays later than all stored entries.
func (m *Machine) observe(t int64) {
	young, ahead := m.inBootstrapGrace(), m.clock.offset
	m.clock.observe(m.now, t)
	if young {
		m.bootstrappedAt += m.clock.offset - ahead
	}
}

// missedPurge reports whether a peer has purged tombstones from before the bootstrap that this node
// never had. The tables were then bootstrapped from an older store than the peer's, or from none.
// A peer that has purged anything since the bootstrap has waited for this node.
func (m *Machine) missedPurge(msg *spreadpb.Packet) bool {
	return msg.Purged > max(m.purgedUpTo, m.inherited) && max(msg.Purged, msg.OwnedPurged) < m.bootstrappedAt
}

// catchUp handles a missed purge. It drops all entries that are no newer than purged, since they may have
// been deleted, and copies that member's tables. Newer entries are kept.
func (m *Machine) catchUp(with member.Node, purged int64) {
	m.join = newJoin(&spreadpb.FormerState{Uid: m.cfg.Self.UID})
	m.join.catchingUp, m.join.old = true, &hashTree{}
	m.setStateAside(m.formerState(), false)
	unstored, mergedAt := m.tree.unstored, m.history.mergedAt
	m.tree.unstored, m.history = nil, newHistory()
	m.history.mergedAt = mergedAt
	for _, e := range m.tree.root.appendTo(nil) {
		shown := e
		if e.Deleted { // copy it, since a tombstone can be in only one tree's queue
			shown = &Entry{Table: e.Table, Key: e.Key, Stamp: e.Stamp, Deleted: true, Owned: e.Owned, Merged: e.Merged, keyHash: e.keyHash, admittedAt: e.admittedAt}
		}
		m.join.old.replace(nil, shown)
		if e.enteredAt() > purged {
			continue
		}
		m.tree.replace(e, nil)
		if !e.Deleted && (e.Stamp.Time >= m.bootstrappedAt || e.Stamp.Node == m.cfg.Self.UID) { // merged with a newer write, or written by a clock that was behind
			again := *e
			again.afterDeletion = 0
			m.join.bufferWrite(&again)
			m.emitChanged(e, &again)
		}
	}
	m.purgedUpTo, m.ownedPurgedUpTo, m.inherited, m.join.old.unstored = 0, 0, 0, unstored
	m.beginPull(with)
}
