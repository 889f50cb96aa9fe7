package router

import (
	"reflect"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/mailbox"
)

// entityState is the lifecycle state of an entity on this node.
type entityState uint8

const (
	idle     entityState = iota // does not run
	starting                    // is being spawned
	running
	paused   // the node has no lease, so messages from the mailbox are set aside
	stopping // was told to stop: messages wait for the next run
)

// entity is one run of an entity on this node, from its start to its end. It is the actor's mailbox, and
// sees each message before the actor does. Its size is a multiple of the cache line, and senders write only
// to the first line.
type entity struct {
	mailbox.Box
	cell
	tokens   *Tokens
	queue    *queue
	activity activity
	flags    stopFlags // under the lock

	// Owned by the actor's goroutine.
	paused        bool            // it waits for the lease
	stopping      bool            // it was told to stop
	started       bool            // its behavior has started
	gotMessage    bool            // it was given a message, a timer's tick, or a result of Go or AskThen
	gotTerminated bool            // it was given a Terminated for an actor that it watches
	measureNext   bool            // the next message is timed
	failed        bool            // its behavior waits for a restart
	owingSince    uint32          // since when only unanswered asks have kept it from passivating, or 0
	unhandled     []any           // messages set aside, in order; during a call, the lock guards it
	state         *shardpb.Entity // the state to restore at the start, and later the snapshot to move; may be nil
	fault         *actor.Fault    // the fault that keeps it from starting
}

// stopFlags record why an entity is stopping, and the progress of the stop.
type stopFlags uint8

const (
	moving stopFlags = 1 << iota // its slot moves
	stopsItself
	stateFinal      // see [entity.finalizeState]
	ended           // its actor has ended, and it is emptying its mailbox
	awaitsCallbacks // see [entity.continueFinishing]; it gets messages, and must not be detached
	stayed          // it has canceled a stop; see [entity.cancelStop]
)

// has reports whether a flag is set. Callers hold the lock.
func (e *entity) has(f stopFlags) bool { return e.flags&f != 0 }

// cell is an actor as its mailbox sees it.
type cell interface {
	pa.MessageInvoker
	mailbox.Refuser
	attachments
	HasAttachments() bool
	PendingWork() (works, owes bool)
	AwaitsResults() bool
	CheckOwn(msg any) error
	TakeStash() []any
	HasLiveParts() bool
}

// Package actor finds these methods by type assertion.
var _ interface {
	AddAdapter(*pa.PID, reflect.Type)
	Close(func(any))
	CountWork(int32)
	Discard(func(any) bool)
	EntityName() (kind, id string)
	LogAttrs() []any
	MayBeReplaced() bool
	PostBehindTells(any, string)
	Postpone(any) bool
	ReportUnfinishedChildren()
	StopIsOverdue() bool
	StopIsPlanned() bool
} = (*entity)(nil)

// RegisterHandlers puts the entity between the mailbox and the actor.
func (e *entity) RegisterHandlers(to pa.MessageInvoker, d pa.Dispatcher) {
	e.cell = to.(cell)
	e.Box.RegisterHandlers(e, d)
}

// LogAttrs names the entity where package actor logs its failure.
func (e *entity) LogAttrs() []any { return []any{"kind", e.queue.slot.kind, "id", e.queue.id} }

// Close is called when the actor has ended. The messages in its mailbox return to the queue instead of
// becoming dead letters.
func (e *entity) Close(func(any)) {
	e.queue.arrival = nil
	e.queue.behavior = nil
	e.queue.saver.end()
	e.finalizeState()
	e.closeSubscriptions()
	e.awaitWorkAfterStop()
	e.queue.saver.awaitLastWrite()
	e.tokens.handleEntityStopped(e)
}

// PostSystemMessage records when an entity stops itself, which discards its state. A stop for a move may
// already be ahead in the mailbox, and must not save that state.
func (e *entity) PostSystemMessage(msg any) {
	if _, stop := msg.(*pa.Stop); stop {
		e.queue.lock()
		e.flags |= stopsItself
		e.queue.unlock()
	}
	e.Box.PostSystemMessage(msg)
}

// isMoving reports whether the entity will continue on another node.
func (e *entity) isMoving() bool {
	e.queue.lock()
	defer e.queue.unlock()
	return e.has(moving) && !e.has(stopsItself)
}

// StopIsPlanned reports whether the children of a stopping entity may finish their queued messages. That is
// so in a move or passivation, as long as the node has its lease.
func (e *entity) StopIsPlanned() bool {
	e.queue.lock()
	planned := !e.has(stopsItself) && !e.queue.dropped
	e.queue.unlock()
	return planned && !e.tokens.stopped.Load() && e.tokens.mayAct()
}

// InvokeSystemMessage handles the router's signals, and records a stop. Started, Restart and Terminated run
// user code, so they wait for the lease like user messages.
func (e *entity) InvokeSystemMessage(msg any) {
	switch msg := msg.(type) {
	case inspectSignal:
		msg <- e.readContents()
		return
	case measureSignal:
		msg <- e.stateSize()
		return
	case saverSignal:
		msg()
		return
	case resumeSignal:
		e.resume()
		return
	case detachSignal:
		e.detachItself()
		return
	case *pa.Stop:
		if e.postponeStop() || e.cancelStop() {
			return
		}
		e.keepStash()
		e.stopping = true
		e.resume() // the stop waits for the children, whose Terminated may have been set aside
	case *pa.Started, *pa.Restart, *pa.Terminated:
		if !e.stopping && e.mustPause() {
			e.pause(msg)
			return
		}
	}
	e.beginCall()
	defer e.endCall()
	meter.Run(e, func() { e.cell.InvokeSystemMessage(msg) })
	e.pinIfAttached()
}

// InvokeUserMessage passes a message to the actor, or sets it aside if the entity is stopping or has no
// lease.
func (e *entity) InvokeUserMessage(msg any) {
	switch mark := msg.(type) {
	case arrivalStamp:
		e.recordWait(mark)
		return
	case countMark:
		if !e.stopping { // a stopping entity does not handle the message, and requeue resets the count
			e.queue.inMailbox.Add(-1)
		}
		return
	}
	switch mark, isIdleCheck := msg.(idleCheck); {
	case isIdleCheck:
		e.passivateIfIdle(uint32(mark))
	case e.stopping:
		e.unhandled = append(e.unhandled, msg)
	case e.mustPause():
		e.pause(msg)
	case e.awaitsOnlyCallbacks(msg):
		e.handleIfAwaited(msg)
	case msg == replaySignal{}:
		e.replayOne()
	case len(e.unhandled) > 0:
		e.unhandled = append(e.unhandled, msg)
		e.PostUserMessage(replaySignal{})
	default:
		e.handle(msg)
	}
}

// handle gives the actor a message.
func (e *entity) handle(msg any) {
	if marker, ok := msg.(*shardpb.Arrived); ok {
		e.handleArrived(marker)
		return
	}
	if e.queue.finish != nil {
		defer e.finishMessage(msg)
		if e.wouldOvertake(msg) {
			return
		}
	}
	handle, measured := e.judge(msg)
	if !handle {
		return
	}
	if measured {
		defer func() { e.queue.gate.Finished(time.Now()) }()
	}
	if (!e.gotMessage || e.owingSince != 0) && isUserMessage(msg) {
		e.gotMessage, e.owingSince = true, 0
	}
	if !e.gotMessage {
		_, e.gotMessage = msg.(mailbox.Carrier)
	}
	e.queue.saver.touch()
	e.beginCall()
	defer e.endCall()
	meter.Run(e, func() {
		if e.measureNext {
			e.invokeTimed(msg)
		} else {
			e.cell.InvokeUserMessage(msg)
		}
	})
	e.touchAfter(msg)
	e.pinIfAttached()
}

// mustPause reports whether the behavior must not be called now. It checks the lease against the real
// clock.
func (e *entity) mustPause() bool { return e.paused || !e.tokens.mayAct() }
