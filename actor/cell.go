package actor

import (
	"fmt"
	"reflect"

	pa "github.com/asynkron/protoactor-go/actor"
)

// cell is a typed actor.
type cell[M any] struct {
	core
	new      func() Behavior[M]
	behavior Behavior[M] // nil between a restart's two halves
	ctx      Context[M]
}

// turn is a message and who asked it.
type turn struct {
	msg   any
	asked question
	age   uint64 // of one that was stashed: its place among them
}

// receive takes what the cell has in hand.
func (c *cell[M]) receive() {
	if c.user {
		c.receiveUser()
		return
	}
	switch msg := c.msg.(type) {
	case *pa.Started:
		c.start()
	case *pa.Restarting:
		c.restarting()
	case *pa.Stopped:
		c.endTurns(c.lastCause())
	case *pa.Terminated:
		c.gone(msg)
	}
}

func (c *cell[M]) receiveUser() {
	if m, ok := c.accept(); ok {
		c.run(m)
		c.after()
	}
}

// take is receiveUser without a guard.
func (c *cell[M]) take() {
	m, ok := c.accept()
	if !ok {
		return
	}
	if err := c.behavior.Receive(&c.ctx, m); err != nil {
		c.failAt(err)
	}
	c.after()
}

// accept is the message in hand if the behavior takes it.
func (c *cell[M]) accept() (m M, ok bool) {
	if m, ok = c.msg.(M); !ok {
		c.refuse()
		return m, false
	}
	switch c.msg.(type) {
	case *pa.DeadLetterResponse, *pa.Touch, *pa.ReceiveTimeout: // protoactor's own
		return m, false
	}
	return m, true
}

// after is what follows a message from the mailbox.
func (c *cell[M]) after() {
	if c.kept != nil {
		asked := c.asked // who may wait for an acknowledgement still
		c.replayStash()
		c.asked = asked
	}
}

// refuse is for what only the untyped side can send.
func (c *cell[M]) refuse() {
	switch c.msg.(type) {
	case *pa.DeadLetterResponse, *pa.Touch, *pa.ReceiveTimeout:
		return
	case pa.MessageBatch: // its members have been handled
		return
	}
	text := fmt.Sprintf("actor: accepts %v, not %T", reflect.TypeFor[M](), c.msg)
	c.sys.DeadLetter(c.self(), c.asked.pid(), c.msg, explain(ErrMessageType, text))
	c.asked = question{}
}

// run has the behavior take the message in hand, whose typed form is m.
func (c *cell[M]) run(m M) {
	if err := guarded(func() error { return c.behavior.Receive(&c.ctx, m) }); err != nil {
		c.failAt(err)
	}
}

// failAt is a failure at the message in hand.
func (c *cell[M]) failAt(err error) {
	c.traceFailure(err)
	c.asked.fail(&c.core, err)
	c.asked = question{}
	c.fail(err, nil, c.msg)
}

// handle is run for a message that does not come from the mailbox.
func (c *cell[M]) handle(t turn) {
	m, _ := t.msg.(M) // a nil interface stays one
	c.msg, c.env, c.asked = t.msg, nil, t.asked
	if c.x != nil {
		c.x.trace = nil // that of the message that has unstashed this one
	}
	c.run(m)
	c.acknowledge()
	c.drop()
}

// handleThen is handle for what a signal brings.
func (c *cell[M]) handleThen(m any) {
	c.handle(turn{msg: m})
	c.replayStash()
}

// bring handles what a function of Go or AskThen returns, unless that is None.
func (c *cell[M]) bring(then func() M) {
	c.none = false
	if m := then(); !c.none {
		c.handle(turn{msg: m})
	}
	c.replayStash()
}

// start brings the behavior up, the first time or after a restart.
func (c *cell[M]) start() {
	if s, ok := c.behavior.(Starter[M]); ok {
		if err := guarded(func() error { return s.Started(&c.ctx) }); err != nil {
			c.fail(err, nil, nil)
			return
		}
	}
	c.goOn()
}

// goOn tells what happened while the actor waited for its supervisor, and then
// hands out what was stashed.
func (c *cell[M]) goOn() {
	for c.x != nil && len(c.x.gone) > 0 && c.busy() {
		g := *c.x.gone[0]
		if c.x.gone = c.x.gone[1:]; g.PID != nil {
			c.x.untell(c.sys.key(g.PID))
			c.tellGone(g)
		}
	}
	c.replayStash()
}

// restarting ends the behavior that failed.
func (c *cell[M]) restarting() {
	defer c.disown()
	c.endTurns(c.lastCause())
}

// lastCause is why the behavior ends: nil unless it is for its failure.
func (c *cell[M]) lastCause() error {
	if c.x == nil {
		return nil
	}
	return c.x.cause
}

// endTurns is the end of a behavior.
func (c *cell[M]) endTurns(cause error) {
	c.endLifetime() // Stopped may wait for work to end
	defer func() {  // Stopped may call Goexit, as a test's FailNow does
		c.endBehavior()
		c.behavior = nil
	}()
	if c.behavior != nil {
		c.stopBehavior(cause)
	}
}

func (c *cell[M]) stopBehavior(cause error) {
	s, ok := c.behavior.(Stopper[M])
	if !ok {
		return
	}
	if err := guarded(func() error { s.Stopped(&c.ctx, cause); return nil }); err != nil {
		c.sys.log.Error("actor failed while stopping", "actor", c.sys.format(c.self()), "err", err)
	}
}

func (c *cell[M]) endsSilently() bool {
	_, ok := c.behavior.(Stopper[M])
	return !ok && c.kept == nil
}

func (c *cell[M]) release() { c.new = nil }

func (c *cell[M]) incarnate() (err error) {
	c.behavior, err = construct(c.new)
	return err
}

// actor is nil: a behavior is no pa.Actor.
func (c *cell[M]) actor() pa.Actor { return nil }
