package actor

import (
	"errors"

	pa "github.com/asynkron/protoactor-go/actor"
)

// untypedCell is the cell of an untyped actor.
type untypedCell struct {
	core
	producer pa.ProducerWithActorSystem
	inner    pa.Actor
}

// CellProps makes Props that run an untyped actor on this package's runtime instead of protoactor's
// context. The actor still sees a pa.Context. Spawn it as usual, in a system from NewSystem or
// Adopt. On this runtime, sending and replying do not allocate, and messages that are still queued
// when the actor stops become dead letters. A watching parent gets one Terminated per child.
// Receive timeouts repeat, and stashed messages return in order with their senders. Continuations
// queue like messages, restarts back off, and no failure crashes the process.
//
// Pass middleware, decorators or a mailbox as opts, or apply protoactor's options to the result:
// Configure(pa.WithReceiverMiddleware(m)).
func CellProps(producer pa.Producer, opts ...SpawnOption) *pa.Props {
	spawn := func(s *System, id string, parent *pa.PID, p *spawnConfig) (*pa.PID, error) {
		return s.spawnUntyped(id, parent, func(*pa.ActorSystem) pa.Actor { return producer() }, p)
	}
	return propsFor(opts, spawn).Configure(pa.WithProducer(producer))
}

// CellFunc is CellProps for an actor without state.
func CellFunc(f pa.ReceiveFunc, opts ...SpawnOption) *pa.Props {
	return CellProps(func() pa.Actor { return f }, opts...)
}

var errNilActor = errors.New("the producer returned nil")

func (s *System) spawnUntyped(id string, parent *pa.PID, producer pa.ProducerWithActorSystem, p *spawnConfig) (*pa.PID, error) {
	c := &untypedCell{sys: s, producer: producer}
	if s.isRegistered(id) {
		return s.proto.NewLocalPID(id), pa.ErrNameExists
	}
	if err := c.incarnate(); err != nil {
		return nil, &SpawnError{Name: id, Err: err}
	}
	switch err := c.launch(s, id, parent, c, p, true); err {
	case nil:
	case ErrNameTaken:
		return s.proto.NewLocalPID(id), pa.ErrNameExists
	default:
		return nil, spawnError(id, err)
	}
	return c.self(), nil
}

func (c *untypedCell) incarnate() (err error) {
	defer recoverInto(&err)
	c.inner = nil
	c.inner = c.producer(c.sys.proto)
	if c.inner == nil {
		return errNilActor
	}
	return nil
}

func (c *untypedCell) actor() pa.Actor { return c.inner }

func (c *untypedCell) receiveDirect() {
	if c.inner != nil {
		c.inner.Receive(c.decoratedContext())
	}
}

func (c *untypedCell) receive() {
	if msg, ok := c.msg.(*pa.Terminated); ok && !c.isUserMsg && c.x != nil {
		delete(c.x.watched, c.sys.watchKey(msg.Who))
	}
	c.receiveDirect()
}

// handleWatchedTerminated is never called: an untyped actor receives Terminated at once, as in protoactor.
func (c *untypedCell) handleWatchedTerminated(*pa.Terminated) {}

func (c *untypedCell) release() { c.producer, c.inner = nil, nil }

func (c *untypedCell) stashCurrent() error { return c.pushStash() }

// replayDeferred delivers the stashed messages after a restart.
func (c *untypedCell) replayDeferred() {
	for c.stash != nil && c.canReceive() {
		t, ok := c.stash.next()
		if !ok {
			return
		}
		c.isUserMsg, c.msg, c.env, c.replyTo = true, t.msg, nil, t.replyTo
		c.core.handleUserMessage()
		c.isUserMsg = false
		c.clearCurrent()
	}
}

// stopsWithoutUserCode is false: an untyped actor receives Stopping and Stopped.
func (c *untypedCell) stopsWithoutUserCode() bool { return false }
