package gossipstore

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// join is the state of a member that copies the tables from a peer. Until it has them, it buffers its
// own writes and the entries it receives. If no member has tables, as in a new cluster, one member
// bootstraps them from its own state.
type join struct {
	ready         bool
	former        *spreadpb.FormerState // describes the state kept from an earlier incarnation
	unreadyPeers  map[member.Node]int64 // members that have no tables either, with their freshness
	earlyWrites   map[Name]*Entry       // local writes
	earlyBytes    int
	received      []*Entry        // pushed entries, possibly newer than the copy
	old           *hashTree       // tables that were given up, see [Machine.visible]; nil = none
	stored        *storedState    // describes old if the store has it; otherwise nil
	rejected      bool            // old is former state that the peer refused
	replaying     map[Name]*Entry // early writes being replayed; only the result is emitted
	nextAttemptAt time.Time       // when to ask the next member
	attempts      int
	behind        bool // the node is ready, but may lack writes made while it was away
	progress      int  // see [Machine.CopyProgress]

	catchingUp bool // the node had tables, and keeps their newer entries: see [Machine.catchUp]
}

// maxBuffered bounds the entries buffered while joining. Anti-entropy fetches the rest.
const maxBuffered = 1 << 14

const joinRetry = 100 * time.Millisecond

func newJoin(former *spreadpb.FormerState) join {
	return join{former: former, unreadyPeers: map[member.Node]int64{}, earlyWrites: map[Name]*Entry{}, nextAttemptAt: atOnce}
}

// bufferWrite keeps the last write of a key.
func (j *join) bufferWrite(e *Entry) {
	key := Name{e.Table, e.Key}
	if old := j.earlyWrites[key]; old != nil {
		j.earlyBytes -= old.Size()
	}
	j.earlyWrites[key] = e
	j.earlyBytes += e.Size()
}

func sortedByStamp(writes map[Name]*Entry) []*Entry {
	return slices.SortedFunc(maps.Values(writes), func(a, b *Entry) int { return a.Stamp.Compare(b.Stamp) })
}

// bufferReceived buffers pushed entries, and reports whether there was room.
func (j *join) bufferReceived(list []*Entry) bool {
	if len(j.received)+len(list) > maxBuffered {
		return false
	}
	j.received = append(j.received, list...)
	return true
}

// visible returns the tree that the program reads, in addition to its early writes. Discarded tables stay
// visible until the copy is complete: a mixture of both is a state that no member ever had.
func (m *Machine) visible() *hashTree { return cmp.Or(m.join.old, &m.tree) }

// emitCopyDiff emits the differences between the discarded and the copied tables, except for keys
// with early writes.
func (m *Machine) emitCopyDiff() {
	j := &m.join
	if j.old == nil {
		return
	}
	j.old.all(func(e *Entry) {
		if j.earlyWrites[Name{e.Table, e.Key}] == nil {
			m.emitChanged(e, m.tree.get(e.keyHash, e.Table, e.Key))
		}
	})
	m.tree.all(func(e *Entry) {
		if m.lookup(e.keyHash, e.Table, e.Key) == nil {
			m.emitChanged(nil, e)
		}
	})
}

// noState is less than any time.
const noState = -1

// freshness returns the low watermark of a node's former state, or noState.
func freshness(f *spreadpb.FormerState) int64 {
	if f.Kept {
		return f.LowWatermark
	}
	return noState
}

// HasTables reports whether this node has the tables: it has copied them, has brought its own up to date,
// or has bootstrapped them.
func (m *Machine) HasTables() bool { return m.join.ready && !m.join.behind }

// CopyProgress returns a number that changes while a joining node gets closer to having the tables. A
// copy that keeps starting over does not change it.
func (m *Machine) CopyProgress() int { return m.join.progress }

// bootstrap creates the tables if no member has any and this node has the freshest former state. The
// oldest member wins a tie.
func (m *Machine) bootstrap() {
	j := &m.join
	if m.cfg.off.copyFirst && !j.ready {
		m.finishJoin()
	}
	if j.ready || m.view.index(m.cfg.Self) < 0 || len(j.unreadyPeers) < len(m.view.Members)-1 {
		return
	}
	mine := freshness(j.former)
	for other, theirs := range j.unreadyPeers { // order: all have to agree
		if theirs > mine || theirs == mine && other.UID < m.cfg.Self.UID {
			return
		}
	}
	m.resumeStoredState()
	m.pull, m.history.origin = nil, m.cfg.Self.UID
	clear(m.history.newest)
	if !j.former.Kept || m.restored != nil {
		m.bootstrappedAt = m.clock.read(m.now)
	}
	if m.restored != nil { // members of the stored view may rejoin with their state
		for _, uid := range m.restored.Members {
			m.removedAt[uid] = m.bootstrappedAt
		}
	}
	m.finishJoin()
}

// finishJoin marks the tables ready, merges the buffered entries and replays the early writes.
func (m *Machine) finishJoin() {
	m.storeCopy()
	m.emitCopyDiff()
	m.givenUp, m.history.changed = false, true
	j := &m.join
	if j.rejected && m.restored != nil {
		m.emitDiscarded()
	}
	before, writes := *j, sortedByStamp(j.earlyWrites)
	*j = join{ready: true, former: j.former, replaying: j.earlyWrites}
	m.joinedAt, m.restored = m.clock.read(m.now), nil
	again := m.writesToReplay(before.earlyWrites)
	if before.rejected {
		m.emitLost(before.old, again)
	}
	writes = append(writes, sortedByStamp(again)...)
	for _, e := range before.received {
		m.merge(e)
	}
	for _, e := range writes {
		if e.afterDeletion != 0 && before.earlyWrites[Name{e.Table, e.Key}] == e { // a local deletion preceded this write
			m.write(Write{Table: e.Table, Key: e.Key, Deleted: true, Merged: true})
		}
		m.write(Write{Table: e.Table, Key: e.Key, Value: cmp.Or(e.replay, e).Payload(), Deleted: e.Deleted, Owned: e.Owned, Merged: e.Merged})
	}
	for _, e := range sortedByStamp(j.replaying) {
		m.emitChanged(e, m.tree.get(e.keyHash, e.Table, e.Key))
	}
	j.replaying = nil
	for _, n := range m.others() {
		m.send(n, &spreadpb.Packet_Report{Report: &spreadpb.Report{}}) // an empty report announces that it is ready
	}
	m.raiseWatermark()
}

// emitDiscarded emits the number of entries, from any writer, that a discarded store has and the copied
// tables lack.
func (m *Machine) emitDiscarded() {
	unseen, n := m.join.former.LowWatermark < m.bootstrappedAt, 0 // the store has never been part of these tables
	m.join.old.all(func(e *Entry) {
		lacks := !e.Deleted && (unseen || e.Stamp.Time > m.purgedUpTo) // an older entry was deleted, and its tombstone purged
		if now := m.tree.get(e.keyHash, e.Table, e.Key); now != nil {
			lacks = now.Stamp.Compare(e.Stamp) < 0 || unseen && e.Merged && now.Value != e.Value
		}
		if lacks {
			n++
		}
	})
	if n > 0 {
		m.emit(StoreDiscarded{n})
	}
}

// emitLost emits this node's own writes in the discarded state that perhaps no other member had.
func (m *Machine) emitLost(discarded *hashTree, again map[Name]*Entry) {
	low := m.join.former.LowWatermark
	discarded.all(func(e *Entry) {
		if e.Deleted || e.Owned || e.Stamp.Time <= low || !slices.Contains(m.formerUIDs, e.Stamp.Node) || again[Name{e.Table, e.Key}] != nil {
			return
		}
		if now := m.tree.get(e.keyHash, e.Table, e.Key); now == nil || now.Stamp != e.Stamp {
			m.emit(WriteLost{e, 1 + int(max(0, m.purgedUpTo-low)/int64(m.cfg.GCGrace))})
		}
	})
}

// writesToReplay returns the writes that a caller still awaits and that were lost with the discarded
// state. It skips keys with early writes, and owned rows, which are early writes unless they were deleted.
func (m *Machine) writesToReplay(early map[Name]*Entry) map[Name]*Entry {
	again := map[Name]*Entry{}
	for _, w := range m.push.waits.Scan { // oldest first
		e := w.entry
		name, now := Name{e.Table, e.Key}, m.tree.get(e.keyHash, e.Table, e.Key)
		if w.lastPull == 0 && !e.Owned && early[name] == nil && (now == nil || now.Stamp.Compare(e.Stamp) < 0) {
			again[name] = e
		}
	}
	return again
}

// discardState drops an unfinished copy, or former state so old that it may hold deleted keys. It
// reports whether there were any entries. A store keeps former state until the copy is complete.
func (m *Machine) discardState() bool {
	old := m.tree
	had := old.root.n > 0
	stored := m.join.stored
	if stored != nil {
		m.join.old, m.join.rejected, m.tree.unstored = &old, !stored.merge, nil
	} else if had && m.join.old == nil {
		m.join.old, m.join.rejected, old.unstored = &old, m.join.former.Kept, nil
	}
	m.history = newHistory()
	m.tree = hashTree{unstored: m.tree.unstored}
	m.purgedUpTo, m.ownedPurgedUpTo, m.inherited, m.marks.stable = 0, 0, 0, 0
	if u := m.tree.unstored; u != nil {
		*u = Unstored{Reset: true, Rows: map[Name]*Entry{}}
	}
	for _, w := range m.push.waits.Scan { // the values that reads have fetched are discarded too
		w.batch, w.batches, w.acks, w.flushes = 0, nil, map[uint64]bool{}, nil
		if w.lastPull != 0 {
			m.push.cancelPulls(w) // replies in transit omit the entries that this node had
		}
	}
	if stored == nil {
		m.join.former = &spreadpb.FormerState{Uid: m.join.former.Uid, LowWatermark: m.join.former.LowWatermark}
	}
	return had
}

// mayKeepState reports whether a former member may rejoin with all of its state. Each side must have
// seen all tombstones that the other has purged.
func (m *Machine) mayKeepState(f *spreadpb.FormerState) bool {
	since := m.clock.read(m.now) - int64(m.cfg.GCGrace/2)
	left, known := m.removedAt[f.Uid]
	if f.Stored && m.inBootstrapGrace() && f.LowWatermark >= m.purgedUpTo { // the bootstrapping member may not have known this node
		return true
	}
	recent := known && left >= since && (f.LowWatermark >= since || m.inBootstrapGrace())
	complete := f.LowWatermark >= m.purgedUpTo && m.marks.stable >= f.Purged || m.cfg.off.keep // neither side missed a tombstone
	return recent && complete || m.cfg.off.welcome
}

// nextJoinPeer returns the next member to copy from. Members that knew the previous incarnation come
// first: only they can decide whether its state may be kept.
func (m *Machine) nextJoinPeer() member.Node {
	list := m.others()
	slices.SortStableFunc(list, func(a, b member.Node) int {
		_, x := m.removedAt[a.UID]
		_, y := m.removedAt[b.UID]
		return boolInt(y) - boolInt(x)
	})
	m.join.attempts++
	return list[(m.join.attempts-1)%len(list)]
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
