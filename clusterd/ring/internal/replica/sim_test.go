package replica

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/testsupport/swarm"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// world plays some processes with disks, the network between them, the views of their
// cluster and its users, all from one seed. The membership is as the engine promises it:
// one chain of views, each with most members of the one before, whoever else is cut off.
type world struct {
	rng        *rand.Rand
	now        time.Duration
	queue      queue
	order      int
	procs      []*proc
	copies     int
	loss       float64
	late       bool // some packets arrive late, or a second time
	badDisk    bool // one changes entries; then no store is taken away or hands off, which could leave that one alone
	smallDisks bool // the room on the disks changes, and is often too little
	aimed      bool // crashes and cuts hit the steps of a move
	moves      int  // how many ranges move at a time; 0 = all
	page       int  // how many entries of a range are read in a step; 0 = as in the service
	encoded    bool // stores share nothing that they send: most scenarios do without, which is quicker
	drop       func(from *proc, p *ringpb.Packet) bool
	view       uint64
	members    []*proc
	shown      []Member // the members as the newest view has them
	unheard    map[*proc]time.Duration
	calls      map[uint64]*call
	history    history
	log        string // the newest value of logKey that somebody was told
	off        rules
	keep       time.Duration
	err        error

	diskLatency time.Duration // the limit of each random delay of a read or write
	cache       int           // Config.Cache
	batchBytes  int           // Config.batchBytes
}

type proc struct {
	w        *world
	name     string
	zone     string
	m        *Machine // nil while it does not run
	disk     disk
	skew     time.Duration
	side     int // who is on another side cannot be reached
	due      time.Duration
	run      int
	asked    uint64 // requests since the start
	view     uint64
	away     bool          // it left for good
	stalls   time.Duration // the disk takes so long with what comes next
	syncTime time.Duration // added to each write, before it takes effect
	readTime time.Duration // added to each read, after it has taken effect
	refuses  bool          // the disk has no room for the next batch with an entry
	inMemory bool          // it reads nothing from its disk but at the start
	leaving  bool          // it hands off what it has
	ending   bool          // its node stops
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

const simRanges = 8

var began = time.Unix(1_800_000_000, 0)

func newWorld(seed uint64, n, copies int, off rules) *world {
	w := &world{
		rng: rand.New(rand.NewPCG(seed, 1)), unheard: map[*proc]time.Duration{}, calls: map[uint64]*call{},
		copies: copies, off: off, keep: 10 * time.Second, history: history{},
	}
	for range n {
		w.add()
	}
	w.membership()
	return w
}

// add has a new process with an empty disk join.
func (w *world) add() *proc {
	p := &proc{w: w, name: "n" + strconv.Itoa(len(w.procs)), zone: strconv.Itoa(len(w.procs) % 3), inMemory: len(w.procs)%2 == 1}
	p.disk = newDisk()
	w.procs = append(w.procs, p)
	p.start()
	return p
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

// start begins a process on what its disk has. Its clock may be wrong, each time
// differently.
func (p *proc) start() {
	w := p.w
	p.run++
	p.skew = w.between(-time.Hour, time.Hour)
	cfg := Config{
		Self: p.name, Copies: w.copies, Expect: w.copies, Rand: rand.New(rand.NewPCG(w.rng.Uint64(), 2)),
		GCGrace: w.keep, ReplaceAfter: 8 * time.Second, off: w.off, ranges: simRanges, moves: w.moves, page: w.page, batchBytes: w.batchBytes,
	}
	if !p.inMemory {
		cfg.OnDisk, cfg.Cache, cfg.digestThreshold = true, w.cache, 1
	}
	p.m = New(cfg)
	p.view, p.asked, p.due = 0, 0, 0
	if err := p.disk.load(p.m); err != nil {
		w.fail("%s: load: %v", p.name, err)
	}
}

func (p *proc) time() time.Time { return began.Add(p.skew + p.w.now) }

// step has a process do something, and does what it wants then.
func (p *proc) step(do func(now time.Time)) {
	w, waiting := p.w, p.m.urgentWaiting()
	p.measure(p.time())
	do(p.time())
	rd := p.m.Ready()
	if rd.Damaged > 0 && w.diskLatency > 0 && !w.badDisk {
		w.fail("%s finds damage on a sound disk", p.name)
	}
	p.urgentFirst(waiting, rd.Packets)
	for _, packet := range rd.Packets {
		p.checkDurable(packet)
		w.send(p, packet)
	}
	for _, res := range rd.Results {
		w.answered(res)
	}
	p.scheduleTick(max(rd.Wake.Sub(p.time()), time.Millisecond))
	if len(rd.Records) > 0 {
		p.write(rd.Records)
	}
	if len(rd.Reads) > 0 {
		p.read(rd.Reads)
	}
}

// scheduleTick sets the timer of a process. As in the service, an earlier one stays.
func (p *proc) scheduleTick(after time.Duration) {
	due := p.w.now + after
	if p.due != 0 && p.due <= due {
		return
	}
	p.due = due
	p.later(after, func() {
		if p.due == due {
			p.due = 0
			p.step(p.m.Tick)
		}
	})
}

// disturbMove sometimes crashes a process, or cuts it off, right after it has stored a step of a move.
func (p *proc) disturbMove(records []Record) {
	w, run := p.w, p.run
	isStep := func(rec Record) bool {
		old := p.disk.states[rec.Range]
		return rec.State != nil && old != nil && (rec.State.Proposal != nil || rec.State.FilledPhase != old.FilledPhase ||
			!proto.Equal(rec.State.Copies, old.Copies))
	}
	if !slices.ContainsFunc(records, isStep) || w.rng.IntN(15) > 0 {
		return
	}
	w.after(w.between(0, 20*time.Millisecond), func() {
		switch {
		case !w.aimed || p.run != run:
		case w.rng.IntN(3) == 0:
			p.side = 1 - p.side
		default:
			p.crash()
			w.after(w.between(0, 10*time.Second)>>w.rng.IntN(8), p.restart)
		}
	})
}

// urgent reports whether a copy of a range hands off, or no majority of them stays.
func (m *Machine) urgent(r *keyRange) bool {
	staying := slices.DeleteFunc(slices.Clone(r.copies()), func(c string) bool { return m.members[c].Stopping })
	return m.anyLeaving(r.copies()) || len(staying) < majority(len(r.copies()))
}

// urgentWaiting returns the urgent ranges that a leader could begin to move.
func (m *Machine) urgentWaiting() (some []*keyRange) {
	for i, target := range m.lead.target {
		if r := m.ranges[i]; m.lead.proposals[i] == nil && m.urgent(r) && m.nextCopies(r, target) != nil {
			if able, ready := m.acceptors(r); ready && m.isQuorum(r, able) {
				some = append(some, r)
			}
		}
	}
	return some
}

// urgentFirst holds that a step begins to move no other range while an urgent one waits before and after it.
func (p *proc) urgentFirst(waiting []*keyRange, sent []*ringpb.Packet) {
	for _, packet := range sent {
		if packet.GetPrepare() != nil {
			waiting = slices.DeleteFunc(waiting, func(r *keyRange) bool { return r.id == int(packet.Range) })
		}
	}
	for _, packet := range sent {
		pr := p.m.lead.proposals[int(packet.Range)]
		if packet.GetPrepare() == nil || pr != nil && pr.startedAt.Before(p.m.now) || p.m.urgent(p.m.ranges[packet.Range]) {
			continue
		}
		for _, r := range p.m.urgentWaiting() {
			if slices.Contains(waiting, r) {
				p.w.fail("%s moves range %d before range %d of %v", p.name, packet.Range, r.id, r.copies())
			}
		}
	}
}

// send brings a packet to its receiver, if that runs and can be reached.
func (w *world) send(from *proc, packet *ringpb.Packet) {
	if w.rng.Float64() < w.loss || w.drop != nil && w.drop(from, packet) {
		return
	}
	took := w.between(time.Millisecond, 30*time.Millisecond)
	if w.late && w.rng.IntN(50) == 0 {
		took = w.between(0, w.keep/2)
	}
	w.after(took, func() { w.deliver(packet) })
	if w.late && w.rng.IntN(20) == 0 {
		w.after(w.between(0, w.keep), func() { w.deliver(packet) })
	}
}

// deliver gives packets to their receivers, if these run and can be reached.
func (w *world) deliver(packets ...*ringpb.Packet) {
	for _, packet := range packets {
		to := w.proc(packet.To)
		if to.m == nil || to.side != w.proc(packet.From).side {
			continue
		}
		if w.encoded {
			packet = proto.CloneOf(packet)
		}
		to.step(func(now time.Time) {
			if err := to.m.Receive(now, packet); err != nil {
				w.fail("%s refuses %v: %v", to.name, packet, err)
			}
		})
	}
}

// membership decides views: who was not reached by most members for 4 s is removed, and
// who is reached and no member is let in.
func (w *world) membership() {
	w.after(w.between(200*time.Millisecond, 600*time.Millisecond), w.membership)
	reached := func(p *proc, side int) bool { return p.m != nil && p.side == side && !p.away }
	w.members = slices.DeleteFunc(w.members, func(p *proc) bool { return p.m == nil && p.ending }) // these have left
	side := -1
	for s := range 2 {
		n := 0
		for _, p := range w.members {
			if reached(p, s) {
				n++
			}
		}
		if n > len(w.members)/2 || len(w.members) == 0 && s == 0 {
			side = s
		}
	}
	if side >= 0 {
		w.decide(side, reached)
	}
	for _, p := range w.procs {
		p.follow()
	}
}

func (w *world) decide(side int, reached func(*proc, int) bool) {
	var next []*proc
	for _, p := range w.procs {
		was := slices.Contains(w.members, p)
		switch {
		case reached(p, side):
			delete(w.unheard, p)
		case !was:
			continue
		case w.unheard[p] == 0:
			w.unheard[p] = w.now
		}
		if reached(p, side) || w.now-w.unheard[p] < 4*time.Second {
			next = append(next, p)
		}
	}
	if knows := func(p *proc) bool { return p.disk.identity != nil }; slices.ContainsFunc(w.procs, knows) && !slices.ContainsFunc(next, knows) {
		return // these would form another ring, see protocol.md
	}
	var shown []Member
	for _, p := range next {
		shown = append(shown, Member{Store: p.name, Zone: p.zone, HandsOff: p.leaving, Stopping: p.ending})
	}
	if !slices.Equal(shown, w.shown) {
		w.members, w.shown = next, shown
		w.view++
	}
	for _, p := range next {
		if reached(p, side) {
			p.view = w.view
		}
	}
}

// follow tells a process the view that is active on its side, and whom it reaches.
func (p *proc) follow() {
	if p.m == nil || p.view == 0 {
		return
	}
	v := p.m.view
	if p.view == p.w.view {
		v = View{Number: p.view, Members: p.w.shown}
	}
	v.Members = slices.Clone(v.Members)
	for i := range v.Members {
		n := p.w.proc(v.Members[i].Store)
		v.Members[i].Reachable = n.m != nil && n.side == p.side
	}
	if v.Number != p.m.view.Number || !slices.Equal(v.Members, p.m.view.Members) {
		p.step(func(now time.Time) { p.m.SetView(now, v) })
	}
}

func (w *world) proc(name string) *proc {
	return w.procs[slices.IndexFunc(w.procs, func(p *proc) bool { return p.name == name })]
}

// call is what a user has asked, and when.
type call struct {
	by    *proc
	key   string
	value string // written; "" = a deletion
	read  bool
	level Level
	begun time.Duration
	ended time.Duration // 0 = not known to have an effect
	done  bool
	err   error
	short Shortfall
	got   string

	expires  time.Duration // after began; 0 = never
	stamp    time.Duration // given by the program, after began; 0 = none
	includes []uint64      // of a value to be merged
	prepare  bool          // for a conditional write
	ballot   Ballot
	alike    bool // after prepare: what was read stays without a write
	then     func()

	request *Request        // a Read or Write in place of key and value
	entries []*ringpb.Entry // what was read
}

// history is what users did with each key.
type history map[string][]*call

// mergedKey is the key whose values are merged, and which nobody deletes.
const mergedKey = "merged"

// logKey is the key of conditional writes, each of which puts a word before its value.
const logKey = "log"

func keyPosition(key string) string { return Position("t", nil, []byte(key)) }

// ask has a user do something on a node.
func (w *world) ask(p *proc, c *call) {
	w.order++
	p.asked++ // as in the service, the numbers begin anew with each start
	id := hashOf(p.name) + p.asked
	c.by, c.begun = p, w.now
	w.calls[id] = c
	req := Request{ID: id, Level: c.level, Deadline: p.time().Add(2 * time.Second)}
	if c.request != nil {
		req.Read, req.Write = c.request.Read, c.request.Write
	} else if c.read {
		at := keyPosition(c.key)
		req.Read = &ringpb.Read{Table: "t", From: []byte(at), To: []byte(at + "\x00"), Limit: 1}
		req.Prepare = c.prepare
	} else {
		req.Write = &ringpb.Entry{Table: "t", Key: []byte(c.key), Value: []byte(c.value), Deleted: c.value == ""}
		req.Ballot = c.ballot
		if c.stamp != 0 {
			req.Stamped, req.Write.Time = true, began.Add(c.stamp).UnixNano()
		}
		if c.expires != 0 {
			req.Write.Expires = began.Add(c.expires).UnixNano()
		}
		if c.key == mergedKey && c.value != "" {
			req.Write.Value, req.Write.Siblings = nil, &ringpb.Siblings{Versions: []*ringpb.Version{{Value: []byte(c.value), Includes: c.includes}}}
		}
		if c.key != logKey {
			w.history[c.key] = append(w.history[c.key], c)
		}
	}
	p.step(func(now time.Time) { p.m.Submit(now, req) })
}

func (w *world) answered(res Result) {
	c := w.calls[res.ID]
	delete(w.calls, res.ID)
	c.done, c.err, c.short, c.ballot, c.alike = true, res.Err, res.Shortfall, res.Ballot, res.Committed
	if c.entries = res.Entries; len(res.Entries) > 0 {
		c.got = string(res.Entries[0].Value)
	}
	switch {
	case errors.Is(res.Err, ErrDiskFull) && c.request == nil: // nobody may ever read it
		w.history[c.key] = slices.DeleteFunc(w.history[c.key], func(o *call) bool { return o == c })
	case res.Err != nil:
	case c.then != nil:
		w.after(0, c.then)
	case !c.read:
		c.ended = w.now
	case c.level >= Quorum && c.key != mergedKey:
		w.check(c, c.got)
	}
}

// strong reports whether a write is done for whoever reads at Quorum.
func (c *call) strong() bool { return c.ended > 0 && c.level >= Quorum }

// check holds that a read at Quorum returns a value after which nothing was acknowledged
// at Quorum that the read had to see.
func (w *world) check(read *call, got string) {
	var last *call // the latest to begin of the writes that had ended
	for _, c := range w.history[read.key] {
		if c.strong() && c.ended < read.begun && (last == nil || c.begun > last.begun) {
			last = c
		}
	}
	if last == nil {
		return
	}
	for _, c := range w.history[read.key] {
		if c.value == got && (!c.strong() || c.ended >= last.begun) {
			return
		}
	}
	w.fail("stale: %q is %q for a read that began at %v; %q was acknowledged at %v", read.key, got, read.begun, last.value, last.ended)
}

// live plays users and faults until a time.
func (w *world) live(until time.Duration) {
	var act func()
	act = func() {
		if w.now < until {
			w.act()
			w.after(w.between(0, 200*time.Millisecond), act)
		}
	}
	act()
	w.run(until)
}

func (w *world) act() {
	p := w.procs[w.rng.IntN(len(w.procs))]
	switch x := w.rng.IntN(100); {
	case x < 2: // a crash, and a return after a while
		if p.m != nil {
			p.crash()
			w.after(w.between(0, 15*time.Second)>>w.rng.IntN(8), p.restart)
		}
	case x < 4:
		for _, p := range w.procs {
			p.side = w.rng.IntN(2)
		}
	case x < 8:
		for _, p := range w.procs {
			p.side = 0
		}
	case x < 9 && len(w.procs) < 8:
		w.add()
	case x < 10:
		if w.badDisk {
			w.procs[0].flip() // two bad disks can lose what was acknowledged
		}
	case x < 12:
		p.stalls = w.between(0, 10*time.Second)
	case x < 14:
		p.unread(1+w.rng.IntN(20), w.between(0, 10*time.Second))
	case x < 16:
		for _, p := range w.procs[1:] {
			if w.rng.IntN(4) == 0 {
				p.stop(!w.badDisk && w.rng.IntN(3) == 0)
			}
		}
	case x < 34:
		for _, p := range w.procs {
			if p.m != nil && w.rng.IntN(3) == 0 {
				w.prepend(p, []string{"", strconv.Itoa(w.rng.IntN(1000)) + " "}[w.rng.IntN(2)])
			}
		}
	case x < 40 && w.smallDisks:
		p.disk.capacity = w.rng.IntN(7)
	case x < 44 && w.smallDisks:
		p.refuses = true
	case x == 44 && w.diskLatency > 0 && w.rng.IntN(2) == 0:
		w.cutPower()
	case p.m != nil:
		w.use(p)
	}
}

// cutPower crashes all processes at the same moment, so only what is on the disks survives.
func (w *world) cutPower() {
	for _, p := range w.running() {
		p.crash()
		w.after(w.between(0, time.Second), p.restart)
	}
}

// crash ends a process. What it was asked for may have happened.
func (p *proc) crash() {
	p.m, p.view = nil, 0
	p.run++
	for id, c := range p.w.calls {
		if c.by == p {
			delete(p.w.calls, id)
		}
	}
}

// stop has a node end as the service does it: once others can do without its store, or after 10 s.
// In the first case the store may never come back. A store whose disk is out is of no use to others, and does not wait.
func (p *proc) stop(handsOff bool) {
	if p.m == nil || p.ending || p.m.ID() == 0 { // where none is left who knows of the ring, another one is formed
		return
	}
	w, run, limit := p.w, p.run, p.w.now+10*time.Second
	p.ending, p.leaving = true, handsOff
	var look func()
	look = func() {
		if p.run != run {
			return
		}
		done := p.mayGo()
		if !done && w.now < limit && (handsOff || !p.m.diskDown()) {
			w.after(tickEvery, look)
			return
		}
		p.away = done && !w.badDisk && p.replaceable()
		p.crash()
		w.after(w.between(0, 15*time.Second), p.restart)
	}
	look()
}

// replaceable reports whether an operator could take the store away for good, as far as its node
// knows: the other copies are a majority, enough nodes stay, and each range has a quorum.
func (p *proc) replaceable() bool {
	staying := 0
	for _, n := range p.m.view.Members {
		if !n.Stopping {
			staying++
		}
	}
	return p.w.copies > 2 && staying >= p.w.copies && p.m.Status().NoQuorum == 0
}

func (p *proc) restart() {
	if p.m == nil && !p.away {
		p.ending, p.leaving = false, false
		p.start()
	}
}

func (w *world) use(p *proc) {
	c := &call{key: "k" + strconv.Itoa(w.rng.IntN(5)), level: []Level{One, Quorum, Quorum, Quorum, All}[w.rng.IntN(5)]}
	switch w.rng.IntN(5) {
	case 0, 1:
		c.value = strconv.Itoa(w.order)
	case 2:
	default:
		c.read = true
	}
	if w.rng.IntN(20) == 0 {
		c.key, c.value, c.read = mergedKey, strconv.Itoa(w.order), false
	}
	w.ask(p, c)
}

// prepend is one try of a conditional write, or without a word of a conditional read. What it is
// told follows from all that was told before it began, and is of one line with all else.
func (w *world) prepend(p *proc, word string) {
	before, run := w.log, p.run
	read := &call{key: logKey, read: true, prepare: true, level: Quorum}
	told := func() {
		switch value := word + read.got; {
		case strings.HasSuffix(value, w.log):
			w.log = value
		case !strings.HasSuffix(w.log, value) || !strings.HasSuffix(read.got, before):
			w.fail("%s is told %q after %q", p.name, value, w.log)
		}
	}
	read.then = func() {
		if word == "" && read.alike {
			told()
		} else if p.run == run {
			w.ask(p, &call{key: logKey, value: word + read.got, level: Quorum, ballot: read.ballot, then: told})
		}
	}
	w.ask(p, read)
}

// settle ends all faults, and holds that soon all copies are equal and at rest.
func (w *world) settle() {
	w.loss, w.late, w.diskLatency = 0, false, min(w.diskLatency, 10*time.Millisecond)
	for _, p := range w.procs {
		p.side, p.disk.capacity = 0, 0
	}
	w.within(11*time.Second, w.stopping)
	for _, p := range w.procs {
		p.restart()
		p.readable()
	}
	w.within(60*time.Second, w.unequal)
	for key := range w.history {
		w.ask(w.procs[0], &call{key: key, read: true, level: Quorum})
	}
	w.run(w.now + 3*time.Second)
	if len(w.calls) > 0 {
		w.fail("%d calls were never answered", len(w.calls))
	}
	w.within(3*w.keep, func() error { return cmp.Or(w.leftTombstones(), w.unequal(), w.diverged()) })
	w.merged()
}

// within lets time pass until nothing is wrong any more, which has to be before a limit.
func (w *world) within(limit time.Duration, wrong func() error) {
	for end := w.now + limit; w.err == nil; w.run(w.now + time.Second) {
		err := wrong()
		if err == nil {
			return
		}
		if w.now >= end {
			w.fail("%w", err)
		}
	}
}

// stopping reports a node that has yet to end.
func (w *world) stopping() error {
	for _, p := range w.running() {
		if p.ending {
			return fmt.Errorf("%s has not stopped", p.name)
		}
	}
	return nil
}

func (w *world) running() []*proc {
	return slices.DeleteFunc(slices.Clone(w.procs), func(p *proc) bool { return p.m == nil })
}

// leftTombstones reports tombstones that are still there.
func (w *world) leftTombstones() error {
	for _, p := range w.running() {
		for i := range p.m.ranges {
			if n := p.m.ranges[i].tombstones; n > 0 {
				return fmt.Errorf("%s still has %d tombstones of range %d", p.name, n, i)
			}
		}
	}
	return nil
}

// merged holds that all values of a key that were acknowledged at Quorum are there to be merged.
func (w *world) merged() {
	there := map[string]bool{}
	for _, p := range w.running() {
		for _, v := range p.entry(mergedKey).GetSiblings().GetVersions() {
			there[string(v.Value)] = true
		}
	}
	for _, c := range w.history[mergedKey] {
		if c.strong() && !there[c.value] {
			w.fail("a value to be merged is lost: %q, acknowledged at %v", c.value, c.ended)
		}
	}
}

// unequal reports copies that are incomplete or not all the same, or that not all know alike.
func (w *world) unequal() error {
	for i := range simRanges {
		first := w.procs[0].m.ranges[i]
		if got, want := len(first.copies()), min(w.copies, len(w.running())); got != want {
			return fmt.Errorf("range %d has %d copies, want %d", i, got, want)
		}
		if slices.ContainsFunc(first.copies(), func(c string) bool { return w.proc(c).m == nil }) {
			return fmt.Errorf("range %d has copies %v, of which one has gone for good", i, first.copies())
		}
		for _, p := range w.running() {
			r, o := p.m.ranges[i], w.proc(first.copies()[0]).m.ranges[i]
			copied := slices.Contains(r.copies(), p.name)
			switch {
			case !proto.Equal(r.state.Copies, first.state.Copies):
				return fmt.Errorf("range %d: %s has copies %v, n0 %v", i, p.name, r.state.Copies, first.state.Copies)
			case !copied && r.leaves != nil:
				return fmt.Errorf("range %d: %s is no copy and still has %s", i, p.name, p.dump(r))
			case copied && !p.m.serves(r):
				return fmt.Errorf("range %d: %s does not serve: %v", i, p.name, r.state)
			case copied && r.sum != o.sum:
				return fmt.Errorf("range %d: %s has %s, %s %s", i, p.name, p.dump(r), first.copies()[0], w.proc(first.copies()[0]).dump(o))
			}
		}
	}
	return nil
}

// randomScenario plays one random run from beginning to end.
func randomScenario(seed uint64, off rules) error {
	trait := swarm.Traits(seed)
	copies := []int{3, 3, 2, 3, 4}[trait()%5]
	w := newWorld(seed, max(3+int(trait()%3), copies), copies, off)
	w.loss, w.late, w.encoded = 0.1, trait()%2 == 0, trait()%8 == 0
	w.badDisk, w.moves = trait()%7 < 3, int(trait()/2%2*2)
	w.page, w.smallDisks = int(trait()/4%2), trait()%11 < 4
	w.varyDisks()
	for _, p := range w.procs {
		p.start()
	}
	w.backups(rand.New(rand.NewPCG(seed, 3)))
	w.aimed = seed >= swarm.FirstSeed && trait()%2 == 0
	w.live(40 * time.Second)
	w.aimed = false
	w.settle()
	return w.err
}
