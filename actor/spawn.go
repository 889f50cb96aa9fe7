package actor

import (
	"errors"
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Spawner is where an actor can be spawned: a *System, or the *Context of the
// actor that becomes its parent.
type Spawner interface {
	// place checks a name, completes it to an id, and tells under whom it goes.
	place(name string) (p place, err error)
}

type place struct {
	sys    *System
	id     string // "" for one that is made when somebody asks
	name   string // the id's last part
	parent *core  // nil for the system
}

// Spawn starts an actor. The name "" stands for an id that no other actor ever
// has; names must not begin with '$' nor contain '#'. A child's id is its parent's,
// "/" and its name; it stops with its parent. Errors: ErrNameTaken, ErrBadName,
// ErrStopped when the system is closed, *SpawnError when new panicked or what
// [WithOnInit] or [WithMailbox] was given.
func Spawn[M any](in Spawner, name string, new func() Behavior[M], opts ...SpawnOption) (Ref[M], error) {
	if err := validName(name); err != nil {
		return Ref[M]{}, err
	}
	return spawnIn(in, name, new, opts)
}

func (s *System) place(name string) (place, error) {
	if s.closed.Load() {
		return place{}, fmt.Errorf("spawn %q: %w", name, ErrStopped)
	}
	return place{sys: s, id: name}, nil
}

// spawnIn is Spawn without a check of the name.
func spawnIn[M any](in Spawner, name string, new func() Behavior[M], opts []SpawnOption) (Ref[M], error) {
	p, err := in.place(name)
	if err != nil {
		return Ref[M]{}, err
	}
	parent := p.parent
	if parent != nil && parent.plan.spawn != nil { // the user's middleware wants a say
		pid, err := parent.SpawnNamed(Props(new, opts...), p.name)
		if err != nil {
			return Ref[M]{}, err
		}
		return Ref[M]{pid: pid, sys: p.sys, cell: p.sys.coreOf(pid)}, nil
	}
	under := p.sys.guardian.self
	if parent != nil {
		under = parent.self()
	}
	c, err := spawnCell(p.sys, p.id, under, new, p.sys.plan(opts))
	if err != nil {
		return Ref[M]{}, err
	}
	if parent != nil {
		parent.addChild(c.self())
	}
	return Ref[M]{sys: p.sys, cell: c}, nil
}

// errNoSystem: protoactor's Spawn was called in a system that is not ours.
var errNoSystem = errors.New("actor: no System was made for this protoactor system: see Adopt")

// Props is the same actor for protoactor's Spawn, in a system that was made by
// NewSystem or brought in by Adopt. As there, spawning panics if new does when
// Spawn has no error to return. Protoactor's own options work as those of this package.
func Props[M any](new func() Behavior[M], opts ...SpawnOption) *pa.Props {
	return propsFor(opts, func(s *System, id string, parent *pa.PID, p *plan) (*pa.PID, error) {
		c, err := spawnCell(s, id, parent, new, p)
		if err != nil {
			return nil, err
		}
		return c.self(), nil
	})
}

// spawnCell starts a typed actor.
func spawnCell[M any](s *System, id string, parent *pa.PID, new func() Behavior[M], p *plan) (*core, error) {
	if id != "" && s.taken(id) {
		return nil, fmt.Errorf("spawn %q: %w", id, ErrNameTaken)
	}
	first, err := construct(new)
	if err != nil {
		return nil, &SpawnError{Name: id, Err: err}
	}
	c := &cell[M]{new: new, behavior: first}
	c.ctx.cell = c
	_, starts := first.(Starter[M])
	if err := c.launch(s, id, parent, c, p, starts); err != nil {
		return nil, spawnError(id, err)
	}
	return &c.core, nil
}

// spawnError is what launch returned for who spawns.
func spawnError(id string, err error) error {
	if _, ok := err.(*panicError); ok {
		return &SpawnError{Name: id, Err: err}
	}
	return fmt.Errorf("spawn %q: %w", id, err)
}

// taken tells early that an id is in use, before user code runs in vain.
func (s *System) taken(id string) bool {
	_, ok := s.proto.ProcessRegistry.GetLocal(id)
	return ok
}

// launch registers a cell and lets it run. The error is ErrNameTaken, ErrStopped if
// the system was closed while the behavior was made, or a panic of an option's. If
// starting the actor does nothing that can be seen, it waits for the first message.
func (c *core) launch(s *System, id string, parent *pa.PID, h handler, p *plan, starts bool) error {
	select {
	case <-s.ended: // a parent of protoactor's may outlive an adopted system
		return ErrStopped
	default:
	}
	if parent == nil {
		parent = s.guardian.self
	}
	c.sys, c.h, c.plan, c.parent = s, h, p, parent
	c.straight = !p.filtered()
	if id == "" {
		c.num = s.counter.Add(1)
	} else {
		name := id // the parameter itself would go to the heap for anonymous actors too
		c.name = &name
	}
	runs := p.dispatcher
	if runs == nil {
		runs = s.pool
	}
	if p.mailbox == nil {
		c.box.Init(c, runs)
	} else if err := c.makeBox(runs); err != nil {
		return err
	}
	top := parent == s.guardian.self
	if top {
		s.guardian.children.add() // from here on Close waits, if it has not looked yet
		if s.closed.Load() {
			s.guardian.children.done()
			return ErrStopped
		}
	}
	if !s.admit(c) {
		if top {
			s.guardian.children.done()
		}
		return ErrNameTaken
	}
	var err error
	if len(p.inits) > 0 {
		err = c.init()
	}
	if err == nil && (starts || !c.ours() || !c.straight) {
		c.postSystem(startedMessage)
	}
	if err != nil || top && s.closed.Load() { // spawned while Close was listing
		c.postSystem(stopMessage)
	}
	if c.ours() {
		c.box.Start()
	} else {
		c.other.Start()
	}
	return err
}

// makeBox gives the actor the mailbox that it was spawned with.
func (c *core) makeBox(runs pa.Dispatcher) (err error) {
	defer catch(&err)
	c.other = &otherBox{c.plan.mailbox()}
	c.other.RegisterHandlers(c, runs)
	return nil
}

// init calls what WithOnInit was given. It may have told others of the actor, so one
// that fails here ends like any other.
func (c *core) init() (err error) {
	defer catch(&err)
	for _, init := range c.plan.inits {
		init(c.shown())
	}
	return nil
}

// construct calls the user's constructor.
func construct[M any](new func() Behavior[M]) (b Behavior[M], err error) {
	defer catch(&err)
	b = new()
	if b == nil {
		return nil, errors.New("the constructor returned nil")
	}
	return b, nil
}
