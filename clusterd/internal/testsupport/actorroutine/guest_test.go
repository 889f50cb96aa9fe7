package actorroutine

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
)

const (
	series    = 3                     // tells that precede a reply or a Terminated
	maxVisit  = 3 * time.Second       // how long a guest stays
	guestTime = 50 * time.Millisecond // that a guest needs for each of its last messages
)

// guest is a spawned actor that a table watches. In the audit it has its player's name, and a route of its own.
type guest struct {
	*game
	toTable stream
	table   actor.Ref[note]
	seated  func() // is called once the table has replied, or never will
}

// visit sends a guest to a table. If ctx ends first, the guest still has messages to handle when its node leaves.
func (p *player) visit(ctx context.Context, id string) {
	p.guests++
	name, stay := fmt.Sprint(p.name, "-guest", p.guests), time.Duration(p.rnd.Int64N(int64(maxVisit)))
	seated := make(chan struct{})
	b := &guest{
		game: p.game, toTable: stream{p.name, entityName(p.tables.Name, id), route(name)},
		table: p.tables.Ref(p.sys, id), seated: sync.OnceFunc(func() { close(seated) }),
	}
	ref := must(actor.Spawn(p.sys, name, func() actor.Behavior[note] { return b }))
	p.active.Go(func() {
		<-seated
		sleep(ctx, stay)
		for range series - 1 {
			ref.Tell(b.newNote(pack))
		}
		ref.Tell(b.newNote(depart))
	})
}

func (b *guest) newNote(purpose cue) note {
	m := b.audit.tellVia(b.toTable.from, b.toTable.to, b.toTable.route)
	m.Cue = purpose
	return m
}

func (b *guest) Started(c *actor.Context[note]) error {
	m := b.newNote(seat)
	m.ReplyTo = c.Self().String()
	actor.AskThen(c, b.table.With(m), askTimeout, func(reply note, err error) note {
		if err == nil { // otherwise the audit misses the request or the reply
			b.audit.receive(b.toTable.from, reply)
		}
		b.seated()
		return c.None()
	})
	return nil
}

func (b *guest) Receive(c *actor.Context[note], m note) error {
	if m.Cue == "" {
		b.audit.receive(b.toTable.from, m)
		return nil
	}
	time.Sleep(guestTime)
	b.table.Tell(m)
	if m.Cue == depart {
		c.Stop()
	}
	return nil
}

func (b *guest) Stopped(*actor.Context[note], error) { b.seated() }
