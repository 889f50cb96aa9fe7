package actorroutine

import (
	"encoding/json"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

const (
	tickPeriod = time.Second
	breakEvery = 25                     // notes that a table handles between its breaks
	breakTime  = 400 * time.Millisecond // in which it stashes all notes
	turnTime   = 700 * time.Millisecond // after which a plain table's timeout fires
)

// cue is the purpose of a note to a table or a guest, if it has one.
type cue string

const (
	tick     cue = "tick"
	endBreak cue = "end of break"
	timeout  cue = "timeout"
	seat     cue = "seat"   // a guest asks to be watched
	pack     cue = "pack"   // a guest is about to stop
	depart   cue = "depart" // its last note
)

// table has timers, watches, a subscription and a stash. It sets each up once, in a handler, and so depends on
// moves and restarts to keep them.
type table struct{ named }

type tableState struct {
	Opened  time.Time // when it subscribed and began to tick
	Ticks   int
	Count   int64
	OnBreak bool
}

func (b table) Started(c *actor.Context[note]) error {
	b.audit.start(b.on(c.System()))
	return nil
}

func (b table) Stopped(c *actor.Context[note], cause error) { b.stopped(c.System(), cause) }

func (b table) Terminated(c *actor.Context[note], who actor.Gone) error {
	b.audit.checkRunning(b.on(c.System()))
	b.audit.endWatch(b.name, who)
	return nil
}

func (b table) receive(c *actor.Context[note], s *tableState, m note) error {
	b.audit.checkRunning(b.on(c.System()))
	if s.Opened.IsZero() {
		if err := news.Subscribe(clusterd.NodeOf(c.System()), c.Self()); err != nil {
			return err
		}
		s.Opened = time.Now()
		c.Every(tickPeriod, note{Cue: tick})
	}
	b.audit.addTable(b.name)
	if m.Cue == depart {
		b.audit.depart(stream{m.From, b.name, m.Route})
	}
	switch {
	case m.Cue == tick:
		s.Ticks++
		b.audit.tick(b.name, s.Ticks, s.Opened)
	case m.Cue == timeout:
		b.audit.fireTimer(b.name, m)
	case m.Cue == endBreak:
		b.audit.fireTimer(b.name, m)
		s.OnBreak = false
		c.Unstash()
	case s.OnBreak:
		return c.Stash()
	default:
		return b.handle(c, s, m)
	}
	return nil
}

func (b table) handle(c *actor.Context[note], s *tableState, m note) error {
	b.audit.checkState(b.name, s.Count)
	s.Count++
	b.audit.receive(b.name, m)
	if m.Cue == seat {
		b.seatGuest(c, m)
	}
	if s.Count%breakEvery == 0 {
		s.OnBreak = true
		c.After(breakTime, b.audit.setTimer(b.name, endBreak, breakTime))
	}
	if s.Count%failEvery == 0 {
		return errRequested
	}
	return nil
}

// seatGuest watches a guest, and replies to it behind a series of tells.
func (b table) seatGuest(c *actor.Context[note], m note) {
	guest := must(actor.ParseRef[note](c.System(), m.ReplyTo))
	b.audit.beginWatch(stream{m.From, b.name, m.Route}, m.ReplyTo)
	c.Watch(guest)
	for range series {
		guest.Tell(b.audit.tellVia(b.name, m.From, m.Route))
	}
	reply := b.audit.tellVia(b.name, m.From, m.Route)
	reply.Slow = false // so that it would overtake them
	c.Reply(reply)
}

// moverTable is a table with a Mover of its own.
type moverTable struct {
	table
	state tableState
}

func (b *moverTable) Receive(c *actor.Context[note], m note) error { return b.receive(c, &b.state, m) }

func (b *moverTable) Snapshot() (proto.Message, error) {
	return wrapperspb.Bytes(must(json.Marshal(b.state))), nil
}

func (b *moverTable) Restore(m proto.Message) error {
	return json.Unmarshal(m.(*wrapperspb.BytesValue).Value, &b.state)
}

// plainTable is the table of the plain game. Each tell also replaces its timeout, through the Timer in its state.
type plainTable struct {
	sharding.Movable[plainTableState]
	table
}

type plainTableState struct {
	Table   tableState
	Timeout actor.Timer
	Number  int // of the timeout's note
}

func (b *plainTable) Receive(c *actor.Context[note], m note) error {
	s := &b.State
	if m.Route == direct {
		s.Timeout.Stop()
		b.audit.stopTimer(s.Number)
		next := b.audit.setTimer(b.name, timeout, turnTime)
		s.Timeout, s.Number = c.After(turnTime, next), next.Number
	}
	return b.receive(c, &s.Table, m)
}
