package actor

import (
	"errors"
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Spawner is where an actor can be spawned: a *System, or the *Context of the
// actor that becomes its parent.
type Spawner interface {
	// spawnTarget returns the id and the parent for a new actor of that name.
	spawnTarget(name string) (p spawnTarget, err error)
}

type spawnTarget struct {
	sys    *System
	id     string // "" for one that is made when somebody asks
	name   string // the id's last part
	parent *core  // nil for the system
}

// Spawn starts an actor. If name is empty, a unique id is generated. A name must not begin with '$'
// or contain '#'. The id of a child is its parent's id, followed by "/" and its name. A child stops
// when its parent stops.
//
// Spawn returns ErrNameTaken, ErrBadName, ErrStopped if the system is closed, or a *SpawnError if
// new or a function passed to [WithOnInit] or [WithMailbox] panics. It also returns a *SpawnError if the
// behavior has a Started, Stopped or Terminated method with the wrong signature, which would never be called.
func Spawn[M any](in Spawner, name string, new func() Behavior[M], opts ...SpawnOption) (Ref[M], error) {
	if err := validName(name); err != nil {
		return Ref[M]{}, err
	}
	return spawnIn(in, name, new, opts)
}

func (s *System) spawnTarget(name string) (spawnTarget, error) {
	if s.closed.Load() {
		return spawnTarget{}, fmt.Errorf("spawn %q: %w", name, ErrStopped)
	}
	return spawnTarget{sys: s, id: name}, nil
}

// spawnIn is Spawn without a check of the name.
func spawnIn[M any](in Spawner, name string, new func() Behavior[M], opts []SpawnOption) (Ref[M], error) {
	declare[M]()
	p, err := in.spawnTarget(name)
	if err != nil {
		return Ref[M]{}, err
	}
	parent := p.parent
	if parent != nil && parent.config.spawn != nil { // go through the user's spawn middleware
		pid, err := parent.SpawnNamed(Props(new, opts...), p.name)
		if err != nil {
			return Ref[M]{}, err
		}
		return Ref[M]{RefData: refData{pid: pid, sys: p.sys, cell: p.sys.coreOf(pid)}}, nil
	}
	parentPID := p.sys.guardian.self
	if parent != nil {
		parentPID = parent.self()
	}
	c, err := spawnCell(p.sys, p.id, parentPID, new, p.sys.spawnConfig(opts))
	if err != nil {
		return Ref[M]{}, err
	}
	if parent != nil {
		parent.addChild(c.self())
	}
	return Ref[M]{RefData: refData{sys: p.sys, cell: c}}, nil
}

// errNoSystem: protoactor's Spawn was called in a system that is not ours.
var errNoSystem = errors.New("actor: this protoactor system has no System; call Adopt first")

// Props describes a typed actor for protoactor's Spawn, in a system from NewSystem or Adopt. If new
// panics, so do the spawn methods that return no error, as in protoactor. Protoactor's own options
// work like those of this package.
func Props[M any](new func() Behavior[M], opts ...SpawnOption) *pa.Props {
	return propsFor(opts, func(s *System, id string, parent *pa.PID, p *spawnConfig) (*pa.PID, error) {
		c, err := spawnCell(s, id, parent, new, p)
		if err != nil {
			return nil, err
		}
		return c.self(), nil
	})
}

// spawnCell starts a typed actor.
func spawnCell[M any](s *System, id string, parent *pa.PID, new func() Behavior[M], p *spawnConfig) (*core, error) {
	if id != "" && s.isRegistered(id) {
		return nil, fmt.Errorf("spawn %q: %w", id, ErrNameTaken)
	}
	first, err := construct(new)
	if err != nil {
		return nil, &SpawnError{Name: id, Err: err}
	}
	if err := checkBehavior(s, first); err != nil {
		return nil, &SpawnError{Name: id, Err: err}
	}
	c := &cell[M]{new: new, behavior: first}
	c.ctx.cell = c
	_, starts := first.(Starter[M])
	if err := c.core.launch(s, id, parent, c, p, starts); err != nil {
		return nil, spawnError(id, err)
	}
	return &c.core, nil
}

// spawnError wraps an error of launch for the caller of Spawn.
func spawnError(id string, err error) error {
	if _, ok := err.(*panicError); ok {
		return &SpawnError{Name: id, Err: err}
	}
	return fmt.Errorf("spawn %q: %w", id, err)
}

// isRegistered reports whether an id is in use. Spawn checks it before it runs the user's
// constructor.
func (s *System) isRegistered(id string) bool {
	_, ok := s.proto.ProcessRegistry.GetLocal(id)
	return ok
}

// launch registers a cell and lets it run. The error is ErrNameTaken, ErrStopped if
// the system was closed while the behavior was made, or a panic of an option's. If
// starting the actor does nothing that can be seen, it waits for the first message.
func (c *core) launch(s *System, id string, parent *pa.PID, h handler, p *spawnConfig, starts bool) error {
	select {
	case <-s.terminated: // a parent of protoactor's may outlive an adopted system
		return ErrStopped
	default:
	}
	if parent == nil {
		parent = s.guardian.self
	}
	c.sys, c.h, c.config, c.parent = s, h, p, parent
	c.unfiltered = !p.filtered()
	if id == "" {
		c.num = s.anonSeq.Add(1)
	} else {
		name := id // the parameter itself would go to the heap for anonymous actors too
		c.name = &name
	}
	dispatcher := p.dispatcher
	if dispatcher == nil {
		dispatcher = s.dispatcher
	}
	if p.mailbox == nil {
		c.box.Init(c, dispatcher)
	} else if err := c.makeMailbox(dispatcher); err != nil {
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
	if !s.register(c) {
		if top {
			s.guardian.children.done()
		}
		return ErrNameTaken
	}
	var err error
	if len(p.inits) > 0 {
		err = c.runOnInit()
	}
	if err == nil && (starts || !c.hasDefaultMailbox() || !c.unfiltered) {
		c.postSystem(startedMessage)
	}
	if err != nil && starts {
		c.postSystem(abortMessage)
	} else if err != nil || top && s.closed.Load() { // spawned while Close was listing
		c.postSystem(stopMessage)
	}
	if c.hasDefaultMailbox() {
		c.box.Start()
	} else {
		c.custom.Start()
	}
	return err
}

// makeMailbox gives the actor the mailbox that it was spawned with.
func (c *core) makeMailbox(dispatcher pa.Dispatcher) (err error) {
	defer recoverInto(&err)
	c.custom = &customMailbox{c.config.mailbox()}
	c.custom.RegisterHandlers(c, dispatcher)
	return nil
}

// runOnInit calls what WithOnInit was given. Those functions may have published the actor's
// address, so an actor that fails here must still terminate and notify its watchers.
func (c *core) runOnInit() (err error) {
	defer recoverInto(&err)
	for _, init := range c.config.inits {
		init(c.decoratedContext())
	}
	return nil
}

// construct calls the user's constructor.
func construct[M any](new func() Behavior[M]) (b Behavior[M], err error) {
	defer recoverInto(&err)
	b = new()
	if b == nil {
		return nil, errors.New("the constructor returned nil")
	}
	return b, nil
}
