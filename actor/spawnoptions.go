package actor

import (
	"context"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// SpawnOption changes how an actor is spawned.
type SpawnOption interface{ apply(*spawnConfig) }

// spawnConfig is the result of the SpawnOptions. It is immutable, and many actors share one.
type spawnConfig struct {
	mailbox       mailbox.Producer // nil for the default
	dispatcher    pa.Dispatcher    // nil for the system's
	supervisor    Supervisor
	childStrategy pa.SupervisorStrategy // nil: each child's own supervisor
	isRouter      bool
	keepRoutees   bool        // the router does not watch its routees
	retirement    *retirement // nil unless the actor is a routee of a pool

	receivers     []pa.ReceiverMiddleware
	senders       []pa.SenderMiddleware
	spawners      []pa.SpawnMiddleware
	decorators    []pa.ContextDecorator
	inits         []func(pa.Context)
	parentContext func() context.Context // nil for context.Background

	// The chains of the above, nil if there is nothing in them.
	receive  pa.ReceiverFunc
	send     pa.SenderFunc
	spawn    pa.SpawnFunc
	decorate pa.ContextDecoratorFunc
}

type optionFunc func(*spawnConfig)

func (f optionFunc) apply(p *spawnConfig) { f(p) }

// WithMailbox gives the actor a mailbox made by p. The default is mailbox.Unbounded.
func WithMailbox(p mailbox.Producer) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.mailbox = p })
}

// WithDispatcher runs the actor on d instead of the system's dispatcher. d must outlive the actor.
func WithDispatcher(d pa.Dispatcher) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.dispatcher = d })
}

// WithSupervisor sets the supervisor for this actor's own failures. The default, which a nil s also
// selects, is Backoff{}, which always restarts.
func WithSupervisor(s Supervisor) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.supervisor = s })
}

// WithStrategy makes a protoactor strategy supervise the actor's children, in place of the
// supervisors that they were spawned with.
func WithStrategy(s pa.SupervisorStrategy) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.childStrategy = s })
}

// WithReceiverMiddleware passes incoming messages, including lifecycle messages, through protoactor
// middleware; the first is the outermost. It costs one envelope per message. A typed actor's timer
// messages, results of [Go] and [AskThen], and unstashed messages bypass it.
func WithReceiverMiddleware(m ...pa.ReceiverMiddleware) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.receivers = append(o.receivers, m...) })
}

// WithSenderMiddleware applies protoactor middleware to messages that the actor sends through its
// pa.Context. Messages sent through a Ref bypass it.
func WithSenderMiddleware(m ...pa.SenderMiddleware) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.senders = append(o.senders, m...) })
}

// WithSpawnMiddleware applies protoactor middleware when the actor spawns children.
func WithSpawnMiddleware(m ...pa.SpawnMiddleware) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.spawners = append(o.spawners, m...) })
}

// WithContextDecorator changes the pa.Context that the actor sees.
func WithContextDecorator(d ...pa.ContextDecorator) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.decorators = append(o.decorators, d...) })
}

// WithOnInit calls f with the actor's pa.Context when the actor has its address
// and before its first message.
func WithOnInit(f ...func(pa.Context)) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.inits = append(o.inits, f...) })
}

// WithContext derives the behavior's context from the one that parent returns. If that context is
// canceled while the behavior is still running, the next use derives a new one. parent may be
// called from any goroutine.
func WithContext(parent func() context.Context) SpawnOption {
	return optionFunc(func(o *spawnConfig) { o.parentContext = parent })
}

// spawnConfig applies the options to the defaults.
func (s *System) spawnConfig(opts []SpawnOption) *spawnConfig {
	if len(opts) == 0 {
		return s.defaults
	}
	p := &spawnConfig{}
	for _, opt := range opts {
		opt.apply(p)
	}
	if p.supervisor == nil {
		p.supervisor = Backoff{}
	}
	p.buildChains(s)
	return p
}

// filtered reports whether messages pass through middleware or a decorator.
func (p *spawnConfig) filtered() bool { return p.receive != nil || p.decorate != nil }

func (p *spawnConfig) buildChains(s *System) {
	if len(p.receivers) > 0 {
		p.receive = chain(p.receivers, func(ctx pa.ReceiverContext, env *pa.MessageEnvelope) { ctx.Receive(env) })
	}
	if len(p.senders) > 0 {
		p.send = chain(p.senders, func(_ pa.SenderContext, to *pa.PID, env *pa.MessageEnvelope) { s.send(to, env) })
	}
	if len(p.spawners) > 0 {
		p.spawn = chain(p.spawners, s.spawnProps)
	}
	if len(p.decorators) > 0 {
		p.decorate = chain(p.decorators, func(ctx pa.Context) pa.Context { return ctx })
	}
}

// chain puts wrappers around a function, the first outermost.
func chain[W ~func(F) F, F any](all []W, inner F) F {
	for _, a := range slices.Backward(all) {
		inner = a(inner)
	}
	return inner
}

// terminalSpawn is the inner end of protoactor's own spawn middleware: it spawns
// any Props under any parent.
func terminalSpawn() (f pa.SpawnFunc) {
	(&pa.Props{}).Configure(pa.WithSpawnMiddleware(func(next pa.SpawnFunc) pa.SpawnFunc {
		f = next
		return next
	}))
	return f
}
