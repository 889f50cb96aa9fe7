package entities

import (
	"container/list"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// shardActor runs the entities of one shard while this node is its primary. It handles one message at a
// time for all of them, so their changes enter the shard's log in the order in which they were made.
//
// A message is handled immediately, on the state in memory, which may be ahead of the log. Its changes
// are proposed and its outputs wait until these reach the message's level. Meanwhile the next messages
// are handled, so many messages share one disk write and one packet.
type shardActor struct {
	rt    *Runtime
	shard int
	self  actor.Ref[any]
	// calls holds the messages that the actor has not looked at yet.
	calls callQueue
	// loan lets another goroutine forward those messages while a handler blocks the actor.
	loan loan
	// turns runs the typed entities.
	turns *scheduler
	// watch is owned by the backend's goroutine.
	watch watch
	// handling is the context of the behavior that is being called, or nil.
	handling atomic.Pointer[Context]
	// published shows operators the unfinished work.
	published published

	// The actor owns the following fields.

	// state is the shard's committed state. Only the backend applies commands to it.
	state *shardstate.State
	// run is the number of the current run, or 0 while this node is not the primary.
	run uint64
	// ctx is cancelled when the run ends.
	ctx context.Context
	// began is the start of the current run, and ended is the end of the previous one.
	began, ended time.Time
	commands
	outputs
	running
	alarms
	receipts
	// actorContext is the context of the current call of Receive.
	actorContext *actor.Context[any]
	// inBehavior is set while the actor serves typed entities during a slow behavior.
	inBehavior bool
	// backlog holds, oldest first, the calls that wait because too many changes are in flight.
	backlog [lanes][]*call
	// dueWorkWentFirst makes the backlog and due work take turns.
	dueWorkWentFirst bool
	// starts holds the always-running entities that have yet to start.
	starts startQueue
	// deliveries schedules the sends in the shard's outbox.
	deliveries deliveries
	// lastSendNumber is the highest number that this run has given to a send.
	lastSendNumber uint64

	// mu guards the following fields. Only the actor writes cancel and awaitsAccepted.
	mu sync.Mutex
	// updates holds what the backend has reported and the actor has not read yet.
	updates updates
	// cancel cancels ctx.
	cancel context.CancelFunc
	// awaitsAccepted is set while the actor needs to be woken by Accepted.
	awaitsAccepted bool
}

// commands tracks the commands of the current run, which are numbered from 1.
type commands struct {
	// seq is the number of the newest command, including the pending batch.
	seq uint64
	// batch collects changes for the next command.
	batch pendingBatch
	// applied is the number of the newest command in the committed state. It never exceeds seq.
	applied uint64
	// inflight holds the weights of the submitted commands after applied, in order.
	inflight []weight
	// bytes is the sum of the bytes in inflight.
	bytes int
	// cost is the sum of the costs in inflight and in the pending batch.
	cost int
	// shared is the number of further commands that will be gathered. See sharedFor.
	shared int
	// gathering is set while a gathered signal is in the mailbox.
	gathering bool
}

// weight is what a command takes of the shard's limit and of the node's budget.
type weight struct{ bytes, cost int }

// running are the entities whose behavior is in memory.
type running struct {
	// liveCount is the length of lru. Unlike the other fields, any goroutine may read it.
	liveCount      atomic.Int64
	live           map[shardstate.Key]*entity
	lru            *list.List // of live, the least recently used first
	snapshotting   []*entity  // whose snapshots are on their way, in parts
	sweepScheduled bool       // a sweep is due
}

// alarms is the shard actor's one real timer, and the entities' timers that could not fire yet.
type alarms struct {
	lastTimerSeq atomic.Uint64 // the last number of a timer in this run
	alarmTimer   actor.Timer
	alarmAt      time.Time // what alarmTimer is set for; zero = it is not set
	timerRetryAt time.Time // when to try timers again whose messages could not be handled; zero = none

	parked       []*shardstate.Timer                        // that are due, of kinds whose lane has no room
	failedTimers map[shardstate.Key]map[string]timerFailure // by entity and name: timers that wait for another attempt

	cannotStart map[shardstate.Key]bool // entities whose other timers wait for the retry too
}

// call is a message for an entity.
type call struct {
	kind *Kind
	id   string
	msg  any
	from *pa.PID   // the caller, nil for nobody
	when time.Time // it came to this node

	header map[string]string

	waits bool // the callQueue counts it as waiting

	// timerLimit is one more than the number of the last timer that was set when the shard actor first
	// looked at this call, and zero before that. See overdueTimer.
	timerLimit uint64
}

// The signals in a shard actor's mailbox.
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

func newShardActor(rt *Runtime, shard int) (*shardActor, error) {
	sa := &shardActor{rt: rt, shard: shard, running: running{live: map[shardstate.Key]*entity{}, lru: list.New()}}
	sa.ctx, sa.cancel = context.WithCancel(context.Background())
	sa.cancel()
	sa.turns = newScheduler(sa)
	var err error
	resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
	sa.self, err = actor.Spawn(rt.sys, "", func() actor.Behavior[any] { return sa }, actor.WithSupervisor(resume))
	return sa, err
}

// MayAct tells whether this node may answer for the shard at this moment.
func (sa *shardActor) MayAct() bool {
	return sa.rt.backend.MayServe(sa.shard) && !sa.rt.groups.Loading()
}

// HasRoom implements router.Home. Any goroutine.
func (sa *shardActor) HasRoom(kind string, msg any, factor int) bool {
	return sa.rt.isTyped(kind) || sa.calls.hasRoom(sa.rt.kinds[kind], pa.UnwrapEnvelopeMessage(msg), factor)
}

// Take gets a message from the router. Any goroutine.
func (sa *shardActor) Take(kind, id string, msg any, since time.Time) {
	_, m, from := pa.UnwrapEnvelope(msg)
	c := &call{kind: sa.rt.kinds[kind], id: id, msg: m, from: from, when: since, header: headerOf(msg)}
	if sa.rt.isTyped(kind) {
		c.kind = sa.rt.typedKind(kind)
		sa.turns.take(c)
	} else if signal, ok := sa.calls.push(c); !ok {
		sa.dropStopped(c)
	} else if signal {
		sa.self.Tell(callsWaiting{})
	}
}

// dropStopped makes a call a dead letter, like a message in the mailbox of any actor that has stopped.
func (sa *shardActor) dropStopped(m *call) {
	sa.rt.sys.DeadLetter(entityPID(m.kind.Name, m.id), m.from, m.msg, actor.ErrStopped)
}

// returnToRouter lets the router look for the shard's next shard actor.
func (sa *shardActor) returnToRouter(m *call) {
	sa.calls.release(m)
	switch m.msg.(type) {
	case timerFired:
		sa.retryTimersLater()
		return
	case startEntity, incomingSend: // the start queue, or the sender, repeats it
		return
	}
	msg := m.msg
	if m.from != nil || m.header != nil {
		msg = &pa.MessageEnvelope{Message: m.msg, Sender: m.from, Header: m.header}
	}
	since := m.when // the time in which it had a primary is no part of MaxWait
	if sa.run != 0 {
		since = time.Now()
	} else if sa.ended.After(since) {
		since = sa.ended
	}
	sa.rt.groups.Requeue(m.kind.Name, m.id, msg, since)
}

// Receive handles one message. Behaviors are guarded one by one, so of their faults only
// runtime.Goexit fails it, after which the shard actor is in order. It resumes after any failure.
func (sa *shardActor) Receive(c *actor.Context[any], m any) error {
	sa.actorContext = c
	switch m := m.(type) {
	case callsWaiting:
		sa.admitWaiting()
	case wake:
		sa.applyUpdates()
		sa.turns.work()
		if sa.dueWorkGoesFirst() {
			sa.runDueWork(c)
		}
		sa.drainBacklog()
		sa.runDueWork(c)
		sa.passivateExcess()
	case gathered:
		sa.gathering = false
	case alarm:
		sa.alarmAt = time.Time{}
		sa.runDueWork(c)
	case *durablepb.Confirmed:
		sa.handleConfirmed(m)
		sa.deliverDue(c)
	case askResult:
		sa.handleAskResult(m, time.Now())
		sa.deliverDue(c)
	case retryStarts:
		sa.starts.retryAt = time.Now()
		sa.runDueWork(c)
	case sweep:
		sa.passivateIdle(time.Now())
	}
	sa.flush()
	sa.awaitAccepted()
	if !sa.sweepScheduled && len(sa.live) > 0 {
		sa.sweepScheduled = true
		c.After(sa.rt.cfg.Idle/2+time.Millisecond, sweep{})
	}
	return nil
}

// Stopped ends the context of the run with the node, whose process may live on, and refuses the
// calls that wait.
func (sa *shardActor) Stopped(*actor.Context[any], error) {
	sa.cancel()
	sa.turns.close()
	for _, m := range slices.Concat(sa.backlog[:]...) {
		sa.reject(m, ErrStopped)
	}
	for _, m := range sa.calls.close() {
		sa.dropStopped(m)
	}
}

// runDueWork starts queued entities, fires due timers and delivers sends.
func (sa *shardActor) runDueWork(c *actor.Context[any]) {
	sa.startQueued(c)
	sa.fireDueTimers(c)
	sa.deliverDue(c)
	sa.forgetReceipts(c)
	sa.turns.cache.maintain()
}
