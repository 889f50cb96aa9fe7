package actor

import (
	"fmt"
	"reflect"

	pa "github.com/asynkron/protoactor-go/actor"
)

// cell is a typed actor.
type cell[M any] struct {
	core     core // not embedded, or each importer would compile a wrapper for each of its methods
	new      func() Behavior[M]
	behavior Behavior[M] // nil between a restart's two halves
	ctx      Context[M]
}

// delivery is a message and its asker.
type delivery struct {
	msg     any
	replyTo replyTarget
	seq     uint64 // the position of a stashed message in the stash
}

// receive handles the current message.
func (c *cell[M]) receive() {
	if c.core.isUserMsg {
		c.receiveUser()
		return
	}
	switch msg := c.core.msg.(type) {
	case *pa.Started:
		c.start()
	case *pa.Restarting:
		c.handleRestarting()
	case *pa.Stopped:
		c.stopBehavior(c.lastCause())
	case *pa.Terminated:
		if c.core.queuesTerminated() {
			c.core.noteTerminated(msg)
		} else {
			c.handleWatchedTerminated(msg)
		}
	}
}

func (c *cell[M]) receiveUser() {
	if m, ok := c.typedMessage(); ok {
		c.invoke(m)
		c.afterMessage()
	}
}

// receiveDirect is receiveUser without recovery from panics.
func (c *cell[M]) receiveDirect() {
	m, ok := c.typedMessage()
	if !ok {
		return
	}
	if err := c.behavior.Receive(&c.ctx, m); err != nil {
		c.failMessage(err)
	} else {
		c.core.checkTimerFields(true)
	}
	c.afterMessage()
}

// typedMessage returns the current message as an M, or false if it is not for the behavior.
func (c *cell[M]) typedMessage() (m M, ok bool) {
	if m, ok = c.core.msg.(M); !ok {
		c.rejectType()
		return m, false
	}
	switch c.core.msg.(type) {
	case *pa.DeadLetterResponse, *pa.Touch, *pa.ReceiveTimeout: // protoactor's own
		return m, false
	}
	return m, true
}

// afterMessage replays what a message from the mailbox has unstashed.
func (c *cell[M]) afterMessage() {
	if c.core.stash != nil {
		replyTo := c.core.replyTo // the asker may still wait for an acknowledgement
		c.replayStash()
		c.core.replyTo = replyTo
	}
}

// rejectType dead-letters a message that is not an M, which only the untyped side can send.
func (c *cell[M]) rejectType() {
	switch c.core.msg.(type) {
	case *pa.DeadLetterResponse, *pa.Touch, *pa.ReceiveTimeout:
		return
	case pa.MessageBatch: // its members have been handled
		return
	}
	text := fmt.Sprintf("actor: accepts %v, not %T", reflect.TypeFor[M](), c.core.msg)
	err := withText(ErrMessageType, text)
	c.core.traceFailure(err)
	c.core.sys.ServiceHandle().DeadLetter(c.core.self(), c.core.replyTo.pid(), c.core.msg, err)
	c.core.replyTo = replyTarget{}
}

// invoke calls Receive with m, the current message.
func (c *cell[M]) invoke(m M) {
	if err := safeCall(func() error { return c.core.afterHandler(c.behavior.Receive(&c.ctx, m)) }); err != nil {
		c.failMessage(err)
	}
}

// failMessage reports a failure at the current message to the asker and the supervisor.
func (c *cell[M]) failMessage(err error) {
	c.core.traceFailure(err)
	c.core.replyTo.fail(&c.core, err)
	c.core.replyTo = replyTarget{}
	c.core.fail(err, nil, c.core.msg)
}

// handle is invoke for a message that does not come from the mailbox.
func (c *cell[M]) handle(t delivery) {
	m, _ := t.msg.(M) // a nil interface stays one
	c.core.msg, c.core.env, c.core.replyTo = t.msg, nil, t.replyTo
	if c.core.x != nil {
		c.core.x.trace = nil // that of the message that has unstashed this one
	}
	c.invoke(m)
	c.core.acknowledge()
	c.core.clearCurrent()
}

// handleAndReplay handles the message of a timer, and then what it has unstashed.
func (c *cell[M]) handleAndReplay(t *timer, m any) {
	if c.core.skipsTicks() {
		return
	}
	var successors *marker
	if t.marked {
		successors = &marker{typ: reflect.TypeOf(m)}
	}
	c.core.withMarker(successors, func() { c.handle(delivery{msg: m}) })
	c.replayStash()
}

// handleResult handles what a function of Go or AskThen returns, unless that is None.
func (c *cell[M]) handleResult(w *askWork, successors *marker, then func() M) {
	c.core.x.pending.callbacks--
	c.core.noResult, c.core.x.pending.inCallback = false, w
	c.core.withMarker(successors, func() {
		if m := then(); c.core.noResult {
			c.core.checkTimerFields(true)
		} else {
			c.handle(delivery{msg: m})
		}
	})
	if !c.core.failed {
		c.core.x.pending.finishCallback()
	}
	c.replayStash()
}

// start brings the behavior up, the first time or after a restart.
func (c *cell[M]) start() {
	if s, ok := c.behavior.(Starter[M]); ok {
		if err := safeCall(func() error { return s.Started(&c.ctx) }); err != nil {
			c.core.fail(err, nil, nil)
			return
		}
	}
	c.replayDeferred()
}

// replayDeferred delivers the unstashed messages.
func (c *cell[M]) replayDeferred() { c.replayStash() }

// handleRestarting ends the behavior that failed.
func (c *cell[M]) handleRestarting() {
	defer c.core.unwatchChildren()
	c.stopBehavior(c.lastCause())
}

// lastCause returns the failure that ends the behavior, or nil if it ends for another reason.
func (c *cell[M]) lastCause() error {
	if c.core.x == nil {
		return nil
	}
	return c.core.x.cause
}

// stopBehavior cancels the behavior's context, calls its Stopped and discards it.
func (c *cell[M]) stopBehavior(cause error) {
	c.core.endLifetime() // Stopped may wait for work to end
	defer func() {       // Stopped may call Goexit, as a test's FailNow does
		c.core.endBehavior()
		c.behavior = nil
	}()
	if c.behavior != nil {
		c.callStopped(cause)
	}
}

func (c *cell[M]) callStopped(cause error) {
	s, ok := c.behavior.(Stopper[M])
	if !ok {
		return
	}
	if err := safeCall(func() error { s.Stopped(&c.ctx, c.core.stopCause(cause)); return nil }); err != nil {
		c.core.logError(stopFailed, err)
	}
}

func (c *cell[M]) stopsWithoutUserCode() bool {
	_, ok := c.behavior.(Stopper[M])
	return !ok && c.core.stash == nil
}

func (c *cell[M]) currentBehavior() any { return c.behavior }

func (c *cell[M]) release() { c.new, c.behavior = nil, nil }

func (c *cell[M]) incarnate() (err error) {
	c.behavior, err = construct(c.new)
	return err
}

// actor is nil: a behavior is no pa.Actor.
func (c *cell[M]) actor() pa.Actor { return nil }
