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

// CellProps makes the Props of an untyped actor that runs on this package's cell
// in place of protoactor's own context; the actor sees a pa.Context all the same.
// It is spawned as any other, in a system that was made by NewSystem or brought in
// by Adopt. What it gains: no garbage for sending and answering; what is left in
// its mailbox at the end becomes dead letters; a watching parent hears of a child's
// end once; receive time-outs repeat; stashed messages come back in order and with
// their senders; continuations take their turn; restarts back off; nothing of it
// ends the process.
//
// Middleware, decorators, a mailbox and the like are given as options here, or to the
// result by protoactor's own: Configure(pa.WithReceiverMiddleware(m)).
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
	c := &untypedCell{core: core{sys: s}, producer: producer}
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
	if c.inner = c.producer(c.sys.proto); c.inner == nil {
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
