package spread

import (
	"cmp"
	"slices"
	"time"

	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/spread/spreadpb"
)

// push brings this node's changes to all others, down a tree: each change leaves at
// once, or a moment later with its neighbours in time.
type push struct {
	tree   *gossip.Tree[Load, []*Entry]
	keys   []*Entry // whose newest entries are to be sent
	queued map[uint64]bool
	next   time.Time // when the next load may leave
	number uint64
	waiting
}

// waiting has the reads and writes that wait for a level.
type waiting struct {
	waits btree.Map[uint64, *wait] // by id, so the oldest is first
	byAsk map[uint64]*wait
	due   time.Time // none of the waits is due before; zero = there is none
}

// wait is a write whose maker wants to know who has it.
type wait struct {
	id     uint64
	entry  *Entry
	level  Level
	load   uint64          // the first that has it; 0 = none yet
	asks   uint64          // the number of the question, for a read
	first  uint64          // that of its first one, which counts too: under load every answer comes after a repetition
	due    time.Time       // when to send it again
	spared int             // how often that was left to the tree
	has    map[uint64]bool // by UID
}

// Level says how many members have to have a write.
type Level int

// The levels.
const (
	Most Level = iota + 1 // more than half of the members
	All                   // every member
)

const (
	batchEvery  = 10 * time.Millisecond // between two loads
	batchBytes  = 256 << 10             // about
	maxLoads    = 128                   // on their way; beyond it changes wait and leave together
	hop         = 200 * time.Millisecond
	maxShare    = 64 << 10
	resendAfter = time.Second
	maxSpared   = 7 // the tree may be waiting a minute, after answers that were late
)

// atOnce is a time that is always past, where the zero one means never.
var atOnce = time.Unix(0, 0)

func newPush(self member.Node) push {
	return push{
		queued: map[uint64]bool{}, next: atOnce,
		waiting: waiting{byAsk: map[uint64]*wait{}},
		tree:    gossip.NewTree[Load, []*Entry](gossip.TreeConfig{Self: self, Hop: hop, MaxShare: maxShare}),
	}
}

// add queues the newest value of a key.
func (p *push) add(e *Entry) {
	if !p.queued[e.place] {
		p.queued[e.place] = true
		p.keys = append(p.keys, e)
	}
}

// wake is when there is something to do. Loads leave only from a node that has the tables.
func (p *push) wake(ready bool) (at time.Time) {
	at = p.tree.Due()
	if len(p.keys) > 0 && p.tree.Len() < maxLoads && ready {
		at = earliest(at, p.next)
	}
	if p.waits.Len() > 0 {
		at = earliest(at, p.due)
	}
	return at
}

// wait adds a wait.
func (p *push) wait(w *wait) {
	if p.waits.Len() == 0 {
		p.due = w.due
	}
	p.due = earliest(p.due, w.due)
	p.waits.Set(w.id, w)
}

// end takes a wait out.
func (p *push) end(w *wait) {
	p.waits.Delete(w.id)
	p.unask(w)
}

// Idle reports whether all others have what this node wrote, or were given up. What it wrote
// before it had the tables is still to be sent.
func (m *Machine) Idle() bool {
	return len(m.view.Members) < 2 || len(m.join.early) == 0 && len(m.push.keys) == 0 && m.push.tree.Len() == 0
}

// spread sends what waits.
func (m *Machine) spread() {
	p := &m.push
	if p.waits.Len() > 0 && !m.now.Before(p.due) {
		m.resendWaits()
	}
	if len(p.keys) > 0 && !m.now.Before(p.next) && p.tree.Len() < maxLoads && m.join.ready {
		m.sendBatch()
	}
	m.dispatch(p.tree.Next(m.now))
}

// resendWaits sends again what nobody has answered for some time.
func (m *Machine) resendWaits() {
	p := &m.push
	p.due = time.Time{}
	for _, w := range p.waits.Scan {
		if !m.now.Before(w.due) {
			w.due = m.now.Add(m.rtt.Timeout(m.now, resendAfter))
			switch {
			case w.asks != 0:
				m.askAll(w)
			case p.tree.Serving(Load{m.cfg.Self, w.load}) && w.spared < maxSpared: // the tree repeats it
				w.spared++
			case m.join.ready:
				w.load, w.spared = 0, 0
				p.add(w.entry)
			}
		}
		p.due = earliest(p.due, w.due)
	}
}

// sendBatch sends the next load down the tree.
func (m *Machine) sendBatch() {
	p := &m.push
	others := m.others()
	if len(others) == 0 {
		p.keys, p.queued = nil, map[uint64]bool{}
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
		delete(p.queued, k.place)
		if e := m.tree.get(k.place, k.Table, k.Key); e != nil {
			list = append(list, e)
			size += e.Size()
		}
		sent[k.place] = true
	}
	for _, w := range p.waits.Scan { // not reads: a node that takes the entry may have a newer one
		if w.asks == 0 && w.load == 0 && sent[w.entry.place] {
			w.load = p.number
		}
	}
	if p.keys = p.keys[n:]; len(p.keys) == 0 {
		p.keys = nil
	}
	p.next = m.now.Add(batchEvery)
	p.tree.Begin(m.now, Load{m.cfg.Self, p.number}, list, others, m.cfg.Rand)
}

// dispatch sends what the tree wants sent.
func (m *Machine) dispatch(parcels []gossip.Parcel[Load, []*Entry]) {
	for _, c := range parcels {
		if c.Report != 0 {
			m.send(c.To, &spreadpb.Packet_Report{Report: &spreadpb.Report{
				Load: loadOut(c.Key), Ticket: c.Ticket, Report: uint32(c.Report), Missing: nodesOut(c.Missing),
			}})
		} else {
			m.send(c.To, &spreadpb.Packet_News{News: &spreadpb.News{
				Load: loadOut(c.Key), Ticket: c.Ticket, Share: nodesOut(c.Share), Rows: rowsOf(c.Load),
			}})
		}
	}
}

// hearNews takes in a load and hands it on.
func (m *Machine) hearNews(from member.Node, n *spreadpb.News) {
	entries := entriesOf(n.Rows)
	if m.join.ready {
		for _, e := range entries {
			m.merge(e)
		}
	} else if !m.join.hear(entries) { // a report would say that it has them
		m.push.number++
		m.push.tree.Begin(m.now, Load{m.cfg.Self, m.push.number}, entries, nodesIn(n.Share), m.cfg.Rand)
		return
	}
	m.push.tree.Take(m.now, from, loadIn(n.Load), n.Ticket, entries, nodesIn(n.Share))
}

func (m *Machine) hearReport(from member.Node, r *spreadpb.Report) {
	load := loadIn(r.Load)
	reached := m.push.tree.Hear(m.now, from, load, r.Ticket, nodesIn(r.Missing), gossip.Report(r.Report))
	if load.Origin != m.cfg.Self {
		return
	}
	for _, w := range m.push.waits.Scan {
		if w.load != load.Number {
			continue
		}
		for _, n := range reached {
			w.has[n.UID] = true
		}
	}
	m.settle()
}

// Await has a [Reached] with this id follow once enough members have the newest value of
// a key, or a newer one. Ids rise from call to call.
func (m *Machine) Await(now time.Time, id uint64, table, key string, level Level) {
	m.now = now
	place := placeOf(table, key)
	e := m.held(place, table, key)
	if e == nil { // nothing was ever written, so nothing has to arrive
		m.emit(Reached{id})
		return
	}
	if m.join.ready {
		m.push.add(e) // it may have left already
	}
	w := &wait{id: id, entry: e, level: level, due: now.Add(resendAfter), has: map[uint64]bool{}}
	m.push.wait(w)
	m.settleOne(w)
}

// Fetch has a [Reached] with this id follow once this node has the newest value of a key
// that as many members know of, itself included.
func (m *Machine) Fetch(now time.Time, id uint64, table, key string, level Level) {
	m.now = now
	e := &Entry{Table: table, Key: key, place: placeOf(table, key)}
	w := &wait{id: id, entry: e, level: level, due: now.Add(resendAfter), has: map[uint64]bool{}}
	m.push.wait(w)
	m.askAll(w)
	m.settleOne(w)
}

// askAll asks all others for the part of the tree that has just one key.
func (m *Machine) askAll(w *wait) {
	if w.asks != w.first {
		delete(m.push.byAsk, w.asks)
	}
	w.asks = m.rtt.Ask(m.now)
	w.first, m.push.byAsk[w.asks] = cmp.Or(w.first, w.asks), w
	q := &spreadpb.Ask{Number: w.asks, Parts: []*spreadpb.Part{m.part(Prefix{w.entry.place, maxDepth})}}
	for _, n := range m.view.Members {
		if n != m.cfg.Self && !w.has[n.UID] {
			m.send(n, &spreadpb.Packet_Ask{Ask: q})
		}
	}
}

// unask has answers to the questions of a read so far not count.
func (p *push) unask(w *wait) {
	delete(p.byAsk, w.first)
	delete(p.byAsk, w.asks)
	w.first = 0
}

// fetched takes in an answer to a [Machine.Fetch].
func (m *Machine) fetched(from member.Node, a *spreadpb.Answer) {
	w := m.push.byAsk[a.Number]
	if w == nil || !a.Ready || !m.join.ready {
		return
	}
	for _, f := range a.Parts {
		for _, e := range entriesOf(f.Rows) {
			m.merge(e)
		}
	}
	w.has[from.UID] = true
	m.settleOne(w)
}

// Forget ends an [Machine.Await] or a [Machine.Fetch].
func (m *Machine) Forget(id uint64) {
	if w, ok := m.push.waits.Get(id); ok {
		m.push.end(w)
	}
}

// settle tells of the writes that enough members have.
func (m *Machine) settle() {
	for _, w := range m.push.waits.Values() {
		m.settleOne(w)
	}
}

// settleOne tells of a write if enough members have it.
func (m *Machine) settleOne(w *wait) {
	if m.join.ready && len(m.view.Members) > 0 && m.enough(w) {
		m.emit(Reached{w.id})
		m.push.end(w)
	}
}

// enough reports whether as many members have a write, or have answered a question, as
// its level asks for. Most is most of the members of each view that still counts.
func (m *Machine) enough(w *wait) bool {
	has := func(uid uint64) bool { return uid == m.cfg.Self.UID || w.has[uid] && m.active[uid] }
	now := m.view.voters()
	if w.level == All {
		return !slices.ContainsFunc(now.Uids, func(uid uint64) bool { return !has(uid) })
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
