package router

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/internal/shardpb"
)

// Host makes this node run entities of a kind. It is called before traffic.
func Host[M any](t *Tokens, k actor.Kind[M], o Options) {
	t.kinds[k.Name] = &kind{Options: o, always: bySlot(o.Always), spawn: func(e *entity) error {
		_, err := actor.Spawn(t.sys, "", func() actor.Behavior[M] { return &behavior[M]{kind: &k, run: e} },
			actor.WithMailbox(func() pa.Mailbox { return e }),
			actor.WithSupervisor(entitySupervisor(e)),
			actor.WithContext(func() context.Context { return WithTerm(t.lease.Load(), t.View().Cluster, e.queue.epoch) }))
		return err
	}}
}

// behavior is that around the user's: it makes that one on the entity's own goroutine,
// and moves its state.
type behavior[M any] struct {
	kind *actor.Kind[M]
	run  *entity
	user actor.Behavior[M] // nil until started
	came bool              // it began with a state from elsewhere
}

// Started makes the user's behavior. After a restart that is a fresh one.
func (b *behavior[M]) Started(c *actor.Context[M]) error {
	b.run.up, b.run.failed = false, false
	if err := b.start(c); err != nil {
		return err // the state that came is there for the next try
	}
	b.run.up, b.came, b.run.state = true, b.run.state != nil, nil
	return nil
}

func (b *behavior[M]) start(c *actor.Context[M]) error {
	b.user = b.kind.New(b.run.queue.id)
	if b.user == nil {
		return fmt.Errorf("sharding: kind %q made no behavior", b.kind.Name)
	}
	if b.run.state.GetType() != "" { // else it ran before, and that is all
		if err := restore(b.user, b.run.state); err != nil {
			return fmt.Errorf("sharding: restore: %w", err)
		}
	}
	if s, ok := b.user.(actor.Starter[M]); ok {
		return s.Started(c)
	}
	return nil
}

// Receive passes a message on.
func (b *behavior[M]) Receive(c *actor.Context[M], m M) error {
	b.run.took = true // the entity cannot tell a timer that brings a message from one that does not
	lease := b.run.tokens.lease.Load()
	err := b.user.Receive(c, m)
	if err != nil && lease.Err() != nil && !errors.As(err, new(*actor.Failure)) {
		return fmt.Errorf("%w: %w", err, errLeaseLost)
	}
	return err
}

// errLeaseLost is added to the error of a handler whose context ended with the lease. That is no
// refusal of the message: the code is that of durable.ErrUnknownOutcome, so a send is repeated.
var errLeaseLost = &actor.Failure{Code: "durable.unknown-outcome", Text: "its node lost the lease meanwhile"}

// Stopped takes the snapshot if the entity moves, then passes the word on. One that has
// not started moves on with the state that it came with; one that stops itself before its
// first message has not started either.
func (b *behavior[M]) Stopped(c *actor.Context[M], cause error) {
	if b.user == nil {
		return
	}
	if unused := b.came && !b.run.took && !b.run.told && cause == nil; b.run.state == nil && (unused || b.run.moves()) {
		b.pack(c)
	}
	if s, ok := b.user.(actor.Stopper[M]); ok {
		s.Stopped(c, cause)
	}
}

func (b *behavior[M]) pack(c *actor.Context[M]) {
	q := b.run.queue
	var state *shardpb.Entity
	if !b.run.failed {
		var err error
		if state, err = snapshot(b.user, q.id); err != nil {
			c.Log().Error("entity moves without its state", "kind", b.kind.Name, "id", q.id, "error", err)
		}
	}
	if state == nil && q.slot.host.Remember {
		state = &shardpb.Entity{Id: q.id}
	}
	b.run.state = state
}

// Terminated passes the word on.
func (b *behavior[M]) Terminated(c *actor.Context[M], who actor.Gone) error {
	b.run.told = true
	if w, ok := b.user.(actor.Watcher[M]); ok {
		return w.Terminated(c, who)
	}
	return nil
}

// mover is sharding.Mover.
type mover interface {
	Snapshot() (proto.Message, error)
	Restore(proto.Message) error
}

// maxState bounds one entity's state, in bytes.
const maxState = 16 << 20

// snapshot asks a behavior for its state. Without one it returns nil.
func snapshot(behavior any, id string) (_ *shardpb.Entity, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	m, ok := behavior.(mover)
	if !ok {
		return nil, nil
	}
	state, err := m.Snapshot()
	if err != nil || state == nil || !state.ProtoReflect().IsValid() { // the last is a nil pointer
		return nil, err
	}
	data, err := proto.Marshal(state)
	if err != nil {
		return nil, err
	}
	if len(data) > maxState {
		return nil, fmt.Errorf("state of %d bytes, want at most %d", len(data), maxState)
	}
	return &shardpb.Entity{Id: id, Type: string(state.ProtoReflect().Descriptor().FullName()), State: data}, nil
}

// restore gives a behavior the state that it had at its former home.
func restore(behavior any, e *shardpb.Entity) error {
	m, ok := behavior.(mover)
	if !ok {
		return fmt.Errorf("%T has no Restore", behavior)
	}
	t, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(e.GetType()))
	if err != nil {
		return fmt.Errorf("state of type %q: %w", e.GetType(), err)
	}
	state := t.New().Interface()
	if err := proto.Unmarshal(e.GetState(), state); err != nil {
		return fmt.Errorf("state of type %q: %w", e.GetType(), err)
	}
	return m.Restore(state)
}
