package durable

import (
	"cmp"
	"container/list"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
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
	calls callQueue
	loan  loan

	// Owned by the actor.
	rep   *replica
	ctx   context.Context // ends with the run
	run   uint64          // 0 = this node is not the primary
	began time.Time       // of the run
	ended time.Time       // of the last run
	commands
	outputs
	running
	backlog          [lanes][]*call
	dueWorkWentFirst bool // see dueWorkGoesFirst
	starts           startQueue
	deliveries       deliveries
	lastSendNumber   uint64 // the last number of a send
	alarms

	mu      sync.Mutex
	updates updates            // under mu
	cancel  context.CancelFunc // ends ctx; the actor changes it under mu

	awaitsAccepted bool // see awaitAccepted; the actor changes it under mu

	handling atomic.Pointer[Context] // what a behavior has now; nil if none is called
}

// commands are those of this run, which count from 1.
type commands struct {
	seq      uint64 // of the newest
	draft    draft
	applied  uint64   // the newest that is in the shard's state
	inflight []weight // of those from applied+1 on
	bytes    int      // the sum of their bytes
	cost     int      // the sum of their costs, and the draft's

	shared    int  // how many more commands are gathered, see sharedFor
	gathering bool // a gathered is in the mailbox
}

// weight is what a command takes of the shard's limit and of the node's budget.
type weight struct{ bytes, cost int }

// outputs wait for the level of their messages.
type outputs struct {
	asked   [levels]uint64 // by level: the newest command that was proposed at it
	reached [levels]uint64
	held    [levels][]held // by their commands, then in the order in which they came
	waiting int            // in all of held
	order   int            // counts what is held
}

// running are the entities whose behavior is in memory.
type running struct {
	live           map[key]*entity
	lru            *list.List // of live, the least recently used first
	snapshotting   []*entity  // whose snapshots are on their way, in parts
	sweepScheduled bool       // a sweep is due
}

// alarms is the home's one real timer, and the entities' timers that could not fire yet.
type alarms struct {
	lastTimerSeq uint64 // the last number of a timer in this run
	alarmTimer   actor.Timer
	alarmAt      time.Time // what alarmTimer is set for; zero = it is not set
	timerRetryAt time.Time // when to try timers again whose messages could not be handled; zero = none

	parked       []*timer                        // that are due, of kinds whose lane has no room
	failedTimers map[key]map[string]timerFailure // by entity and name: timers that wait for another attempt

	cannotStart map[key]bool // entities whose other timers wait for the retry too
}

// updates is what the shell has reported and the home has not yet read.
type updates struct {
	notified   bool        // a wake is in the mailbox
	runChanges []runChange // ends and begins of runs, in order
	progress   progress    // of the run after them
}

// runChange is the end of a run, or the start of one.
type runChange struct {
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

	waits bool // the callQueue counts it as waiting

	// timerLimit is one more than the number of the last timer that was set when the home first
	// looked at this call, and zero before that. See overdueTimer.
	timerLimit uint64
}

// The signals in a home's mailbox.
type (
	wake  struct{}
	alarm struct{}
	sweep struct{}

	callsWaiting struct{}
	gathered     struct{}
	retryStarts  struct{}
)

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (wake) SuppressDeadLetter()         {}
func (callsWaiting) SuppressDeadLetter() {}
func (gathered) SuppressDeadLetter()     {}

func newHome(svc *service, shard int) (*home, error) {
	h := &home{svc: svc, shard: shard, running: running{live: map[key]*entity{}, lru: list.New()}}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	h.cancel()
	var err error
	resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
	h.self, err = actor.Spawn(svc.sys, "", func() actor.Behavior[any] { return h }, actor.WithSupervisor(resume))
	return h, err
}

// MayAct tells whether this node may answer for the shard at this moment.
func (h *home) MayAct() bool { return h.svc.mayServe(h.shard) && !h.svc.groups.Loading() }

// HasRoom implements router.Home. Any goroutine.
func (h *home) HasRoom(kind string, msg any, factor int) bool {
	return h.calls.hasRoom(h.svc.kinds[kind], pa.UnwrapEnvelopeMessage(msg), factor)
}

// Take gets a message from the router. Any goroutine.
func (h *home) Take(kind, id string, msg any, since time.Time) {
	_, m, from := pa.UnwrapEnvelope(msg)
	c := &call{kind: h.svc.kinds[kind], id: id, msg: m, from: from, when: since, header: headerOf(msg)}
	if signal, ok := h.calls.push(c); !ok {
		h.dropStopped(c)
	} else if signal {
		h.self.Tell(callsWaiting{})
	}
}

// dropStopped makes a call a dead letter, like a message in the mailbox of any actor that has stopped.
func (h *home) dropStopped(m *call) {
	h.svc.sys.DeadLetter(entityPID(m.kind.name, m.id), m.from, m.msg, actor.ErrStopped)
}

// returnToRouter lets the router look for the shard's next home.
func (h *home) returnToRouter(m *call) {
	h.calls.release(m)
	switch m.msg.(type) {
	case timerFired:
		h.retryTimersLater()
		return
	case startEntity, incomingSend: // the start queue, or the sender, repeats it
		return
	}
	msg := m.msg
	if m.from != nil || m.header != nil {
		msg = &pa.MessageEnvelope{Message: m.msg, Sender: m.from, Header: m.header}
	}
	since := m.when // the time in which it had a primary is no part of MaxWait
	if h.run != 0 {
		since = time.Now()
	} else if h.ended.After(since) {
		since = h.ended
	}
	h.svc.groups.Requeue(m.kind.name, m.id, msg, since)
}

// Receive handles one message. Behaviors are guarded one by one, so of their faults only
// runtime.Goexit fails it, after which the home is in order. It resumes after any failure.
func (h *home) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case callsWaiting:
		h.admitWaiting()
	case wake:
		h.applyUpdates()
		if h.dueWorkGoesFirst() {
			h.runDueWork(c)
		}
		h.drainBacklog()
		h.runDueWork(c)
	case gathered:
		h.gathering = false
	case alarm:
		h.alarmAt = time.Time{}
		h.runDueWork(c)
	case *durablepb.Confirmed:
		h.handleConfirmed(m)
		h.deliverDue(c)
	case askResult:
		h.handleAskResult(m, time.Now())
		h.deliverDue(c)
	case retryStarts:
		h.starts.retryAt = time.Now()
		h.runDueWork(c)
	case sweep:
		h.passivateIdle(time.Now())
	}
	h.flush()
	h.awaitAccepted()
	if !h.sweepScheduled && len(h.live) > 0 {
		h.sweepScheduled = true
		c.After(h.svc.cfg.Idle/2+time.Millisecond, sweep{})
	}
	return nil
}

// Stopped ends the context of the run with the node, whose process may live on, and refuses the
// calls that wait.
func (h *home) Stopped(*actor.Context[any], error) {
	h.cancel()
	for _, m := range slices.Concat(h.backlog[:]...) {
		h.reject(m, ErrStopped)
	}
	for _, m := range h.calls.close() {
		h.dropStopped(m)
	}
}

// runDueWork starts queued entities, fires due timers and delivers sends.
func (h *home) runDueWork(c *actor.Context[any]) {
	h.startQueued(c)
	h.fireDueTimers(c)
	h.deliverDue(c)
}

// notify records an update and wakes the home. Any goroutine.
func (h *home) notify(change func(*updates)) {
	h.update(func(n *updates) bool { change(n); return true })
}

// update records an update, and wakes the home if change says that it is urgent. Any goroutine.
func (h *home) update(change func(*updates) (urgent bool)) {
	h.mu.Lock()
	tell := change(&h.updates) && !h.updates.notified
	h.cancelIfRunEnded()
	h.updates.notified = h.updates.notified || tell
	h.mu.Unlock()
	if tell {
		h.self.Tell(wake{})
	}
}

// cancelIfRunEnded ends the run's context before the home reads of that end: a behavior may be
// waiting for the context. Callers hold the lock.
func (h *home) cancelIfRunEnded() {
	if len(h.updates.runChanges) > 0 && h.cancel != nil {
		h.cancel()
	}
}

// applyUpdates applies the shell's updates in their order.
func (h *home) applyUpdates() {
	h.mu.Lock()
	n := h.updates
	h.updates.notified, h.updates.runChanges, h.awaitsAccepted = false, nil, false
	h.mu.Unlock()
	for _, t := range n.runChanges {
		if t.run != 0 {
			h.beginRun(t)
			continue
		}
		h.advance(t.last)
		h.endRun()
	}
	if h.run != 0 {
		h.advance(n.progress)
		h.proposeParts()
	}
}

// beginRun opens a run: this node is the primary, and has applied all that earlier
// runs have committed.
func (h *home) beginRun(t runChange) {
	h.run, h.began, h.rep, h.seq, h.applied = t.run, time.Now(), t.rep, 0, 0
	h.rep.requeueFiring()
	h.rep.trackReceivers()
	h.queueAlwaysRunning()
	h.deliveries, h.lastSendNumber, h.lastTimerSeq, h.parked = deliveries{byReceiver: map[key]*destination{}}, 0, 0, nil
	h.failedTimers = nil
	h.asked, h.reached = [levels]uint64{}, [levels]uint64{}
	term := t.run
	if h.svc.cfg.without.term {
		term = 1
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ctx, h.cancel = context.WithCancel(router.WithTerm(context.Background(), fmt.Sprintf("%012x", h.svc.createdMs.Load()), term))
	h.cancelIfRunEnded()
}

// endRun discards the run.
func (h *home) endRun() {
	if h.run == 0 {
		return
	}
	h.cancel()
	h.run, h.ended = 0, time.Now()
	h.rep.untrackReceivers()
	h.charge(-h.cost)
	h.inflight, h.bytes, h.draft, h.snapshotting = nil, 0, draft{}, nil
	clear(h.live)
	h.lru.Init()
	h.returnUnfinished()
}

// returnUnfinished disposes of the messages of a run that has ended. Commands that the log had
// accepted may commit or not, so their callers get ErrUnknownOutcome. The others never will and had no
// outputs yet, so the next run handles their messages again, here or elsewhere.
func (h *home) returnUnfinished() {
	var again []held
	for l := range h.held {
		for _, x := range h.held[l] {
			if x.own > h.reached[Async] || x.own == 0 && x.seq > h.reached[Async] {
				again = append(again, x)
				continue
			}
			h.failUnknownOutcome(x.out)
		}
		h.held[l] = nil
	}
	h.waiting = 0
	slices.SortFunc(again, func(a, b held) int { return cmp.Compare(a.order, b.order) })
	for _, x := range again {
		h.returnToRouter(x.call)
	}
	for lane := range h.backlog {
		for _, m := range h.backlog[lane] {
			h.returnToRouter(m)
		}
		h.backlog[lane] = nil
	}
}

// failUnknownOutcome answers the askers of these outputs with ErrUnknownOutcome.
func (h *home) failUnknownOutcome(out []output) {
	for _, o := range out {
		o.endTrace(ErrUnknownOutcome)
		if o.to != nil {
			h.svc.refuse(o.to, ErrUnknownOutcome)
		}
	}
}

// advance records progress and releases the outputs whose level is reached.
func (h *home) advance(p progress) {
	if p.applied > h.applied {
		n := min(int(p.applied-h.applied), len(h.inflight))
		h.applied = p.applied
		for _, w := range h.inflight[:n] {
			h.bytes -= w.bytes
			h.charge(-w.cost)
		}
		h.inflight = h.inflight[n:]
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
