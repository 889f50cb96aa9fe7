package actor

import (
	"errors"
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// InvokeUserMessage is called by the mailbox.
func (c *core) InvokeUserMessage(msg any) {
	if c.phase != running || c.stopRequested {
		c.deadLetterStopped(msg)
		return
	}
	if c.isDraining() && !c.admit(msg) { // as part of the condition above, this slows tells by a third
		c.deadLetterStopped(msg)
		return
	}
	c.justRestarted = false
	if !c.started {
		c.handleStarted() // which cannot fail: see launch
	}
	switch m := msg.(type) {
	case *request:
		c.msg, c.replyTo = m.msg, m.from
		c.sys.requests.put(m)
	case *pa.MessageEnvelope:
		c.msg, c.env, c.replyTo = m.Message, m, replyTarget{asker: m.Sender}
	case *signal:
		if m.gen == c.gen {
			m.run()
			c.afterCallback()
		}
		return
	case *askContinuation:
		m.run()
		c.afterCallback()
		return
	case *queuedTerminated:
		c.h.handleWatchedTerminated((*pa.Terminated)(m))
		c.afterCallback()
		return
	case *queueEnd:
		(*queueCheck)(m).reachEnd()
		return
	default:
		c.msg = m
	}
	c.isUserMsg = true
	if c.env == nil || len(c.env.Header) == 0 || !c.handleTraced() {
		c.handleUserMessage()
	}
	if c.sup != nil {
		c.sup.served = !c.failed
	}
	c.isUserMsg = false
	c.clearCurrent()
}

func (c *core) clearCurrent() {
	c.msg = nil
	if c.replyTo != (replyTarget{}) { // a pointer is written only if it must be: the garbage collector looks at each
		c.replyTo = replyTarget{}
	}
	if c.env != nil {
		c.env = nil
	}
}

func (c *core) handleUserMessage() {
	if c.x != nil && c.x.idle.enabled {
		c.x.idle.touch(c.msg)
	}
	msg := c.msg
	switch _, end := msg.(*pa.PoisonPill); {
	case end && c.unfiltered:
		c.handlePoisonPill()
		return
	case c.unfiltered:
		c.h.receiveDirect()
	default:
		c.dispatch()
	}
	if !c.replyTo.isEmpty() {
		c.autoRespond(msg)
	}
	if c.x != nil && c.x.idle.enabled {
		c.x.idle.touch(msg) // the idle time starts again after the message
	}
}

// autoRespond sends the response of a pa.AutoRespond message, and an acknowledgement if one is
// wanted.
func (c *core) autoRespond(msg any) {
	if m, ok := msg.(pa.AutoRespond); ok && c.canReceive() {
		c.Respond(m.GetAutoResponse(c.decoratedContext()))
	}
	c.acknowledge()
}

func (c *core) handlePoisonPill() {
	if c.stopWaiters != nil {
		c.stopWaiters.reached = true
	}
	if c.postponeStop() {
		return
	}
	if c.hasDefaultMailbox() && c.unfiltered {
		c.beginStop(false)
	} else { // a custom mailbox may want to see the Stop, or middleware is still running
		c.postSystem(stopMessage)
	}
}

// dispatch leads the current message through the middleware, if there is any.
func (c *core) dispatch() {
	switch {
	case c.config.receive != nil:
		c.config.receive(c.decoratedContext(), c.envelope())
	case c.config.decorate != nil:
		c.decoratedContext().Receive(c.envelope())
	default:
		c.h.receive()
	}
}

// envelope is the current message in protoactor's form.
func (c *core) envelope() *pa.MessageEnvelope {
	if c.env == nil {
		c.env = &pa.MessageEnvelope{Message: c.msg, Sender: c.replyTo.pid()}
	}
	return c.env
}

// setEnvelope makes env the current message.
func (c *core) setEnvelope(env *pa.MessageEnvelope) {
	c.msg, c.env = env.Message, env
	if env.Sender != c.replyTo.asker {
		c.replyTo = replyTarget{asker: env.Sender}
	}
}

// Receive is the inner end of the middleware, which may have changed the envelope.
func (c *core) Receive(env *pa.MessageEnvelope) {
	c.setEnvelope(env)
	if _, end := c.msg.(*pa.PoisonPill); end && c.isUserMsg {
		c.handlePoisonPill()
		return
	}
	c.h.receive()
}

// InvokeSystemMessage is called by the mailbox.
func (c *core) InvokeSystemMessage(msg any) {
	switch m := msg.(type) {
	case *pa.Started:
		if c.awaitsStart() {
			c.handleStarted()
		}
	case *pa.Stop:
		if m == abortMessage && c.awaitsStart() {
			c.h.release() // so that it receives neither Started nor Stopped
		} else {
			c.startBefore(m)
		}
		c.beginStop(m == supervisorStopMessage)
	case *pa.Restart:
		c.beginRestart()
	case resumed:
		c.resume()
	case continueReplay:
		c.h.replayDeferred()
	case *pa.Watch:
		c.addWatcher(m.Watcher)
	case *pa.Unwatch:
		if c.x != nil {
			c.x.watchers.Remove(m.Watcher)
		}
	case *pa.Terminated:
		c.startBefore(m)
		c.handleTerminated(m)
	case *pa.Failure:
		c.startBefore(m)
		c.handleChildFailure(m)
	case failureBatchEnd:
		if c.x != nil {
			c.x.broadcasts = nil
		}
	case parentsRequest:
		c.handleParentsRequest(m.waiter)
	case drainCheck:
		c.handleDrainCheck()
	case *queueCheck:
		m.run()
	case *treeCheck:
		m.run()
	case passEnd:
		c.handlePassEnd()
	case retireRequest:
		c.retire()
	case stopperCheck:
		m.run(c)
	case *progressProbe:
		c.answerProbe(m)
	case *stopWaiter:
		c.addStopWaiter(m)
		c.superviseItself()
	default:
		c.sys.throttled.Warn("unknown system message", "actor", c.sys.format(c.self()), "type", fmt.Sprintf("%T", msg))
	}
}

// errNoReason stands for a failure without a reason.
var errNoReason = errors.New("actor: failed with a nil reason")

// EscalateFailure is called by the mailbox for what the cell did not catch: a panic
// of an actor, of middleware, of a continuation, and Goexit. A pa.Supervisor
// calls it for what the actor's children did.
func (c *core) EscalateFailure(reason, msg any) {
	if c.x != nil && c.x.ignoreGoexit {
		c.x.ignoreGoexit = false
		c.logError(stopFailed, c.asError(reason))
		if c.msg == nil { // else the next behavior has failed too, while the goroutine ended
			return
		}
	}
	err := c.asError(reason)
	bare, from := c.msg, c.replyTo
	if !c.isUserMsg && from.isEmpty() { // else the current message is an ask from the stash
		bare, from = unwrapEnvelope(msg)
	}
	fromMailbox := c.isUserMsg
	c.isUserMsg = false
	typed := c.h.actor() == nil
	if typed || from.replier != nil || isAsker(from.pid()) { // an untyped actor that asked would not expect a failure
		from.fail(c, err)
	}
	c.clearCurrent()
	switch bare.(type) {
	case *signal, *askContinuation, *queuedTerminated: // internal, not the user's message
		bare = nil
	}
	defer func() {
		if r := recover(); r != nil {
			c.logError("supervision panicked", newPanicError(r))
		}
	}()
	c.failAt(fromMailbox, err, reason, bare)
}

func (c *core) asError(reason any) error {
	switch r := reason.(type) {
	case nil:
		return errNoReason
	case *fault:
		return r
	case *panicError:
		return r
	case error:
		if r == mailbox.ErrGoexit {
			return r
		}
	}
	return newPanicError(reason)
}

// deadLetter reports a message that the actor will not handle.
func (c *core) deadLetter(msg any, reason error) {
	bare, from := unwrapEnvelope(msg)
	if q, ok := msg.(*request); ok {
		c.sys.requests.put(q)
	}
	if isUserMessage(bare) {
		c.sys.ServiceHandle().DeadLetter(c.self(), from.pid(), bare, reason)
	}
}
