package gossipstore

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
)

// history records which writes a node's tables have seen. When tables of different origins meet, it
// distinguishes a key that was deleted from one that never arrived. It may understate what was seen, which
// at worst brings a deleted key back. It must never overstate it, which would delete a live key.
type history struct {
	origin   uint64 // the UID of the member that bootstrapped the tables; 0 if they began without a history
	seen     versionVector
	newest   map[uint64]int64 // by current or recently removed member: its newest write that arrived here or at a peer
	mergedAt int64            // when this node merged its store; 0 once all members have that data
	changed  bool             // since the last call of TakeUnstored
}

// versionVector has a time for each writer's UID, up to which all its writes were seen.
type versionVector map[uint64]int64

// maxWriters bounds a version vector. The writers that have been silent longest are forgotten.
const maxWriters = 1024

func newHistory() history { return history{seen: versionVector{}, newest: map[uint64]int64{}} }

// covers reports whether an entry was seen: for a merged value, both its first and its last write.
func (v versionVector) covers(e *Entry) bool {
	first := e.createdAt()
	return first.Time <= v[first.Node] && e.Stamp.Time <= v[e.Stamp.Node]
}

// raise records that a writer's writes were seen up to a time.
func (h *history) raise(uid uint64, t int64) {
	if t > h.seen[uid] {
		h.seen[uid], h.changed = t, true
	}
}

// include adds the history of tables whose entries have all been merged into these.
func (h *history) include(other *spreadpb.History) {
	h.origin = cmp.Or(h.origin, other.GetOrigin())
	for _, w := range other.GetWriters() {
		h.raise(w.Uid, w.Time)
	}
	if other.GetOrigin() == h.origin {
		for _, w := range other.GetPending() {
			h.newest[w.Uid] = max(h.newest[w.Uid], w.Time)
		}
	}
	h.trim()
}

func (h *history) trim() {
	excess := len(h.seen) - maxWriters
	if excess <= 0 {
		return
	}
	oldestFirst := func(a, b uint64) int { return Stamp{h.seen[a], a}.Compare(Stamp{h.seen[b], b}) }
	for _, uid := range slices.SortedFunc(maps.Keys(h.seen), oldestFirst)[:excess] {
		delete(h.seen, uid)
	}
}

// infer derives a history for a store that has none.
func (h *history) infer(tree *hashTree, lowWatermark int64) {
	tree.all(func(e *Entry) {
		if !e.Owned && e.Stamp.Time <= lowWatermark {
			h.raise(e.Stamp.Node, e.Stamp.Time)
			h.raise(e.createdAt().Node, e.createdAt().Time)
		}
	})
	h.trim()
}

// noteWriter records that an entry has arrived. Earlier ones of its writer may still be missing.
func (m *Machine) noteWriter(e *Entry) {
	for _, s := range [...]Stamp{e.Stamp, e.createdAt()} {
		if t, known := m.history.newest[s.Node]; !e.Owned && s.Time > t && (known || m.view.hasUID(s.Node)) {
			m.history.newest[s.Node] = s.Time
		}
	}
}

// advanceHistory raises the version vector to the watermarks.
func (m *Machine) advanceHistory() {
	h := &m.history
	for i, n := range m.view.Members {
		h.raise(n.UID, min(h.newest[n.UID], m.marks.seen[i]))
	}
	for uid, t := range h.newest { // order: the iterations are independent
		if t <= m.purgedUpTo { // any older write would be refused now, so this covers removed members too
			h.raise(uid, t)
			delete(h.newest, uid)
		}
	}
	h.trim()
}

// historySum is a nonzero hash of the history. It leaves out the current members, whose times change
// with each write and follow from the watermarks.
func (m *Machine) historySum() uint64 {
	h := &m.history
	sum := h.origin
	for uid, t := range h.seen { // order: a sum
		sum += (2*uid + 1) * uint64(t)
	}
	for _, n := range m.view.Members {
		sum -= (2*n.UID + 1) * uint64(h.seen[n.UID])
	}
	for uid, t := range h.newest { // order: a sum
		if t > h.seen[uid] && !m.view.hasUID(uid) {
			sum += (2*uid + 1) * uint64(t)
		}
	}
	return cmp.Or(sum, 1)
}

// IsMissingFromHistory reports whether an entry is stable, and yet not known to have been seen. If it
// is deleted, a store of another origin can bring it back.
func (m *Machine) IsMissingFromHistory(e *Entry) bool {
	return m.IsStable(e) && !m.history.seen.covers(e)
}

// pending returns the newest writes that the version vector does not cover yet. Peers need them because
// a removed member's are covered only by a purge, and every process may be replaced before that.
func (h *history) pending() (list []*spreadpb.Writer) {
	for _, uid := range slices.Sorted(maps.Keys(h.newest)) {
		if t := h.newest[uid]; t > h.seen[uid] {
			list = append(list, &spreadpb.Writer{Uid: uid, Time: t})
		}
	}
	return list
}

func (h *history) toProto() *spreadpb.History {
	out := &spreadpb.History{Origin: h.origin}
	for _, uid := range slices.Sorted(maps.Keys(h.seen)) {
		out.Writers = append(out.Writers, &spreadpb.Writer{Uid: uid, Time: h.seen[uid]})
	}
	return out
}
