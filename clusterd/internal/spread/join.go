package spread

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/spread/spreadpb"
)

// join is how a member comes to its tables: it copies those of another. Until then it
// keeps apart what it writes, and what it hears. When nobody has tables, as at the start
// of a cluster, one member begins with what it has.
type join struct {
	ready  bool
	former *spreadpb.Former      // what it brings along
	others map[member.Node]int64 // those of the view that have no tables either, with how new their memory is; noMemory = they have none
	early  map[Name]*Entry       // what was written here
	bytes  int                   // of that
	news   []*Entry              // what was heard, some of it perhaps newer than the copy
	old    *hashTree             // tables that were given up, see [Machine.visible]; nil = none
	lost   bool                  // those are a memory that was not welcome
	untold map[Name]*Entry       // early writes while they are made again: the program hears only of the result
	next   time.Time             // when to ask the next member
	asked  int                   // how often

	catchesUp bool // it has had the tables, and keeps what it has of them: see [Machine.catchUp]
}

// maxEarlyNews bounds what is heard before there are tables; the rest comes with the
// next comparison.
const maxEarlyNews = 1 << 14

const joinRetry = 100 * time.Millisecond

func newJoin(former *spreadpb.Former) join {
	return join{former: former, others: map[member.Node]int64{}, early: map[Name]*Entry{}, next: atOnce}
}

// write keeps the last write of a key.
func (j *join) write(e *Entry) {
	key := Name{e.Table, e.Key}
	if old := j.early[key]; old != nil {
		j.bytes -= old.Size()
	}
	j.early[key] = e
	j.bytes += e.Size()
}

// inOrder sorts what was written here.
func inOrder(writes map[Name]*Entry) []*Entry {
	return slices.SortedFunc(maps.Values(writes), func(a, b *Entry) int { return a.Stamp.Compare(b.Stamp) })
}

// hear keeps what others tell, and reports whether there was room.
func (j *join) hear(list []*Entry) bool {
	if len(j.news)+len(list) > maxEarlyNews {
		return false
	}
	j.news = append(j.news, list...)
	return true
}

// visible is what the program reads and is told of, beside its early writes. Tables that were given
// up stay so until the copy is complete: a mixture of both is a state that no member ever had.
func (m *Machine) visible() *hashTree { return cmp.Or(m.join.old, &m.tree) }

// tellCopy tells how the tables differ from what the program has known of them, its early writes aside.
func (m *Machine) tellCopy() {
	j := &m.join
	if j.old == nil {
		return
	}
	j.old.all(func(e *Entry) {
		if j.early[Name{e.Table, e.Key}] == nil {
			m.changed(e, m.tree.get(e.place, e.Table, e.Key))
		}
	})
	m.tree.all(func(e *Entry) {
		if m.held(e.place, e.Table, e.Key) == nil {
			m.changed(nil, e)
		}
	})
}

// noMemory is less than any time.
const noMemory = -1

// age is how new a memory is.
func age(f *spreadpb.Former) int64 {
	if f.Kept {
		return f.Low
	}
	return noMemory
}

// Filled reports whether this node has the tables: it has copied them, has brought its own
// up to date, or was the first.
func (m *Machine) Filled() bool { return m.join.ready && (m.pull == nil || !m.pull.joins) }

// bootstrap begins the tables if no member of the view has any and this one brings the
// newest memory; among equals it is the oldest.
func (m *Machine) bootstrap() {
	j := &m.join
	if m.cfg.off.copyFirst && !j.ready {
		m.begin()
	}
	if j.ready || m.view.index(m.cfg.Self) < 0 || len(j.others) < len(m.view.Members)-1 {
		return
	}
	mine := age(j.former)
	for other, theirs := range j.others { // order: all have to agree
		if theirs > mine || theirs == mine && other.UID < m.cfg.Self.UID {
			return
		}
	}
	if !j.former.Kept || m.restored != nil {
		m.begun = m.clock.read(m.now)
	}
	if m.restored != nil { // the others of that time may bring theirs along
		for _, uid := range m.restored.Members {
			m.gone[uid] = m.begun
		}
	}
	m.begin()
}

// begin has this node take part.
func (m *Machine) begin() {
	m.tellCopy()
	j := &m.join
	if j.lost && m.restored != nil {
		m.tellDiscarded()
	}
	before, writes := *j, inOrder(j.early)
	*j = join{ready: true, former: j.former, untold: j.early}
	m.joined, m.restored = m.clock.read(m.now), nil
	again := m.writeAgain(before.early)
	if before.lost {
		m.tellLost(before.old, again)
	}
	writes = append(writes, inOrder(again)...)
	for _, e := range before.news {
		m.merge(e)
	}
	for _, e := range writes {
		if e.after != 0 && before.early[Name{e.Table, e.Key}] == e { // it has followed a deletion here
			m.write(Write{Table: e.Table, Key: e.Key, Deleted: true, Merged: true})
		}
		m.write(Write{Table: e.Table, Key: e.Key, Value: cmp.Or(e.own, e).Payload(), Deleted: e.Deleted, Owned: e.Owned, Merged: e.Merged})
	}
	for _, e := range inOrder(j.untold) {
		m.changed(e, m.tree.get(e.place, e.Table, e.Key))
	}
	j.untold = nil
	for _, n := range m.others() {
		m.send(n, &spreadpb.Packet_Report{Report: &spreadpb.Report{}}) // of nothing, but that it takes part
	}
	m.raiseWatermark()
}

// tellDiscarded counts what a discarded store has and the copied tables lack, whoever wrote it.
func (m *Machine) tellDiscarded() {
	unseen, n := m.join.former.Low < m.begun, 0 // the store has never been part of these tables
	m.join.old.all(func(e *Entry) {
		lacks := !e.Deleted && (unseen || e.Stamp.Time > m.purged) // else it was deleted, and the tombstone dropped
		if now := m.tree.get(e.place, e.Table, e.Key); now != nil {
			lacks = now.Stamp.Compare(e.Stamp) < 0 || unseen && e.Merged && now.Value != e.Value
		}
		if lacks {
			n++
		}
	})
	if n > 0 {
		m.emit(Discarded{n})
	}
}

// tellLost hands over what this node wrote into a memory that was given up, and perhaps no other
// member had.
func (m *Machine) tellLost(memory *hashTree, again map[Name]*Entry) {
	low := m.join.former.Low
	memory.all(func(e *Entry) {
		if e.Deleted || e.Owned || e.Stamp.Time <= low || !slices.Contains(m.earlier, e.Stamp.Node) || again[Name{e.Table, e.Key}] != nil {
			return
		}
		if now := m.tree.get(e.place, e.Table, e.Key); now == nil || now.Stamp != e.Stamp {
			m.emit(Lost{e, int((m.joined - low) / int64(m.cfg.Keep))})
		}
	})
}

// writeAgain returns the writes that somebody still waits for and that went with a memory
// that was given up, but for those that were made without tables.
func (m *Machine) writeAgain(early map[Name]*Entry) map[Name]*Entry {
	again := map[Name]*Entry{}
	for _, w := range m.push.waits.Scan { // oldest first
		e := w.entry
		name, now := Name{e.Table, e.Key}, m.tree.get(e.place, e.Table, e.Key)
		if w.asks == 0 && early[name] == nil && (now == nil || now.Stamp.Compare(e.Stamp) < 0) {
			again[name] = e
		}
	}
	return again
}

// forget gives up a memory that is too old to be told from what was deleted since, or a
// copy that was not finished. It reports whether there was any.
func (m *Machine) forget() bool {
	old := m.tree
	had := old.root.n > 0
	if had && m.join.old == nil {
		m.join.old, m.join.lost = &old, m.join.former.Kept
	}
	m.tree, m.purged, m.inherited, m.marks.best = hashTree{unstored: m.tree.unstored}, 0, 0, 0
	if u := m.tree.unstored; u != nil {
		*u = Unstored{Forget: true, Rows: map[Name]*Entry{}}
	}
	for _, w := range m.push.waits.Scan { // what this node had from others is gone too
		if w.load, w.has = 0, map[uint64]bool{}; w.asks != 0 {
			m.push.unask(w) // answers on their way leave out what it had
		}
	}
	m.join.former = &spreadpb.Former{Uid: m.join.former.Uid, Low: m.join.former.Low}
	return had
}

// mayKeepState reports whether a former member may keep its memory: it has all tombstones
// that were dropped here, and here is all that it has dropped any of.
func (m *Machine) mayKeepState(f *spreadpb.Former) bool {
	since := m.clock.read(m.now) - int64(m.cfg.Keep/2)
	left, known := m.gone[f.Uid]
	if f.Stored && m.young() && f.Low >= m.purged { // whoever began the tables may not have known it
		return true
	}
	recent := known && left >= since && (f.Low >= since || m.young())
	complete := f.Low >= m.purged && m.marks.best >= f.Purged || m.cfg.off.keep // each has had what the other has dropped
	return recent && complete || m.cfg.off.welcome
}

// nextToAsk is whom to copy from. Those who knew this process as a member come first:
// only they can tell what its memory is worth.
func (m *Machine) nextToAsk() member.Node {
	list := m.others()
	slices.SortStableFunc(list, func(a, b member.Node) int {
		_, x := m.gone[a.UID]
		_, y := m.gone[b.UID]
		return boolInt(y) - boolInt(x)
	})
	m.join.asked++
	return list[(m.join.asked-1)%len(list)]
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
