package actorroutine

import (
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding"
)

// failEvery is how many notes a plain room or a table receives for each error that it returns.
const failEvery = 50

// plainCounter is the movingCounter of the plain game.
type plainCounter struct {
	sharding.Movable[int64]
	named
}

func (b *plainCounter) Started(c *actor.Context[note]) error {
	b.audit.start(b.on(c.System()))
	b.runLoop(c)
	return nil
}

func (b *plainCounter) Stopped(c *actor.Context[note], cause error) { b.stopped(c.System(), cause) }

func (b *plainCounter) Receive(c *actor.Context[note], m note) error {
	b.audit.checkRunning(b.on(c.System()))
	b.audit.checkState(b.name, b.State)
	b.State++
	b.audit.receive(b.name, m)
	return nil
}

// plainRoom is the room of the plain game. It sends through the refs in its state, so the audit misses a
// note if one of them has not survived a move.
type plainRoom struct {
	sharding.Movable[roomState]
	named
}

type roomState struct {
	Count      int64
	Scoreboard actor.Ref[note]
	Members    map[string]actor.Ref[note] // by player
}

func (b *plainRoom) Started(c *actor.Context[note]) error {
	b.audit.start(b.on(c.System()))
	if b.State.Count == 0 {
		b.State.Scoreboard = b.scoreboard.Ref(c.System(), sharding.SingletonID)
		b.State.Members = map[string]actor.Ref[note]{}
	}
	b.report(c.System(), b.name, b.State.Scoreboard)
	return nil
}

func (b *plainRoom) Stopped(c *actor.Context[note], cause error) {
	b.stopped(c.System(), cause)
	b.report(c.System(), b.name, b.State.Scoreboard)
}

func (b *plainRoom) Receive(c *actor.Context[note], m note) error {
	b.audit.checkRunning(b.on(c.System()))
	b.audit.checkAuthor(c.System(), b.name, m)
	if m.Signed {
		b.State.Members[m.From] = m.Author
	}
	if member := b.State.Members[m.From]; !isClient(m.From) || !b.nodesLeave.Load() {
		member.Tell(b.audit.tellVia(b.name, m.From, routeOf(member)))
	}
	b.report(c.System(), b.name, b.State.Scoreboard)

	b.audit.checkState(b.name, b.State.Count)
	b.State.Count++
	b.audit.receive(b.name, m)
	if b.State.Count%failEvery == 0 {
		return errRequested
	}
	return nil
}

// routeOf names the node to which a ref leads. For a client's actor that is the gateway that passed the ref
// on, and notes through different gateways may overtake each other.
func routeOf(ref actor.Ref[note]) route {
	switch pid := ref.PID(); {
	case pid == nil:
		return "zero or unbound ref"
	case actor.IsTunnelAddress(pid.Address):
		return route(ref.System().Address())
	default:
		return route(pid.Address)
	}
}

// checkAuthor checks that the ref in a note belongs to the receiver's system.
func (a *audit) checkAuthor(sys *actor.System, receiver string, m note) {
	if m.Signed && m.Author.System() != sys {
		a.fail("unbound refs", "%s %v: %d", clock(time.Now()), stream{m.From, receiver, m.Route}, m.Number)
	}
}
