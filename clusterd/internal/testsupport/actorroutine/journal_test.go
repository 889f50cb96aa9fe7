package actorroutine

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/saved"
	"github.com/pando-go/pando/remote"
)

// This file has the program of TestSavedRoutine.

const (
	journalKind  = "journal"
	saveInterval = 2 * time.Second
	idleTime     = 3 * time.Second // after which a journal is passivated
	alarmPeriod  = 2 * idleTime    // so that the journal is passivated in between

	// eagerPrefix begins the IDs of the journals that save in Started, and so race with their previous instances.
	eagerPrefix = "eager"
)

// edit is a message to a journal. Each changes the state, except for look.
type edit string

var _ = remote.RegisterType[edit]("game.Edit")

const (
	look       edit = "look"
	write      edit = "write"
	writeNow   edit = "write and save"
	writeFail  edit = "write and fail"
	writePanic edit = "write and panic"
	startTicks edit = "start ticks"
	startAlarm edit = "start alarm"
	onTick     edit = "tick"
	onAlarm    edit = "alarm"
)

// page is what the states of all releases contain.
type page struct {
	Head   int       // the number of the latest change
	Opened time.Time // when the timer was set, if there is one
	Fired  int
}

// oldState and newState are the states of two releases. The second has an added field.
type (
	oldState struct{ Page page }
	newState struct {
		Page page
		Copy int // of Page.Head
	}
)

// state is a pointer to oldState or newState.
type state[S any] interface {
	*S
	page() *page
	setHead(int)
	reading() reading
}

// reading is what the audit learns from a state.
type reading struct {
	Head, Copy int
	HasCopy    bool // the reader's release has that field
}

func (s *oldState) page() *page      { return &s.Page }
func (s *oldState) setHead(n int)    { s.Page.Head = n }
func (s *oldState) reading() reading { return reading{Head: s.Page.Head} }

func (s *newState) page() *page      { return &s.Page }
func (s *newState) setHead(n int)    { s.Page.Head, s.Copy = n, n }
func (s *newState) reading() reading { return reading{s.Page.Head, s.Copy, true} }

// release is one version of the program.
type release struct {
	journals   actor.Kind[edit]
	host       clusterd.Service
	handlers   []entity.Handler
	readStored func(ctx context.Context, n *clusterd.Node, id string) (reading, error)
}

func newRelease[S any, P state[S]](audit *historyAudit) *release {
	copies := entity.Define[S](journalKind)
	read := entity.NewQuery[entity.None, reading](copies, "read")
	journals := actor.NewKind(journalKind, func(id string) actor.Behavior[edit] { return &journal[S, P]{audit: audit, id: id} })
	return &release{
		journals: journals,
		host:     sharding.Host(journals, saved.Every(copies, saveInterval), sharding.PassivateAfter(idleTime)),
		handlers: append(saved.Handlers(copies), read.Handle(func(s *S, _ entity.None) (reading, error) { return P(s).reading(), nil })),
		readStored: func(ctx context.Context, n *clusterd.Node, id string) (reading, error) {
			return read.Call(ctx, n, id, entity.None{})
		},
	}
}

// journal is a saved entity that reports each change to the audit. It never renews a timer in Started.
type journal[S any, P state[S]] struct {
	sharding.Movable[S]
	audit *historyAudit
	id    string
	run   *run
}

func (b *journal[S, P]) Started(c *actor.Context[edit]) error {
	b.run = b.audit.start(b.id, c.System(), P(&b.State).reading())
	if strings.HasPrefix(b.id, eagerPrefix) {
		return b.Receive(c, writeNow)
	}
	return nil
}

func (b *journal[S, P]) Receive(c *actor.Context[edit], m edit) error {
	if m == look {
		return nil
	}
	s := P(&b.State)
	s.setHead(b.audit.change(b.run, s.reading()))
	switch p := s.page(); m {
	case writeNow:
		b.saveNow(c)
	case writeFail:
		return errRequested
	case writePanic:
		b.audit.expectPanic(b.run)
		panic(fmt.Sprint(b.id, " panics on request"))
	case startTicks:
		p.Opened = time.Now()
		c.Every(tickPeriod, onTick)
		b.saveNow(c)
	case startAlarm:
		p.Opened = time.Now()
		c.After(alarmPeriod, onAlarm)
		b.saveNow(c)
	case onTick:
		b.fire(p, tickPeriod)
	case onAlarm:
		b.fire(p, alarmPeriod)
		c.After(alarmPeriod, onAlarm)
	}
	return nil
}

func (b *journal[S, P]) saveNow(c *actor.Context[edit]) {
	err := saved.Now(c)
	b.audit.endSave(b.run, P(&b.State).reading(), err)
}

func (b *journal[S, P]) fire(p *page, period time.Duration) {
	p.Fired++
	b.audit.fire(b.run, p.Fired, int(time.Since(p.Opened)/period))
}
