package actor

import (
	"errors"
	"fmt"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// InvokeUserMessage is called by the mailbox.
func (c *core) InvokeUserMessage(msg any) {
	if c.phase != running || c.ending {
		c.undelivered(msg, ErrStopped)
		return
	}
	if !c.up {
		c.begin() // which cannot fail: see launch
	}
	switch m := msg.(type) {
	case *request:
		c.msg, c.asked = m.msg, m.from
		c.sys.requests.put(m)
	case *pa.MessageEnvelope:
		c.msg, c.env, c.asked = m.Message, m, question{asker: m.Sender}
	case *signal:
		if m.gen == c.gen {
			m.run()
		}
		return
	case *asking:
		m.end()
		return
	default:
		c.msg = m
	}
	c.user = true
	if c.env == nil || len(c.env.Header) == 0 || !c.takeTraced() {
		c.take()
	}
	c.user = false
	c.drop()
}

// drop forgets the message in hand.
func (c *core) drop() {
	c.msg = nil
	if c.asked != (question{}) { // a pointer is written only if it must be: the garbage collector looks at each
		c.asked = question{}
	}
	if c.env != nil {
		c.env = nil
	}
}

// take handles the user message in hand.
func (c *core) take() {
	if c.x != nil && c.x.silence.watched {
		c.x.silence.broken(c.msg)
	}
	msg := c.msg
	switch _, end := msg.(*pa.PoisonPill); {
	case end && c.straight:
		c.poisoned()
		return
	case c.straight:
		c.h.take()
	default:
		c.dispatch()
	}
	if !c.asked.nobody() {
		c.autoRespond(msg)
	}
	if c.x != nil && c.x.silence.watched {
		c.x.silence.broken(msg) // it begins again when the message has been handled
	}
}

// autoRespond gives an asker who still waits the answer that some messages bring, or that
// its message was handled.
func (c *core) autoRespond(msg any) {
	if m, ok := msg.(pa.AutoRespond); ok && c.busy() {
		c.Respond(m.GetAutoResponse(c.shown()))
	}
	c.acknowledge()
}

// poisoned is the order to stop, come to its turn.
func (c *core) poisoned() {
	if c.ours() && c.straight {
		c.beginStop(false)
	} else { // its mailbox may want to see the order, or middleware has it in hand
		c.postSystem(stopMessage)
	}
}

// dispatch leads the message in hand through the middleware, if there is any.
func (c *core) dispatch() {
	switch {
	case c.plan.receive != nil:
		c.plan.receive(c.shown(), c.envelope())
	case c.plan.decorate != nil:
		c.shown().Receive(c.envelope())
	default:
		c.h.receive()
	}
}

// envelope is the message in hand in protoactor's form.
func (c *core) envelope() *pa.MessageEnvelope {
	if c.env == nil {
		c.env = &pa.MessageEnvelope{Message: c.msg, Sender: c.asked.pid()}
	}
	return c.env
}

// Receive is the inner end of the middleware, which may have changed the envelope.
func (c *core) Receive(env *pa.MessageEnvelope) {
	c.msg, c.env = env.Message, env
	if env.Sender != c.asked.asker {
		c.asked = question{asker: env.Sender}
	}
	if _, end := c.msg.(*pa.PoisonPill); end && c.user {
		c.poisoned()
		return
	}
	c.h.receive()
}

// InvokeSystemMessage is called by the mailbox.
func (c *core) InvokeSystemMessage(msg any) {
	switch m := msg.(type) {
	case *pa.Started:
		if !c.up && c.phase == running {
			c.begin()
		}
	case *pa.Stop:
		c.beginStop(m == giveUpMessage)
	case *pa.Restart:
		c.beginRestart()
	case resumed:
		c.resume()
	case *pa.Watch:
		c.addWatcher(m.Watcher)
	case *pa.Unwatch:
		if c.x != nil {
			c.x.watchers.Remove(m.Watcher)
		}
	case *pa.Terminated:
		c.terminated(m)
	case *pa.Failure:
		c.childFailed(m)
	case failuresSeen:
		if c.x != nil {
			c.x.forAll = nil
		}
	case *ticket:
		c.addTicket(m)
		c.superviseItself()
	default:
		c.sys.log.Warn("unknown system message", "actor", c.sys.format(c.self()), "type", fmt.Sprintf("%T", msg))
	}
}

// errNoReason stands for a failure without a reason.
var errNoReason = errors.New("actor: failed for no reason")

// EscalateFailure is called by the mailbox for what the cell did not catch: a panic
// of an actor, of middleware, of a continuation, and Goexit. A pa.Supervisor
// calls it for what the actor's children did.
func (c *core) EscalateFailure(reason, msg any) {
	if c.x != nil && c.x.quit {
		c.x.quit = false
		c.sys.log.Error("actor failed while stopping", "actor", c.sys.format(c.self()), "err", reason)
		if c.msg == nil { // else the next behavior has failed too, while the goroutine ended
			return
		}
	}
	err := c.asError(reason)
	bare, from := c.msg, c.asked
	if !c.user && from.nobody() { // else the question in hand is one from the stash
		bare, from = open(msg)
	}
	c.user = false
	typed := c.h.actor() == nil
	if typed || from.rep != nil || isAsker(from.pid()) { // a plain actor that asked would not know what to do with it
		from.fail(c, err)
	}
	c.drop()
	switch bare.(type) {
	case *signal, *asking: // no message, but what brings one
		bare = nil
	}
	defer func() {
		if r := recover(); r != nil {
			c.sys.log.Error("supervision panicked", "actor", c.sys.format(c.self()), "panic", fmt.Sprint(r))
		}
	}()
	c.fail(err, reason, bare)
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
	return &panicError{value: reason, stack: debug.Stack()}
}

// undelivered buries a message that the actor will not take.
func (c *core) undelivered(msg any, reason error) {
	bare, from := open(msg)
	if q, ok := msg.(*request); ok {
		c.sys.requests.put(q)
	}
	if isLetter(bare) {
		c.sys.DeadLetter(c.self(), from.pid(), bare, reason)
	}
}
