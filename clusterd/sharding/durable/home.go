package durable

import (
	"cmp"
	"container/list"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// How much of a shard may be under way at its primary. What comes beyond it waits
// in the backlog, and what comes when that is full is refused with ErrFull.
const (
	maxFlight      = 2048    // commands that are not applied
	maxFlightBytes = 4 << 20 // the same in bytes; the last one may exceed it
	maxCommand     = 3 << 20 // bytes of one command, which is one message to other nodes
	maxHeld        = 16384   // messages whose outputs wait for their level
	maxHeldAll     = 2048    // those of them that wait for All
	maxBacklog     = 16384   // messages of each lane
)

// home runs the entities of one shard while this node is its primary. It is an
// actor: one message at a time for all entities of the shard, so a message of one
// never meets a half-done one of another, and what they change goes into the
// shard's log in the order in which it was done.
//
// A message is handled at once on the state as it is in memory, which may be ahead
// of the log. Its changes are proposed, its outputs are held until they are safe,
// and the next message is handled meanwhile. So a shard is as fast as its entities
// while each answer is as safe as its level says: commands of many messages share
// a write to the disk and a packet.
type home struct {
	svc   *service
	shard int
	self  actor.Ref[any]

	// Owned by the actor.
	rep    *replica
	ctx    context.Context // ends with the run
	cancel context.CancelFunc
	run    uint64    // 0 = this node is not the primary
	began  time.Time // of the run
	commands
	outputs
	running
	backlog [lanes][]*call
	waker   waker
	mail    mail
	sent    uint64 // the last number of a send
	alarms

	mu   sync.Mutex
	news news // under mu

	handling atomic.Pointer[Context] // what a behavior has now; nil if none is called
}

// commands are those of this run, which count from 1.
type commands struct {
	seq     uint64 // of the newest
	draft   draft
	applied uint64 // the newest that is in the shard's state
	sizes   []int  // of those from applied+1 on
	bytes   int    // their sum
}

// outputs wait for the level of their messages.
type outputs struct {
	asked   [levels]uint64 // the newest command of which the log was asked to say when it reaches a level
	reached [levels]uint64
	held    [levels][]held // by their commands, then in the order in which they came
	waiting int            // in all of held
	order   int            // counts what is held
}

// running are the entities whose behavior is in memory.
type running struct {
	live    map[key]*entity
	recent  *list.List // of live, the least recently used first
	folding []*entity  // whose snapshots are on their way, in parts
	sweeper bool       // a sweep is due
}

// alarms are for timers.
type alarms struct {
	armed uint64 // the last number of a timer in this run
	bell  actor.Timer
	alarm time.Time // when the bell rings; zero = it does not
	again time.Time // when to try timers again whose messages could not be handled; zero = none

	parked []*timer // that are due, of kinds whose lane has no room
	owed   []*timer // to be tried again, and not in the shard's state: see timer.renewed
}

// news is what the shell has to tell a home.
type news struct {
	told     bool     // a wake is in the mailbox
	turns    []turn   // ends and begins of runs, in order
	progress progress // of the run after them
}

// turn is the end of a run, or the begin of one.
type turn struct {
	run  uint64   // that begins; 0 = one ends
	rep  *replica // what it begins with
	last progress // of the one that ends
}

// held is a message whose outputs wait until seq is safe.
type held struct {
	seq   uint64
	own   uint64 // the message's own command, not after seq; 0 = it has none
	order int
	call  *call
	out   []output
}

// call is a message for an entity.
type call struct {
	kind *kind
	id   string
	msg  any
	from *pa.PID   // the asker, nil for nobody
	when time.Time // it came to this node

	header map[string]string
}

// What waits is in two lanes, since kinds at All may have to wait for a member that
// is away, which is nothing to the others. They take half of maxHeldAll: others may
// ask for All by the message.
const (
	ordinary = iota
	strict   // of kinds at All
	lanes
)

func (k *kind) lane() int {
	if k.level == All {
		return strict
	}
	return ordinary
}

// Messages of a home beside calls.
type (
	wake  struct{}
	alarm struct{}
	sweep struct{}

	retryStarts struct{}
)

func newHome(svc *service, shard int) (*home, error) {
	h := &home{svc: svc, shard: shard, running: running{live: map[key]*entity{}, recent: list.New()}}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	h.cancel()
	var err error
	resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
	h.self, err = actor.Spawn(svc.sys, "", func() actor.Behavior[any] { return h }, actor.WithSupervisor(resume))
	return h, err
}

// MayAct tells whether this node may answer for the shard at this moment.
func (h *home) MayAct() bool { return h.svc.mayServe(h.shard) }

// Take gets a message from the router. Any goroutine.
func (h *home) Take(kind, id string, msg any, since time.Time) {
	_, m, from := pa.UnwrapEnvelope(msg)
	h.self.Tell(&call{h.svc.kinds[kind], id, m, from, since, headerOf(msg)})
}

// giveBack lets the router look for the shard's next home.
func (h *home) giveBack(m *call) {
	switch m.msg.(type) {
	case fire:
		h.ringLater(m.msg)
		return
	case begin, parcel: // whoever needs it does it again
		return
	}
	msg := m.msg
	if m.from != nil || m.header != nil {
		msg = &pa.MessageEnvelope{Message: m.msg, Sender: m.from, Header: m.header}
	}
	h.svc.groups.Return(m.kind.name, m.id, msg, m.when)
}

// Receive handles one message. Behaviors are guarded one by one, so of their faults only
// runtime.Goexit fails it, after which the home is in order. It resumes after any failure.
func (h *home) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case *call:
		h.take(m)
	case wake:
		h.hear()
		h.tend(c)
	case alarm:
		h.alarm = time.Time{}
		h.tend(c)
	case *durablepb.Confirmed:
		h.confirmed(m)
		h.carry(c)
	case handled:
		h.heard(m, time.Now())
		h.carry(c)
	case retryStarts:
		h.waker.next = time.Now()
		h.tend(c)
	case sweep:
		h.sweep(time.Now())
	}
	h.flush()
	if !h.sweeper && len(h.live) > 0 {
		h.sweeper = true
		c.After(h.svc.cfg.Idle/2+time.Millisecond, sweep{})
	}
	return nil
}

// Stopped ends the context of the run with the node: its process may live on.
func (h *home) Stopped(*actor.Context[any], error) { h.cancel() }

// tend does what comes from within: it starts what stands, handles timers that are due, and
// carries what was sent.
func (h *home) tend(c *actor.Context[any]) {
	h.rouse(c)
	h.watchClock(c)
	h.carry(c)
}

// tell leaves news and sees to it that they are read. Any goroutine.
func (h *home) tell(change func(*news)) {
	h.mu.Lock()
	change(&h.news)
	told := h.news.told
	h.news.told = true
	h.mu.Unlock()
	if !told {
		h.self.Tell(wake{})
	}
}

// hear acts on the news, in the order in which things happened.
func (h *home) hear() {
	h.mu.Lock()
	n := h.news
	h.news.told, h.news.turns = false, nil
	h.mu.Unlock()
	for _, t := range n.turns {
		if t.run != 0 {
			h.begin(t)
			continue
		}
		h.reach(t.last)
		h.end()
	}
	if h.run != 0 {
		h.reach(n.progress)
		h.proposeParts()
	}
	h.work()
}

// begin opens a run: this node is the primary, and has applied all that earlier
// runs have committed.
func (h *home) begin(t turn) {
	h.run, h.began, h.rep, h.seq, h.applied = t.run, time.Now(), t.rep, 0, 0
	h.rep.rewind()
	h.rep.listen()
	h.muster()
	h.mail, h.sent, h.armed, h.parked = mail{by: map[key]*post{}}, 0, 0, nil
	h.asked, h.reached = [levels]uint64{}, [levels]uint64{}
	term := t.run
	if h.svc.cfg.without.term {
		term = 1
	}
	h.ctx, h.cancel = context.WithCancel(router.WithTerm(context.Background(), "", term))
}

// end throws the run away. What the log had accepted may become durable or not;
// those who wait for it learn that. What it had not accepted never will: nothing of
// it has left, so its messages are handled anew by the next run, here or elsewhere.
func (h *home) end() {
	if h.run == 0 {
		return
	}
	h.cancel()
	h.run = 0
	h.rep.ignore()
	var again []held
	for l := range h.held {
		for _, x := range h.held[l] {
			if x.own > h.reached[Async] || x.own == 0 && x.seq > h.reached[Async] {
				again = append(again, x)
				continue
			}
			h.disown(x.out)
		}
		h.held[l] = nil
	}
	h.waiting, h.sizes, h.bytes, h.draft, h.folding = 0, nil, 0, draft{}, nil
	clear(h.live)
	h.recent.Init()
	slices.SortFunc(again, func(a, b held) int { return cmp.Compare(a.order, b.order) })
	for _, x := range again {
		h.giveBack(x.call)
	}
	for lane := range h.backlog {
		for _, m := range h.backlog[lane] {
			h.giveBack(m)
		}
		h.backlog[lane] = nil
	}
}

// disown tells the askers that wait for outputs that these will not come.
func (h *home) disown(out []output) {
	for _, o := range out {
		o.endTrace(ErrUnknownOutcome)
		if o.to != nil {
			h.svc.refuse(o.to, ErrUnknownOutcome)
		}
	}
}

// reach lets out what has become safe.
func (h *home) reach(p progress) {
	if p.applied > h.applied {
		n := min(int(p.applied-h.applied), len(h.sizes))
		h.applied = p.applied
		for _, size := range h.sizes[:n] {
			h.bytes -= size
		}
		h.sizes = h.sizes[n:]
	}
	h.reached[Async] = max(h.reached[Async], p.accepted)
	h.reached[Quorum] = max(h.reached[Quorum], p.quorum)
	h.reached[All] = max(h.reached[All], p.all)
	for _, l := range [levels]Level{Async, Quorum, All} { // an entity's later outputs wait at stronger ones
		h.release(l)
	}
}

func (h *home) release(l Level) {
	q := h.held[l]
	n := 0
	for n < len(q) && q[n].seq <= h.reached[l] {
		h.emit(q[n].out)
		q[n] = held{}
		n++
	}
	h.waiting -= n
	if h.held[l] = q[n:]; len(h.held[l]) == 0 {
		h.held[l] = nil
	}
}

// work goes on with what had to wait.
func (h *home) work() {
	for lane := range h.backlog {
		for len(h.backlog[lane]) > 0 && !h.busy(lane) {
			next := h.backlog[lane][0]
			h.backlog[lane][0] = nil
			h.backlog[lane] = h.backlog[lane][1:]
			h.handle(next)
		}
		if len(h.backlog[lane]) == 0 {
			h.backlog[lane] = nil
		}
	}
}

// busy tells that enough is under way for a lane.
func (h *home) busy(lane int) bool {
	all := len(h.held[All])
	return len(h.sizes) >= maxFlight || h.bytes >= maxFlightBytes || h.waiting >= maxHeld ||
		all >= maxHeldAll || lane == strict && all >= maxHeldAll/2
}

func (h *home) take(m *call) {
	switch lane := m.kind.lane(); {
	case len(h.backlog[lane]) == 0 && !h.busy(lane):
		h.handle(m)
	case len(h.backlog[lane]) < maxBacklog:
		h.backlog[lane] = append(h.backlog[lane], m)
	default:
		h.decline(m, ErrFull)
	}
}
