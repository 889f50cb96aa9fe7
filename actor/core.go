package actor

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// phase is the lifecycle state of a cell.
type phase uint8

const (
	running    phase = iota
	restarting       // waits for its children to end, then begins anew
	stopping         // waits for its children to end, then ends
	stopped
)

// core is the cell of an actor: what protoactor splits into its actorContext and
// its ActorProcess. It is the actor's pa.Context and pa.Supervisor and what its
// mailbox invokes; [process] is the same memory as a pa.Process. What kinds of
// cells differ in is the handler: [cell] for typed actors, [untypedCell] for others.
//
// All fields are owned by the goroutine that runs the mailbox, except those that
// do not change after the spawn, and dead.
type core struct {
	// Senders read this cache line, and it is rarely written.
	sys    *System
	name   *string                // its id, nil if it is anonymous
	num    uint64                 // what makes an anonymous actor's id
	pid    atomic.Pointer[pa.PID] // the actor's own, made on first use
	parent *pa.PID                // of a cell, of a plain protoactor actor, or of the guardian
	config *spawnConfig
	custom *customMailbox // used in place of box, if the actor was given a mailbox
	dead   atomic.Bool    // unregistered; holders of the process must look the id up again
	gen    uint32         // counts behaviors; signals and asks of an earlier one are stale

	// The mailbox begins with the line that senders write, and continues with one
	// that is the runner's alone, as is all that follows.
	box mailbox.Box

	started       bool // Started was handled
	stopRequested bool // Stop was called: nothing but stopping follows
	failed        bool // waiting for the supervisor's decision
	isUserMsg     bool // the current message comes from the user queue
	noResult      bool // None was called
	justRestarted bool // nothing was taken from the user queue since a restart
	phase         phase
	// unfiltered means that no middleware or decorator stands between mailbox and handler.
	unfiltered  bool
	terminated  atomic.Bool // Stopped has run and the mailbox is closed
	anonIndex   uint32      // in its anonymousShard; under that one's lock
	h           handler
	msg         any // the current message, without its envelope
	env         *pa.MessageEnvelope
	replyTo     replyTarget
	stopWaiters *stopWaiter  // a linked list
	sup         *supervision // set at the first failure and never replaced
	stash       *stash       // nil if nothing was ever stashed
	x           *extra       // what most actors never need
}

// handler is the part of a cell that differs between typed and untyped actors.
type handler interface {
	// actor is what pa.Context.Actor shows.
	actor() pa.Actor
	// receive handles core.msg, which is a lifecycle message unless core.isUserMsg is set.
	receive()
	// receiveDirect is receive for a user message straight from the mailbox, which recovers from
	// panics itself. Recovering at each message would cost more than all the rest.
	receiveDirect()
	// handleWatchedTerminated handles a queuedTerminated.
	handleWatchedTerminated(*pa.Terminated)
	// incarnate makes a new behavior for a restart.
	incarnate() error
	// replayDeferred is called when the actor has recovered from a failure, and for continueReplay.
	replayDeferred()
	// stashCurrent stashes the current message.
	stashCurrent() error
	// stopsWithoutUserCode reports whether stopping the actor calls none of the user's code.
	stopsWithoutUserCode() bool
	// release drops the references to the user's state, since refs keep the cell after it stops.
	release()
}

// extra holds the state that most actors never need. It is allocated on first use.
type extra struct {
	children       pa.PIDSet
	watchers       pa.PIDSet
	watched        map[string]watchEntry // by watchKey
	watchedAtStop  map[string]watchEntry // what unwatchAll has removed; an entity takes these along
	escalated      []*pa.PID             // children whose failure became this actor's
	broadcasts     map[any]func()        // by system message, until failureBatchEnd: see broadcastOnce
	asks           map[uint64]struct{}
	askSpans       map[*sendSpan]struct{} // of the calls of AskThen whose callbacks have not run
	pending        pendingWork
	timers         *timers
	drain          *drain // nil unless a graceful stop has to wait
	idle           idleTracker
	failureCounts  map[failureKind]int
	cause          error // the failure from which the actor has not recovered
	ignoreGoexit   bool  // a stopping behavior or a child's supervisor called Goexit
	restartStats   *pa.RestartStatistics
	receiveTimer   receiveTimer
	exts           contextExtensions
	decorated      pa.Context // what decorators made of the core
	forwardedAsker *pa.PID    // Forward has left its acknowledgement to the next actor
	lastTarget     *pa.PID    // of Request
	lastTargetCore *core      // cached cell of lastTarget

	trace    context.Context // of the current message; nil if that is not traced
	lifetime context.Context // nil until asked for
	cancel   context.CancelFunc
	logger   *slog.Logger
}

// self is the actor's own PID. Any goroutine may call it.
func (c *core) self() *pa.PID {
	if pid := c.pid.Load(); pid != nil {
		return pid
	}
	pid := c.sys.proto.NewLocalPID(c.id())
	if c.name == nil {
		return c.sys.anonymous.publishPID(c, pid)
	}
	c.pid.CompareAndSwap(nil, pid)
	return c.pid.Load()
}

// id returns the Id of the actor's PID. Any goroutine may call it.
func (c *core) id() string {
	if c.name == nil {
		return c.sys.anonymousID(c.num) + c.orderKeySuffix()
	}
	return *c.name
}

func (c *core) extra() *extra {
	if c.x == nil {
		c.x = &extra{}
	}
	return c.x
}

// signal is a message of this package to one of its actors. It runs in the actor,
// if the behavior that it was meant for is still there.
type signal struct {
	internalMessage
	gen     uint32
	run     func()
	carried any // a timer's message
}

var (
	_ mailbox.Carrier = (*signal)(nil)
	_ mailbox.Exempt  = internalMessage{}
	_ mailbox.Refuser = (*core)(nil)
)

// Carried returns the message by which a priority mailbox ranks the signal.
func (s *signal) Carried() any { return s.carried }

// internalMessage is embedded in the messages that this package sends to its own actors.
type internalMessage struct{}

// IgnoreDeadLetterLogging tells protoactor that losing one is nothing to log.
func (internalMessage) IgnoreDeadLetterLogging() {}

// ExemptFromLimit keeps a full mailbox from dropping the actor's own timers and results.
func (internalMessage) ExemptFromLimit() {}

// NotInfluenceReceiveTimeout keeps a signal from resetting idle timers.
func (internalMessage) NotInfluenceReceiveTimeout() {}

// customMailbox is a mailbox given by WithMailbox.
type customMailbox struct{ pa.Mailbox }

// hasDefaultMailbox reports whether the actor uses the embedded mailbox, whose messages no other
// code sees.
func (c *core) hasDefaultMailbox() bool { return c.custom == nil }

// queue is the mailbox, for those who count its messages.
func (c *core) queue() messageCounter {
	if c.custom == nil {
		return &c.box
	}
	return c.custom
}

// The optional methods of a custom mailbox. A [mailbox.Box] has them all, and so has a mailbox that embeds one.
type (
	acquirer interface {
		Acquire() bool
		Release()
	}
	backPressurer   interface{ BackPressures() bool }
	closableMailbox interface{ Close(each func(any)) }
	discarder       interface{ Discard(void func(any) bool) }
	loadReporter    interface{ Load() int }
)

var _ interface {
	acquirer
	backPressurer
	closableMailbox
	discarder
	loadReporter
} = (*mailbox.Box)(nil)

// backPressures reports whether senders may wait for room in the mailbox.
func (c *core) backPressures() bool {
	if c.hasDefaultMailbox() {
		return false
	}
	b, ok := c.custom.Mailbox.(backPressurer)
	return ok && b.BackPressures()
}

// postUser queues a message for the actor. Any goroutine may call it.
func (c *core) postUser(msg any) {
	if c.custom == nil {
		c.box.PostUserMessage(msg)
	} else {
		c.custom.PostUserMessage(msg)
	}
}

// postSystem queues a message ahead of all others. Any goroutine may call it.
func (c *core) postSystem(msg any) {
	if c.custom == nil {
		c.box.PostSystemMessage(msg)
	} else {
		c.custom.PostSystemMessage(msg)
	}
}

// discardStale removes the messages that timers, Go, asks and watches of earlier behaviors left in the
// mailbox. An actor that cannot start never handles them, and each attempt would add more. It
// returns how many such messages belong to the present behavior.
func (c *core) discardStale() (own int) {
	b, ok := any(&c.box).(discarder)
	if c.custom != nil {
		b, ok = c.custom.Mailbox.(discarder)
	}
	if ok {
		b.Discard(func(msg any) bool {
			var gen uint32
			switch m := msg.(type) {
			case *signal:
				gen = m.gen
			case *askContinuation:
				gen = m.gen
			case *queuedTerminated:
				if _, watched := c.watchEndedBy((*pa.Terminated)(m)); !watched {
					return true
				}
				gen = c.gen
			default:
				return false
			}
			if gen == c.gen {
				own++
			}
			return gen != c.gen
		})
	}
	return own
}

// closeMailbox ends the mailbox; what is in it becomes dead letters.
func (c *core) closeMailbox() {
	if c.custom == nil {
		c.box.Close(c.deadLetterStopped)
		return
	}
	if b, ok := c.custom.Mailbox.(closableMailbox); ok {
		b.Close(c.deadLetterStopped)
	} else { // it may be suspended, and would keep what it has
		c.postSystem(resumeMessage)
	}
}

func (c *core) deadLetterStopped(msg any) {
	c.noteDropped(msg)
	c.deadLetter(msg, ErrStopped)
}

// Refuse is called by the mailbox, on the sender's goroutine.
func (c *core) Refuse(msg any, reason error) {
	if errors.Is(reason, mailbox.ErrFull) {
		c.warnOfDrops()
	}
	c.deadLetter(msg, mailboxError(reason))
}

// mailboxError puts a mailbox's reason in this package's terms.
func mailboxError(err error) error {
	switch {
	case errors.Is(err, mailbox.ErrFull):
		return withText(ErrMailboxFull, err.Error())
	case errors.Is(err, mailbox.ErrClosed):
		return ErrStopped
	}
	return err
}

// postFunc runs f in the actor, behind what is queued.
func (c *core) postFunc(f func()) { c.postUser(&signal{gen: c.gen, run: f}) }

// canReceive reports whether the behavior may be called.
func (c *core) canReceive() bool { return c.phase == running && !c.stopRequested && !c.failed }

// lifetime returns a context that is done when the behavior ends, the actor's parent interrupts it,
// or the context given by WithContext is done.
func (c *core) lifetime() context.Context {
	x := c.extra()
	if x.lifetime != nil && x.lifetime.Err() != nil { // the parent's: see WithContext
		c.endLifetime()
	}
	if x.lifetime == nil {
		parent := context.Background()
		if c.config.parentContext != nil {
			parent = c.config.parentContext()
		}
		ctx, cancel := context.WithCancel(parent)
		x.lifetime, x.cancel = ctx, c.cancelOnInterrupt(cancel)
	}
	return x.lifetime
}

// endLifetime may come before the rest of endBehavior: Stopped may wait for work.
func (c *core) endLifetime() {
	if c.x != nil && c.x.cancel != nil {
		c.x.cancel()
		c.x.lifetime, c.x.cancel = nil, nil
	}
}

// endBehavior cancels the behavior's context, timers and asks, and makes its signals stale.
func (c *core) endBehavior() {
	c.gen++
	if c.x == nil {
		return
	}
	c.endLifetime()
	c.x.timers.stop()
	c.x.timers = nil
	c.x.receiveTimer = receiveTimer{}
	c.cancelAsks()
	c.dropCallbacks()
}
