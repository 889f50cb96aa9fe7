package actor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/mailbox"
)

// noHost is protoactor's address of a system that other nodes cannot reach.
const noHost = "nonhost"

// System runs actors. It extends a protoactor actor system with a dispatcher, typed refs, asks,
// supervision and dead letters. Each node has one System. It is safe for concurrent use.
//
// # Memory
//
// The memory of the process bounds all mailboxes. When the live heap after a garbage collection reaches 75%
// of its limit, and until it is below 70%, an actor with a backlog refuses new messages: asks and [Ref.Send]
// fail with [ErrMailboxFull], and tells become dead letters. A backlog is about 128 waiting messages, and fewer
// as the heap approaches the limit. Timers, results of [Go] and [AskThen], replies from this system,
// Terminated and stops are never refused, and a mailbox with mailbox.BackPressure keeps its own rule.
//
// On Linux, the Go runtime may use 90% of the current memory of the container or machine, less what the process uses
// outside the runtime. GOMEMLIMIT lowers that, or raises the share to at most 95%; on other systems it is the only
// limit. The system passes the result to [debug.SetMemoryLimit] once the heap grows large. The heap's limit is what
// goroutine stacks and the runtime's own structures leave of it. In a testing/synctest bubble there is no limit.
type System struct {
	memory    *proclimit.Gauge
	proto     *pa.ActorSystem
	owned     bool // made by NewSystem, so Close stops protoactor's own actors too
	small     bool // a copy, which shares what protoactor's Shutdown would close
	name      string
	address   string        // "" if other nodes cannot reach it
	uid       atomic.Uint64 // of this incarnation: see Reincarnate
	log       *slog.Logger
	throttled *slog.Logger // for the system's own lines; it limits repetitions, and does not block
	tracer    trace.Tracer // nil: nothing is traced

	codec atomic.Pointer[messageCodec] // see SetCodec

	dispatcher  pa.Dispatcher
	ownPool     *mailbox.Pool // the dispatcher, if the system made it and must close it
	defaults    *spawnConfig  // of actors without options
	asks        *askTable
	forwarded   forwardedAsks
	requests    requestPool
	guardian    *guardian
	anonymous   anonymousSet
	kinds       sync.Map // AnyKind by name
	exposed     sync.Map // names: see SetExposed
	prefixes    prefixTable
	deadLetters struct {
		mu     sync.Mutex
		counts DeadLetterCounts
	}
	deadLetterLog deadLetterLog
	backlogged    sync.Map  // the set of *core whose mailboxes are being sampled
	dropping      sync.Map  // the set of *core whose full mailboxes were logged recently
	childScopes   sync.Map  // *childScope by the parent's *core, until its children have stopped
	ownEvents     sync.Map  // *pa.DeadLetterEvent that this system publishes at the moment
	tasks         waitGroup // goroutines

	spawnProps pa.SpawnFunc // spawns any Props under any parent

	anonPrefix    string // of anonymous ids
	tagKey        tagKey // for the tags of anonymous ids
	anonSeq       atomic.Uint64
	closed        atomic.Bool
	terminated    chan struct{} // closed when Close has seen the last actor end: the pool may be gone
	terminateOnce sync.Once

	checkedBehaviors sync.Map // the result of CheckBehavior by reflect.Type
	propsChecked     sync.Once
}

// NewSystem creates a system. The error lists every invalid setting of cfg.
func NewSystem(cfg Config) (*System, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	return newSystem(newProto(cfg), cfg, true)
}

// Adopt adds refs, asks and remoting to a running protoactor system. An empty cfg.Address means the
// address of ps. Closing the result stops the actors spawned through it, but not ps. A system can
// be adopted once.
func Adopt(ps *pa.ActorSystem, cfg Config) (*System, error) {
	cfg = cfg.withDefaults()
	own := ps.ProcessRegistry.Address
	if own == noHost {
		own = ""
	}
	if cfg.Address == "" {
		cfg.Address = own
	}
	err := cfg.validate()
	if cfg.Address != own {
		err = errors.Join(err, fmt.Errorf("actor: address %q differs from %q, which running actors already use", cfg.Address, own))
	}
	if err != nil {
		return nil, err
	}
	return newSystem(ps, cfg, false)
}

func newSystem(ps *pa.ActorSystem, cfg Config, owned bool) (*System, error) {
	s := &System{
		proto: ps, owned: owned, small: cfg.Small, memory: proclimit.Memory(),
		name: cfg.Name, address: cfg.Address, log: cfg.Logger, tracer: cfg.Tracer,
		anonPrefix: anonPrefix(cfg.UID), tagKey: newTagKey(),

		defaults:   &spawnConfig{supervisor: Backoff{}},
		spawnProps: terminalSpawn(),
		throttled:  proclimit.Logger(cfg.Logger),
		terminated: make(chan struct{}),
	}
	s.uid.Store(cfg.UID)
	if is32Bit && !owned {
		shrinkRegistry(ps.ProcessRegistry)
	}
	s.guardian = &guardian{sys: s, self: ps.NewLocalPID(guardianID)}
	if _, ok := ps.ProcessRegistry.Add(s.guardian, guardianID); !ok {
		return nil, errors.New("actor: this protoactor system has already been adopted")
	}
	s.dispatcher = cfg.Dispatcher
	if s.dispatcher == nil {
		s.ownPool = mailbox.NewPool(0, 0)
		s.dispatcher = s.ownPool
	}
	s.asks = newAskTable(s)
	ps.ProcessRegistry.RegisterAddressResolver(s.asks.resolve)
	ps.EventStream.Subscribe(s.onDeadLetter)
	return s, nil
}

// systemOf finds the System that a protoactor system belongs to, nil if none does.
func systemOf(ps *pa.ActorSystem) *System {
	if p, ok := ps.ProcessRegistry.GetLocal(guardianID); ok {
		if g, ok := p.(*guardian); ok {
			return g.sys
		}
	}
	return nil
}

// Proto returns the underlying protoactor system.
func (s *System) Proto() *pa.ActorSystem { return s.proto }

// Name returns the cluster's name.
func (s *System) Name() string { return s.name }

// Address returns the host:port at which other nodes reach this system, or "" if the system is
// local to its process.
func (s *System) Address() string { return s.address }

// UID returns the identifier of the node's current incarnation.
func (s *System) UID() uint64 { return s.uid.Load() }

// Reincarnate sets a new UID, which must be higher, so that a removed node can rejoin in the same
// process. Actors keep running. Refs that name the old incarnation stop working. Anonymous ids stay
// unique, since their counter continues. Only the node's owner calls it, while no other node is
// connected.
func (h ServiceHandle) Reincarnate(uid uint64) { h.sys.uid.Store(uid) }

// Log returns the system's logger.
func (s *System) Log() *slog.Logger { return s.log }

// Close stops all actors immediately, without handling queued messages, and waits for them and for
// every goroutine of the system. If ctx is done first, Close returns its error and the shutdown
// continues in the background. Close waits for an actor that blocks in Receive, even in an Ask.
// Asks that are still pending when Close returns fail with ErrStopped. Close may be called more
// than once, but not from an actor.
func (s *System) Close(ctx context.Context) error {
	first := s.closed.CompareAndSwap(false, true)
	err := s.close(ctx)
	s.asks.close()
	if first && err != nil {
		go s.close(context.Background()) // the pool is needed until the last actor has stopped
	}
	if first && s.owned && !s.small {
		s.proto.Shutdown()
	}
	if err != nil {
		return fmt.Errorf("actor: close: %w", err)
	}
	return nil
}

func (s *System) close(ctx context.Context) error {
	err := s.guardian.stopAll(ctx)
	if err == nil {
		err = s.stopRemaining(ctx)
	}
	if err == nil {
		err = s.tasks.wait(ctx)
	}
	if err == nil && s.ownPool != nil {
		err = s.ownPool.Shutdown(ctx)
	}
	if err == nil {
		s.terminateOnce.Do(func() { close(s.terminated) })
	}
	return err
}

// stopRemaining stops what the guardian does not know, until there is none: cells under
// protoactor's own guardians, and, if the system is ours, plain protoactor actors.
func (s *System) stopRemaining(ctx context.Context) error {
	for {
		var left []*pa.PID
		s.eachProcess(func(id string, p any) {
			if _, plain := p.(*pa.ActorProcess); plain && s.owned {
				left = append(left, s.proto.NewLocalPID(id))
			}
		})
		cells := s.cells()
		if len(left)+len(cells) == 0 {
			return nil
		}
		for _, pid := range left {
			if err := s.waitTerminated(ctx, pid, func(*pa.PID) { s.sendSystem(pid, stopMessage) }); err != nil {
				return err
			}
		}
		for _, c := range cells {
			c.postSystem(stopMessage)
			if err := c.awaitTermination(ctx); err != nil {
				return err
			}
		}
	}
}

// cells lists the cells that live, in no order.
func (s *System) cells() (all []*core) {
	s.eachProcess(func(_ string, p any) {
		if p, ok := p.(*process); ok && p.name != nil {
			all = append(all, (*core)(p))
		}
	})
	s.anonymous.each(func(c *core) { all = append(all, c) })
	return all
}

// eachProcess calls f for all that is registered, under a lock.
func (s *System) eachProcess(f func(id string, p any)) {
	for _, bucket := range s.proto.ProcessRegistry.LocalPIDs.LocalPIDs {
		bucket.IterCb(f)
	}
}

// isLocal reports whether pid is an actor's address in this system.
func (s *System) isLocal(pid *pa.PID) bool {
	return pid.Address == noHost || pid.Address == s.proto.ProcessRegistry.Address
}

// send passes a user message to whoever pid stands for.
func (s *System) send(pid *pa.PID, msg any) {
	if pid == nil {
		s.ServiceHandle().DeadLetter(nil, nil, msg, ErrNoActor)
		return
	}
	defer func() {
		if r := recover(); r != nil { // protoactor calls subscribers of dead letters on this goroutine
			s.throttled.Error("panic while sending a message", "to", s.format(pid), "panic", fmt.Sprint(r), "stack", string(debug.Stack()),
				"remedy", "fix the codec or dead-letter subscriber in the stack")
		}
	}()
	s.proto.Root.Send(pid, msg)
}

// sendSystem passes a system message to whoever pid stands for.
func (s *System) sendSystem(pid *pa.PID, msg any) {
	p, _ := s.proto.ProcessRegistry.Get(pid)
	p.SendSystemMessage(pid, msg)
}
