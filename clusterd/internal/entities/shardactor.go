package entities

import (
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// maxAlarmDelay bounds the wait for a distant timer, because the clock may be set or the machine may sleep.
const maxAlarmDelay = time.Minute

// shardActor drives one shard. It creates the parts for each run, calls them when it gets a signal, and
// sets one timer for the earliest of their deadlines. All changes of the shard thus enter its commit log
// from one goroutine. Only the actor system refers to it.
type shardActor struct {
	shard *shard

	// The following fields are nil while this node is not the primary.
	run       *run
	courier   *courier
	turns     *turnExecutor
	behaviors *behaviorExecutor

	// ended is the end of the previous run.
	ended time.Time
	// dueWorkWentFirst makes the backlog and due work take turns.
	dueWorkWentFirst bool
	// alarmTimer is set for alarmAt, unless that is zero.
	alarmTimer     actor.Timer
	alarmAt        time.Time
	sweepScheduled bool
}

// spawnShardActor starts the actor of a shard. User code is guarded, so only its runtime.Goexit can fail
// the actor. That leaves the actor consistent, and it resumes.
func spawnShardActor(s *shard) (err error) {
	sa := &shardActor{shard: s}
	options := append(clusterd.NodeOf(s.rt.sys).ServiceHandle().ShardOptions(), actor.WithSupervisor(shardSupervisor{}))
	s.mailbox, err = actor.Spawn(s.rt.sys, "", func() actor.Behavior[any] { return sa }, options...)
	return err
}

// shardSupervisor supervises the actor of a shard.
type shardSupervisor struct{}

// Package actor finds this method by type assertion.
var _ interface{ SupervisesService() } = shardSupervisor{}

// Decide implements actor.Supervisor.
func (shardSupervisor) Decide(actor.Fault) actor.Decision { return actor.Resume() }

// SupervisesService keeps a leave from waiting for the actor, since the shard has its own hand-off.
func (shardSupervisor) SupervisesService() {}

// Receive handles one signal.
func (sa *shardActor) Receive(c *actor.Context[any], signal any) error {
	switch signal := signal.(type) {
	case wake:
		sa.applyUpdates()
		if sa.run == nil {
			sa.turnAway()
		}
	case catchUp:
		sa.applyUpdates()
		close(signal)
	case callsWaiting:
		sa.admitCalls()
	case alarm:
		sa.alarmAt = time.Time{}
	case sweep:
		sa.sweepScheduled = false
	}
	if sa.run != nil {
		sa.dispatch(c, signal)
	}
	return nil
}

var _ actor.Stopper[any] = (*shardActor)(nil)

// Stopped ends the run with the node, whose process may live on, and refuses the calls that wait.
func (sa *shardActor) Stopped(*actor.Context[any], error) {
	if sa.run != nil {
		sa.run.cancel()
		sa.turns.endRun()
		sa.behaviors.stop()
	}
	sa.shard.close()
}

// dispatch passes a signal to the parts of the run, and flushes what they have proposed.
func (sa *shardActor) dispatch(c *actor.Context[any], signal any) {
	switch signal.(type) {
	case wake:
		sa.behaviors.proposeParts()
		sa.turns.work()
		if sa.dueWorkGoesFirst() {
			sa.runDueWork(c)
		}
		sa.behaviors.drainBacklog()
		sa.runDueWork(c)
		sa.behaviors.live.passivateExcess()
	case gathered:
		sa.run.log.Gathered()
	case alarm:
		sa.runDueWork(c)
	case retryStarts:
		sa.behaviors.starts.retryAt = time.Now()
		sa.runDueWork(c)
	case sweep:
		sa.behaviors.live.passivateIdle(time.Now().Add(-sa.shard.rt.cfg.Idle))
	}
	sa.run.flush()
	if !sa.sweepScheduled && sa.behaviors.live.len() > 0 {
		sa.sweepScheduled = true
		c.After(sa.shard.rt.cfg.Idle/2+time.Millisecond, sweep{})
	}
}

// applyUpdates applies the backend's updates in their order.
func (sa *shardActor) applyUpdates() {
	u := sa.shard.read()
	for _, change := range u.runChanges {
		if change.run != 0 {
			sa.beginRun(change.run, change.state, change.store)
			continue
		}
		if sa.run != nil {
			sa.endRun(change.last)
		}
		sa.shard.returnQueued()
	}
	if sa.run != nil {
		sa.run.advance(u.progress)
	}
}

func (sa *shardActor) beginRun(number uint64, state *shardstate.State, store Store) {
	sa.run = newRun(sa.shard, number, state, store)
	sa.courier = &courier{run: sa.run, rt: sa.shard.rt}
	sa.turns = newTurnExecutor(sa.run)
	sa.behaviors = newBehaviorExecutor(sa.run, standIn{sa.run, sa.turns, sa.courier})
}

// endRun discards the parts. Their unfinished calls return to the router.
func (sa *shardActor) endRun(last Progress) {
	sa.run.advance(last)
	sa.run.end()
	sa.behaviors.endRun()
	sa.turns.endRun()
	sa.run, sa.courier, sa.turns, sa.behaviors, sa.ended = nil, nil, nil, nil, time.Now()
}

// admitCalls takes calls to behaviors from their queue, for one time slice. Between runs it takes none,
// because they belong to a run whose start is in the mailbox.
func (sa *shardActor) admitCalls() {
	defer func() { // also if a behavior calls runtime.Goexit
		if sa.shard.calls.reschedule() {
			sa.shard.mailbox.Tell(callsWaiting{})
		}
	}()
	for slice := (timeSlice{}); sa.run != nil && slice.next(); {
		m := sa.shard.calls.pop()
		if m == nil {
			return
		}
		sa.behaviors.admit(m)
		sa.run.flush()
	}
}

// turnAway disposes of the typed calls and the answers to sends that arrive between runs.
func (sa *shardActor) turnAway() {
	sa.shard.relay.take() // the next primary repeats these sends
	for _, m := range sa.shard.typedCalls.takeAll() {
		sa.shard.requeue(m, sa.ended)
	}
}

// dueWorkGoesFirst reports whether timers and starts get the log's free capacity before the backlog
// does. The two take turns, so that neither starves the other.
func (sa *shardActor) dueWorkGoesFirst() bool {
	if sa.behaviors.backlog.empty() || sa.run.log.Busy(Quorum) {
		return false
	}
	sa.dueWorkWentFirst = !sa.dueWorkWentFirst
	return sa.dueWorkWentFirst
}

// runDueWork does the work that no caller drives. Each step returns when it is due again.
func (sa *shardActor) runDueWork(c *actor.Context[any]) {
	sa.wakeAt(c, sa.behaviors.startQueued())
	sa.wakeAt(c, fireDueTimers(sa.run, sa.turns, sa.behaviors))
	sa.wakeAt(c, sa.courier.deliverDue())
	sa.wakeAt(c, forgetReceipts(sa.run))
	if sa.turns.clock.loaded {
		sa.turns.clock.check()
	}
	sa.wakeAt(c, sa.turns.maintainCache())
}

// wakeAt sets the alarm, unless at is zero or the alarm is set for an earlier time.
func (sa *shardActor) wakeAt(c *actor.Context[any], at time.Time) {
	if at.IsZero() || !sa.alarmAt.IsZero() && !at.Before(sa.alarmAt) {
		return
	}
	sa.alarmTimer.Stop()
	delay := max(0, time.Until(at))
	if !sa.shard.rt.cfg.SteadyClock {
		delay = min(delay, maxAlarmDelay)
	}
	sa.alarmAt, sa.alarmTimer = at, c.After(delay, alarm{})
}
