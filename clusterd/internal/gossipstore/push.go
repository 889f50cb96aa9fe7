package gossipstore

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/seedjoin/member"
)

// push is the state for broadcasting this node's changes down a tree. A change is sent immediately or, if a
// batch has just been sent, with the next batch.
type push struct {
	tree        pushTree
	keys        []*Entry // the keys whose newest entries are still to be sent
	queued      map[uint64]bool
	nextBatchAt time.Time
	number      uint64
	backlogs    map[member.Node]*backlog
	newestView  uint64 // that a report has named
	waiting
}

// pushTree is a [gossip.Tree]. It is an interface so that importers do not compile that type again.
type pushTree interface {
	Begin(now time.Time, key batchID, load []*Entry, audience []member.Node, r *rand.Rand)
	Take(now time.Time, parent member.Node, key batchID, ticket uint64, load []*Entry, share []member.Node)
	Hear(now time.Time, from member.Node, key batchID, ticket uint64, missing []member.Node, report gossip.Report) (reached []member.Node)
	Lost(now time.Time, n member.Node)
	Serving(key batchID) bool
	Len() int
	Next(now time.Time) []gossip.Parcel[batchID, []*Entry]
	Flush() []gossip.Parcel[batchID, []*Entry]
	Due() time.Time
}

// waiting has the reads and writes that wait for a level.
type waiting struct {
	waits  waitTree // by id, so the oldest is first
	byPull map[uint64]*wait
	due    time.Time // no wait needs a resend before this time
}

// waitTree is a [btree.Map]. It is an interface so that importers do not compile that type again.
type waitTree interface {
	Get(id uint64) (*wait, bool)
	Set(id uint64, w *wait) (*wait, bool)
	Delete(id uint64) (*wait, bool)
	Len() int
	Min() (id uint64, w *wait, ok bool)
	Scan(yield func(id uint64, w *wait) bool)
	Values() []*wait
}

// wait is a read or write that waits for its level.
type wait struct {
	id             uint64
	entry          *Entry
	level          Level
	batch          uint64   // the current batch with the entry; 0 = none yet
	batches        []uint64 // that and earlier ones, which stay valid: under load, reports come after a resend
	lastPull       uint64   // the number of a read's latest Pull; 0 for a write
	initialPull    uint64   // the number of its first Pull, which stays valid: under load, replies come after a resend
	resendAt       time.Time
	skippedResends int               // resends left to the broadcast tree
	acks           map[uint64]bool   // by UID
	flushes        map[uint64]uint64 // by UID: the request that the member has to confirm, see [flushes]
}

// Level says how many members must have a write, or answer a read.
type Level int

// The levels.
const (
	Most Level = iota + 1 // more than half of the members
	All                   // every member
)

const (
	batchEvery        = 10 * time.Millisecond // minimum interval between batches
	batchBytes        = 256 << 10             // approximate size limit of a batch
	maxInflight       = 512                   // batches; further changes wait and are sent together
	hop               = 200 * time.Millisecond
	maxShare          = 64 << 10
	resendAfter       = time.Second
	maxWaitBatches    = 64
	maxSkippedResends = 7 // limited, since after late replies the tree may wait a minute
)

// atOnce is a due time that is always in the past. The zero time means never.
var atOnce = time.Unix(0, 0)

func (m *Machine) newPush(self member.Node) push {
	return push{
		queued: map[uint64]bool{}, nextBatchAt: atOnce, backlogs: map[member.Node]*backlog{},
		waits: new(btree.Map[uint64, *wait]), byPull: map[uint64]*wait{},
		tree: gossip.NewTree[batchID, []*Entry](gossip.TreeConfig{Self: self, Hop: hop, MaxShare: maxShare, InTransitUntil: m.inTransitUntil}),
	}
}

// add queues the newest value of a key.
func (p *push) add(e *Entry) {
	if !p.queued[e.keyHash] {
		p.queued[e.keyHash] = true
		p.keys = append(p.keys, e)
	}
}

// wake returns when tickPush is due. Only a node that has the tables sends batches.
func (p *push) wake(ready bool) (at time.Time) {
	at = p.tree.Due()
	if len(p.keys) > 0 && p.tree.Len() < maxInflight && ready {
		at = earliest(at, p.nextBatchAt)
	}
	if p.waits.Len() > 0 {
		at = earliest(at, p.due)
	}
	return at
}

func (p *push) addWait(w *wait) {
	if p.waits.Len() == 0 {
		p.due = w.resendAt
	}
	p.due = earliest(p.due, w.resendAt)
	p.waits.Set(w.id, w)
}

// hurryOwned makes the next batch due if the oldest wait is for an owned row that has not been sent. Subscriptions are
// thus paced by their round trips, and those that arrive during one share the next batch.
func (p *push) hurryOwned() {
	if _, w, ok := p.waits.Min(); ok && w.entry.Owned && w.batch == 0 {
		p.nextBatchAt = atOnce
	}
}

func (p *push) removeWait(w *wait) {
	p.waits.Delete(w.id)
	p.cancelPulls(w)
}

// Idle reports whether all local writes were pushed to every member that has not timed out. Writes
// buffered while joining count as unsent.
func (m *Machine) Idle() bool {
	return len(m.view.Members) < 2 || len(m.join.earlyWrites) == 0 && len(m.push.keys) == 0 && m.push.tree.Len() == 0
}

// tickPush sends the batches and retries that are due.
func (m *Machine) tickPush() {
	p := &m.push
	if p.waits.Len() > 0 && !m.now.Before(p.due) {
		m.resendWaits()
	}
	if len(p.keys) > 0 && !m.now.Before(p.nextBatchAt) && p.tree.Len() < maxInflight && m.join.ready {
		m.sendBatch()
	}
	m.dispatch(p.tree.Next(m.now))
}

// resendWaits resends the reads and writes whose replies are overdue.
func (m *Machine) resendWaits() {
	p := &m.push
	p.due = time.Time{}
	for _, w := range p.waits.Scan {
		if !m.now.Before(w.resendAt) {
			w.resendAt = m.now.Add(m.rtt.Timeout(m.now, resendAfter))
			m.repeatFlushes(w)
			switch {
			case w.lastPull != 0:
				m.broadcastPull(w)
			case m.allAcked(w): // a member is still copying the tables, and resending would slow it down
			case p.tree.Serving(batchID{m.cfg.Self, w.batch}) && w.skippedResends < maxSkippedResends: // the tree retransmits it
				w.skippedResends++
			case m.join.ready:
				w.batch, w.skippedResends = 0, 0
				p.add(w.entry)
			}
		}
		p.due = earliest(p.due, w.resendAt)
	}
}

func (m *Machine) allAcked(w *wait) bool {
	return !slices.ContainsFunc(m.view.Members, func(n member.Node) bool { return n != m.cfg.Self && !w.acks[n.UID] })
}

// sendBatch sends the queued changes down the broadcast tree.
func (m *Machine) sendBatch() {
	p := &m.push
	others := m.others()
	if len(others) == 0 {
		p.keys, p.queued = nil, map[uint64]bool{}
		return
	}
	p.nextBatchAt = m.now.Add(batchEvery)
	if m.congested() {
		return
	}
	p.number++
	var list []*Entry
	sent := map[uint64]bool{}
	size, n := 0, 0
	for _, k := range p.keys {
		if size >= batchBytes {
			break
		}
		n++
		delete(p.queued, k.keyHash)
		if e := m.tree.get(k.keyHash, k.Table, k.Key); e != nil {
			list = append(list, e)
			size += e.Size()
		}
		sent[k.keyHash] = true
	}
	for _, w := range p.waits.Scan { // skip reads: a node that acknowledges the entry may have a newer one
		if w.lastPull == 0 && w.batch == 0 && sent[w.entry.keyHash] {
			w.batch = p.number
			w.batches = append(w.batches[max(0, len(w.batches)+1-maxWaitBatches):], p.number)
		}
	}
	p.keys = p.keys[n:]
	if len(p.keys) == 0 {
		p.keys = nil
	}
	p.tree.Begin(m.now, batchID{m.cfg.Self, p.number}, list, others, m.cfg.Rand)
}

// dispatch sends the broadcast tree's pushes and reports.
func (m *Machine) dispatch(parcels []gossip.Parcel[batchID, []*Entry]) {
	for _, c := range parcels {
		if c.Report != 0 {
			m.send(c.To, &spreadpb.Packet_Report{Report: &spreadpb.Report{
				Batch: batchToProto(c.Key), Ticket: c.Ticket, Report: uint32(c.Report), Missing: nodesToProto(c.Missing),
				View: max(m.view.Number, m.push.newestView),
			}})
		} else if m.backlogTo(c.To).add(m.now, sentPush{c.Ticket, sizeOf(c.Load)}) {
			m.send(c.To, &spreadpb.Packet_Push{Push: &spreadpb.Push{
				Batch: batchToProto(c.Key), Ticket: c.Ticket, Share: nodesToProto(c.Share), Rows: rowsOf(c.Load),
			}})
		}
	}
}

// handlePush merges a pushed batch and forwards it.
func (m *Machine) handlePush(from member.Node, n *spreadpb.Push) {
	entries := entriesOf(n.Rows)
	if b, size := m.push.backlogs[from], sizeOf(entries); b != nil && size >= batchBytes { // more full batches may delay this peer's reports
		b.allow(m.now, size)
	}
	if !m.acceptPushed(entries) { // forward them without a report, which would claim that this node has them
		m.push.number++
		m.push.tree.Begin(m.now, batchID{m.cfg.Self, m.push.number}, entries, nodesFromProto(n.Share), m.cfg.Rand)
		return
	}
	m.push.tree.Take(m.now, from, batchFromProto(n.Batch), n.Ticket, entries, nodesFromProto(n.Share))
}

// acceptPushed merges or buffers entries, and reports whether it has kept them all. A relay may pass on the row
// of a new member before this node has the view with that member.
func (m *Machine) acceptPushed(entries []*Entry) bool {
	if !m.join.ready {
		return m.join.bufferReceived(entries)
	}
	for _, e := range entries {
		m.merge(e)
	}
	return !slices.ContainsFunc(entries, func(e *Entry) bool {
		_, removed := m.removedAt[e.Stamp.Node]
		return e.Owned && !removed && !m.view.hasUID(e.Stamp.Node)
	})
}

func (m *Machine) handleReport(from member.Node, r *spreadpb.Report) {
	m.push.newestView = max(m.push.newestView, r.View)
	if b := m.push.backlogs[from]; b != nil {
		b.answered(m.now, r.Ticket)
	}
	batch := batchFromProto(r.Batch)
	reached := m.push.tree.Hear(m.now, from, batch, r.Ticket, nodesFromProto(r.Missing), gossip.Report(r.Report))
	if batch.Origin != m.cfg.Self {
		return
	}
	if len(reached) == 0 { // the tree may have given up on the sender, which has the batch all the same
		reached = append(reached, from)
	}
	for _, w := range m.push.waits.Scan {
		if !slices.Contains(w.batches, batch.Number) {
			continue
		}
		for _, n := range reached {
			if !w.acks[n.UID] {
				w.acks[n.UID] = true
				m.requestFlush(w, n.UID)
			}
		}
	}
	m.completeWaits()
}

// AwaitWrite emits [LevelReached] with this id once enough members have the key's current value, or a
// newer one, on disk if they have a store. Ids must increase from call to call.
func (m *Machine) AwaitWrite(now time.Time, id uint64, table, key string, level Level) {
	m.now = now
	keyHash := keyHashOf(table, key)
	e := m.lookup(keyHash, table, key)
	if e == nil { // nothing was ever written, so nothing has to arrive
		m.emit(LevelReached{id})
		return
	}
	if m.join.ready {
		m.push.add(e) // its batch may already have been sent, without this wait
	}
	w := &wait{id: id, entry: e, level: level, resendAt: now.Add(resendAfter), acks: map[uint64]bool{}}
	m.push.addWait(w)
	m.maybeComplete(w)
	m.push.hurryOwned()
}

// Fetch reads a key from enough members, this one included, and merges their values. It then emits
// [LevelReached] with this id.
func (m *Machine) Fetch(now time.Time, id uint64, table, key string, level Level) {
	m.now = now
	e := &Entry{Table: table, Key: key, keyHash: keyHashOf(table, key)}
	w := &wait{id: id, entry: e, level: level, resendAt: now.Add(resendAfter), acks: map[uint64]bool{}}
	m.push.addWait(w)
	m.broadcastPull(w)
	m.maybeComplete(w)
}

// broadcastPull requests a read's key from every other member that has not replied yet.
func (m *Machine) broadcastPull(w *wait) {
	if w.lastPull != w.initialPull {
		delete(m.push.byPull, w.lastPull)
	}
	w.lastPull = m.rtt.NextID(m.now)
	w.initialPull, m.push.byPull[w.lastPull] = cmp.Or(w.initialPull, w.lastPull), w
	q := &spreadpb.Pull{Number: w.lastPull, Parts: []*spreadpb.Part{m.summarize(Prefix{w.entry.keyHash, maxDepth})}}
	for _, n := range m.view.Members {
		if n != m.cfg.Self && !w.acks[n.UID] {
			m.send(n, &spreadpb.Packet_Pull{Pull: q})
		}
	}
}

// cancelPulls makes a read ignore the answers to its Pulls so far.
func (p *push) cancelPulls(w *wait) {
	delete(p.byPull, w.initialPull)
	delete(p.byPull, w.lastPull)
	w.initialPull = 0
}

// handleFetchReply takes in an answer to a [Machine.Fetch].
func (m *Machine) handleFetchReply(from member.Node, a *spreadpb.PullReply) {
	w := m.push.byPull[a.Number]
	if w == nil || !a.Ready || !m.join.ready {
		return
	}
	for _, f := range a.Parts {
		for _, e := range entriesOf(f.Rows) {
			m.mergePulled(e)
		}
	}
	w.acks[from.UID] = true
	m.maybeComplete(w)
}

// CancelWait ends an [Machine.AwaitWrite] or a [Machine.Fetch].
func (m *Machine) CancelWait(id uint64) {
	if w, ok := m.push.waits.Get(id); ok {
		m.push.removeWait(w)
	}
}

// completeWaits completes all waits that have reached their level.
func (m *Machine) completeWaits() {
	for _, w := range m.push.waits.Values() {
		m.maybeComplete(w)
	}
	m.push.hurryOwned()
}

// maybeComplete emits [LevelReached] and removes a wait if it has reached its level.
func (m *Machine) maybeComplete(w *wait) {
	if self := m.cfg.Self.UID; m.join.ready && w.flushes[self] == 0 {
		m.requestFlush(w, self)
	}
	if m.join.ready && len(m.view.Members) > 0 && m.levelReached(w) {
		m.emit(LevelReached{w.id})
		m.push.removeWait(w)
	}
}

// levelReached reports whether enough members have acknowledged a write or answered a read. Most
// needs a majority of each view that still counts.
func (m *Machine) levelReached(w *wait) bool {
	has := func(uid uint64) bool {
		return (uid == m.cfg.Self.UID || w.acks[uid] && m.active[uid]) && !m.needsFlush(w, uid)
	}
	now := m.view.voters()
	if w.level == All { // a newer view may have a member that has copied the tables before the write arrived
		return m.view.Number >= m.push.newestView && !slices.ContainsFunc(now.Uids, func(uid uint64) bool { return !has(uid) })
	}
	for _, view := range append(m.voters, now) {
		n := 0
		for _, uid := range view.Uids {
			n += boolInt(has(uid))
		}
		if 2*n <= len(view.Uids) {
			return false
		}
	}
	return true
}
