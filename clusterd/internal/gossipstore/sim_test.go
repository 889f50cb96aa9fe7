package gossipstore

import (
	"cmp"
	"container/heap"
	"fmt"
	"maps"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/swarm"
	"github.com/pando-go/pando/seedjoin/member"
)

// world plays some processes, the network between them and the views of their cluster,
// all from one seed. The membership is as the engine promises it: one chain of views,
// each with most members of the one before, whoever else is cut off.
type world struct {
	rng           *rand.Rand
	now           time.Duration
	queue         queue
	order         int
	procs         []*proc
	loss          float64
	drops         func(from *proc, m *spreadpb.Packet) bool // nil = nothing beside loss
	late          bool                                      // some packets arrive hours late
	slow          bool                                      // cuts last long
	levels        bool                                      // some write and read at Most
	blind         bool                                      // keys are deleted also where they are not held
	disks         bool                                      // processes keep their tables, and are away for a while when they crash
	view          View
	changed       time.Duration // when somebody last followed a view
	unheard       map[member.Node]time.Duration
	uid           uint64
	off           rules
	keep          time.Duration
	retention     time.Duration // 0 = keep
	retainedBytes int
	killed        map[string]Stamp // by key: the newest tombstone that a member dropped
	most          []*confirmed     // what most members have had, and somebody still has
	err           error
}

type proc struct {
	w     *world
	i     int
	node  member.Node
	m     *Machine
	skew  time.Duration
	side  int // who is on another side cannot be reached
	off   bool
	disk  disk
	due   time.Duration
	dead  map[string]Stamp  // by key: the newest tombstone that it had
	count map[string]int    // by key of the counters
	waits map[uint64]func() // what follows once a write has reached most, or a question
	lost  int
	wrote map[string]string // by key of the counters: what it has written last, unless it was told of the loss
	told  map[Name]*Entry   // what a watcher of all tables knows
	stays Name              // it must never hear that this one goes
}

type event struct {
	at    time.Duration
	order int
	do    func()
}

type queue []event

func (q queue) Len() int { return len(q) }
func (q queue) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].order < q[j].order
}
func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(e any)   { *q = append(*q, e.(event)) }
func (q *queue) Pop() any {
	last := len(*q) - 1
	e := (*q)[last]
	*q = (*q)[:last]
	return e
}

var began = time.Unix(1_800_000_000, 0)

func newWorld(seed uint64, n int, off rules) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 1)), unheard: map[member.Node]time.Duration{}, killed: map[string]Stamp{}, off: off, keep: 20 * time.Second}
	for i := range n {
		w.procs = append(w.procs, &proc{w: w, i: i})
		w.start(w.procs[i])
	}
	w.membership()
	return w
}

func (w *world) after(d time.Duration, do func()) {
	w.order++
	heap.Push(&w.queue, event{w.now + d, w.order, do})
}

func (w *world) between(from, to time.Duration) time.Duration {
	return from + time.Duration(w.rng.Int64N(int64(to-from)))
}

func (w *world) fail(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf("%v: "+format, append([]any{w.now}, args...)...)
	}
}

func (w *world) run(until time.Duration) {
	for w.err == nil && len(w.queue) > 0 && w.queue[0].at <= until {
		e := heap.Pop(&w.queue).(event)
		w.now = e.at
		e.do()
	}
	w.now = max(w.now, until)
}

// start begins a process: its clock may be wrong by a year.
func (w *world) start(p *proc) {
	p.skew = w.between(-365*24*time.Hour, 365*24*time.Hour)
	w.startByItsClock(p)
}

func (w *world) startByItsClock(p *proc) {
	w.uid++
	p.node = member.Node{Address: "n" + strconv.Itoa(p.i), UID: w.uid}
	p.dead, p.count, p.lost, p.waits = map[string]Stamp{}, map[string]int{}, 0, map[uint64]func(){}
	p.wrote = map[string]string{}
	p.m = New(Config{Self: p.node, Rand: rand.New(rand.NewPCG(w.rng.Uint64(), 2)), GCGrace: w.keep, Retention: cmp.Or(w.retention, w.keep), RetainedBytes: w.retainedBytes, Merge: union, off: w.off})
	if w.disks {
		p.restore()
	}
	p.watch()
	w.dropGone()
}

// watch begins a watcher with what the process holds.
func (p *proc) watch() {
	p.told = map[Name]*Entry{}
	p.m.tree.all(func(e *Entry) {
		if e, ok := p.m.Get(e.Table, e.Key); ok {
			p.told[Name{e.Table, e.Key}] = e
		}
	})
}

// checkTold compares what the watcher knows with what a reader finds.
func (p *proc) checkTold() {
	live := 0
	for table := range p.m.Sizes() { // order: a count
		p.m.All(table, func(e *Entry) {
			if got, _ := p.m.Get(e.Table, e.Key); got != e || p.told[Name{e.Table, e.Key}] != e {
				p.w.fail("the watcher of %v was not told of %s/%s", p.node, e.Table, e.Key)
			}
			live++
		})
	}
	if len(p.told) != live {
		p.w.fail("the watcher of %v knows %d keys, a reader finds %d", p.node, len(p.told), live)
	}
}

// ready reports whether a process that runs has tables.
func (p *proc) ready() bool { return !p.off && p.m.join.ready }

// union joins sets of letters.
func union(_, a, b string) (string, bool) {
	all := strings.Split(a+b, "")
	slices.Sort(all)
	return strings.Join(slices.Compact(all), ""), true
}

func (p *proc) time() time.Time { return began.Add(p.skew + p.w.now) }

// step has a process do something, and does what it wants then.
func (p *proc) step(do func(now time.Time)) {
	w, m := p.w, p.m
	var before []*Entry
	if m.join.ready {
		before = append(m.tree.tombstones.All(), m.tree.ownedTombstones.All()...)
	}
	ready, kept := m.join.ready, !m.join.ready && m.join.former.Kept && !m.join.rejected
	do(p.time())
	if !ready && m.join.ready && !slices.ContainsFunc(w.procs, func(o *proc) bool { return o != p && o.ready() && slices.Contains(w.view.Members, o.node) }) {
		clear(w.killed) // who knew of it is gone, or was removed: the tables begin anew, by another clock
		for _, o := range w.procs {
			clear(o.wrote)
		}
	}
	for _, e := range before {
		if held := m.tree.get(e.keyHash, e.Table, e.Key); held == nil && (e.Stamp.Time <= m.purgedUpTo || e.Owned && e.Stamp.Time <= m.ownedPurgedUpTo) && slices.Contains(w.view.Members, p.node) {
			w.killed[e.Table+e.Key] = newest(w.killed[e.Table+e.Key], e.Stamp)
		}
	}
	if kept && (!m.join.former.Kept || m.join.rejected) { // it begins anew
		clear(p.dead)
		clear(p.count)
		w.dropGone()
	}
	rd := m.Ready()
	for _, e := range rd.Events {
		p.hear(e)
	}
	if !ready || !m.join.ready { // else it takes too long
		p.checkTold()
	}
	for _, packet := range rd.Packets {
		w.send(p, packet)
	}
	if rd.Wake.IsZero() {
		return
	}
	at := max(rd.Wake.Sub(p.time()), 0)
	p.due = w.now + at
	due, node := p.due, p.node
	w.after(at, func() {
		if p.node == node && p.due == due && !p.off {
			p.step(m.Tick)
		}
	})
}

func newest(a, b Stamp) Stamp {
	if a.Compare(b) < 0 {
		return b
	}
	return a
}

// hear checks what a program would be told.
func (p *proc) hear(e Event) {
	switch e := e.(type) {
	case WriteLost:
		p.lost++
		delete(p.wrote, e.Entry.Key)
	case LevelReached:
		p.waits[e.ID]()
		delete(p.waits, e.ID)
	case Changed:
		some := cmp.Or(e.New, e.Old)
		name := Name{some.Table, some.Key}
		if p.told[name] != e.Old {
			p.w.fail("the watcher of %v knows %v, and hears that %v is replaced", p.node, p.told[name], e.Old)
		}
		if p.told[name] = e.New; e.New == nil {
			if delete(p.told, name); name == p.stays {
				p.w.fail("the watcher of %v hears that %v goes", p.node, name)
			}
			return
		}
		key := e.New.Table + e.New.Key
		if t := p.dead[key]; e.New.createdAt().Compare(t) <= 0 && p.m.join.ready {
			p.w.fail("%v has %q again, written at %v and deleted at %v", p.node, key, e.New.createdAt(), t)
		}
		if e.New.Table == "count" {
			n, _ := strconv.Atoi(e.New.Value)
			if n < p.count[key] {
				p.w.fail("%v counted %d, then %d, of %s", p.node, p.count[key], n, key)
			}
			p.count[key] = n
		}
	}
}

// send brings a packet to its receiver, if it is still the one and can be reached.
func (w *world) send(from *proc, packet Packet) {
	if w.rng.Float64() < w.loss || w.drops != nil && w.drops(from, packet.Message) {
		return
	}
	took := w.between(time.Millisecond, 30*time.Millisecond)
	if w.late && w.rng.IntN(50) == 0 {
		took = w.between(0, 3*w.keep)
	}
	w.after(took, func() {
		for _, to := range w.procs {
			if to.node != packet.Peer || to.side != from.side || to.off {
				continue
			}
			to.step(func(now time.Time) { _ = to.m.Receive(now, packet.Message) })
		}
	})
}

// membership decides views: who was not reached by most members for 4 s is removed, and
// who is reached and no member is let in.
func (w *world) membership() {
	w.after(w.between(200*time.Millisecond, 600*time.Millisecond), w.membership)
	bySide := map[int]int{}
	for _, p := range w.procs {
		if !p.off && (len(w.view.Members) == 0 || slices.Contains(w.view.Members, p.node)) {
			bySide[p.side]++
		}
	}
	running := 0 // who was replaced by another process at its address is known to be gone
	for _, p := range w.procs {
		if slices.Contains(w.view.Members, p.node) {
			running++
		}
	}
	side, most := -1, running/2
	if running == 0 { // nobody is left: the next ones begin anew
		i := slices.IndexFunc(w.procs, func(p *proc) bool { return !p.off })
		if i < 0 {
			return
		}
		w.view.Members, side = nil, w.procs[i].side
		clear(w.killed)
	}
	for _, p := range w.procs {
		if bySide[p.side] > most {
			side, most = p.side, bySide[p.side]
		}
	}
	if side < 0 {
		return
	}
	next := View{Number: w.view.Number + 1}
	for _, n := range w.view.Members {
		reached := slices.ContainsFunc(w.procs, func(p *proc) bool { return p.node == n && p.side == side && !p.off })
		if reached {
			delete(w.unheard, n)
		} else if w.unheard[n] == 0 {
			w.unheard[n] = w.now
		}
		if reached || w.now-w.unheard[n] < 4*time.Second {
			next.Members = append(next.Members, n)
		}
	}
	for _, p := range w.procs {
		if p.side == side && !p.off && !slices.Contains(next.Members, p.node) {
			if p.m.view.Number > 0 { // it learns that it was removed
				w.uid++
				p.node.UID = w.uid
				p.step(func(now time.Time) { p.m.Rejoin(now, p.node) })
			}
			next.Members = append(next.Members, p.node)
		}
	}
	slices.SortFunc(next.Members, func(a, b member.Node) int { return strings.Compare(a.Address, b.Address) })
	if slices.Equal(next.Members, w.view.Members) {
		next = w.view
	}
	next.Stored = map[uint64]bool{}
	for _, p := range w.procs {
		next.Stored[p.node.UID] = w.disks
	}
	w.view = next
	w.dropGone()
	for _, p := range w.procs {
		if p.side == side && !p.off && p.m.view.Number < next.Number {
			node := p.node
			w.after(w.between(0, 300*time.Millisecond), func() {
				if p.node == node && p.side == side && !p.off && p.m.view.Number < next.Number {
					w.changed = w.now
					p.step(func(now time.Time) { p.m.SetView(now, next) })
				}
			})
		}
	}
}

// check looks for what was deleted and dropped, and is there again.
func (w *world) check() {
	w.after(500*time.Millisecond, w.check)
	for _, p := range w.procs {
		if !p.ready() || !slices.Contains(p.m.view.Members, p.node) || p.m.view.Number != w.view.Number {
			continue
		}
		p.m.tree.all(func(e *Entry) {
			key := e.Table + e.Key
			switch {
			case e.Deleted:
				p.dead[key] = newest(p.dead[key], e.Stamp)
			case e.createdAt().Compare(w.killed[key]) <= 0:
				w.fail("%v has %q of %v, deleted at %v", p.node, key, e.createdAt(), w.killed[key])
			}
		})
	}
}

// live plays users and faults until a time.
func (w *world) live(until time.Duration) {
	w.after(0, w.check)
	var act func()
	act = func() {
		if w.now < until {
			w.act()
			w.after(w.between(0, 400*time.Millisecond), act)
		}
	}
	act()
	w.run(until)
}

func (w *world) act() {
	p := w.procs[w.rng.IntN(len(w.procs))]
	if w.disks && w.fault(p) {
		return
	}
	key := strconv.Itoa(w.rng.IntN(6))
	if w.levels && w.rng.IntN(4) == 0 {
		p.atMost("level" + key)
	}
	switch x := w.rng.IntN(100); {
	case x < 2 && w.drops != nil: // what only it has would go with it
	case x < 2: // it crashes, and another process takes its place
		w.start(p)
	case x < 10 && w.slow && w.rng.IntN(8) > 0:
	case x < 5:
		for _, p := range w.procs {
			p.side = w.rng.IntN(2)
		}
	case x < 10:
		for _, p := range w.procs {
			p.side = 0
		}
	case x < 40:
		p.write(Write{Table: "map", Key: key, Value: strconv.Itoa(w.order)})
	case x < 55:
		p.write(Write{Table: "map", Key: key, Deleted: true})
	case x < 65:
		p.write(Write{Table: "count", Key: p.counter(), Value: strconv.Itoa(p.count["count"+p.counter()] + 1)})
	case x < 75:
		p.write(Write{Table: "own", Key: p.counter(), Value: key, Owned: true, Deleted: x < 68})
	case x < 95:
		old, _ := p.m.Get("set", key)
		value := string(rune('a' + w.rng.IntN(26)))
		if old != nil && !old.Deleted {
			value, _ = union("", old.Payload(), value)
		}
		p.write(Write{Table: "set", Key: key, Value: value, Merged: true})
	default:
		p.write(Write{Table: "set", Key: key, Merged: true, Deleted: true})
	}
}

func (p *proc) counter() string { return strconv.FormatUint(p.node.UID, 10) }

func (p *proc) write(c Write) {
	p.step(func(now time.Time) {
		if _, held := p.m.Get(c.Table, c.Key); c.Deleted && !held && p.m.join.ready && !p.w.blind {
			return
		}
		if err := p.m.Write(now, c); err != nil {
			p.w.fail("write: %v", err)
		}
		if c.Table == "count" {
			p.wrote[c.Key] = c.Value
		}
	})
	if p.w.err == nil && !c.Deleted {
		if e, ok := p.m.Get(c.Table, c.Key); !ok || !c.Merged && e.Value != c.Value {
			p.w.fail("%v does not have what it wrote to %s", p.node, c.Key)
		}
	}
}

// settle ends all faults, and lets the nodes converge.
func (w *world) settle() {
	w.loss, w.late, w.drops = 0, false, nil
	for _, p := range w.procs {
		p.side = 0
		w.restart(p)
	}
	w.run(w.now + 6*time.Second) // the view that everybody is in
	w.converge()
}

// converge checks that all are equal after as many comparisons as the number of members asks for,
// counted from the last view.
func (w *world) converge() {
	rounds := time.Duration(bits.Len(uint(len(w.procs)-1))+3) * time.Second
	for w.err == nil && w.now < w.changed+rounds {
		w.run(w.changed + rounds)
	}
	w.equal()
}

func (w *world) equal() {
	for _, p := range w.procs {
		if !p.m.join.ready {
			w.fail("%v has no tables yet", p.node)
		}
		p.checkTold()
		if p.m.dump() != w.procs[0].m.dump() {
			w.fail("%v and %v differ: one has\n%s, the other\n%s", p.node, w.procs[0].node, beyond(p.m, w.procs[0].m), beyond(w.procs[0].m, p.m))
		}
	}
}

// dump lists what is alive: tombstones go at slightly different times.
func (m *Machine) dump() string { return strings.Join(m.lines(), "; ") }

// beyond lists what a has and b has not.
func beyond(a, b *Machine) string {
	others := b.lines()
	return strings.Join(slices.DeleteFunc(a.lines(), func(l string) bool { return slices.Contains(others, l) }), "; ")
}

func (m *Machine) lines() (lines []string) {
	m.tree.all(func(e *Entry) {
		if e.Deleted {
			return
		}
		lines = append(lines, fmt.Sprintf("%s/%s=%q@%d.%d", e.Table, e.Key, e.Payload(), e.Stamp.Time, e.Stamp.Node))
	})
	slices.Sort(lines)
	return lines
}

// randomScenario plays one random run from beginning to end.
func randomScenario(seed uint64, off rules) error {
	trait := swarm.Traits(seed)
	if trait()%16 == 13 {
		return replacing(seed, off)
	}
	return playRandomly(newWorld(seed, 2+int(trait()%6), off), trait)
}

func playRandomly(w *world, trait func() uint64) error {
	w.loss, w.late, w.slow, w.levels = 0.2, trait()%2 == 0, trait()%3 == 0, trait()%8 == 6
	w.blind = trait()%10 == 0 || trait()%10 == 7
	if trait()%7 == 3 {
		w.keepDisks()
	}
	if trait()%11 == 0 {
		w.asksOnly(w.procs[0])
	}
	w.live(90 * time.Second)
	w.settle()
	w.run(w.now + max(w.keep, w.retention) + 10*time.Second)
	w.converge()
	w.answered()
	for _, p := range w.procs {
		for _, key := range slices.Sorted(maps.Keys(p.wrote)) {
			if e, ok := p.m.Get("count", key); !ok || e.Value != p.wrote[key] {
				w.fail("%v wrote %s to %s, which is lost, and was not told", p.node, p.wrote[key], key)
			}
		}
		if n := p.m.tree.tombstones.Len() + p.m.tree.ownedTombstones.Len(); n > 0 {
			w.fail("%v still has %d tombstones: %s", p.node, n, p.m.dump())
		}
		p.m.tree.all(func(e *Entry) {
			if e.Owned && !w.view.hasUID(e.Stamp.Node) {
				w.fail("%v has a row of %d, which is no member", p.node, e.Stamp.Node)
			}
		})
	}
	return w.err
}
