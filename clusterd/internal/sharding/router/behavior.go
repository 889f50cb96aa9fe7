package router

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// Host makes this node run entities of a kind. It is called before traffic.
func Host[M any](t *Tokens, k actor.Kind[M], o Options) {
	t.kinds[k.Name] = &kind{Options: o, meter: t.Meter.Kind(k.Name), always: bySlot(o.Always), finalized: t.cfg.Finalized, spawn: func(e *entity) error {
		e.queue.saver = newSaver(e)
		_, err := actor.Spawn(t.sys, "", func() actor.Behavior[M] { return &behavior[M]{kind: &k, entity: e} },
			actor.WithMailbox(func() pa.Mailbox { return e }),
			actor.WithSupervisor(entitySupervisor(e)),
			actor.WithContext(func() context.Context { return WithTerm(t.lease.Load(), t.View().Cluster, e.queue.epoch) }))
		return err
	}}
	if o.Saving != nil {
		t.kinds[k.Name].optionalWrites = make(chan struct{}, maxOptionalWrites)
	}
}

// behavior wraps the user's behavior. It creates that on the entity's goroutine, and snapshots and
// restores its state.
type behavior[M any] struct {
	kind     *actor.Kind[M]
	entity   *entity
	user     actor.Behavior[M] // nil until started
	owner    actor.Behavior[M] // the behavior that has the entity's state; it differs from user only after Become
	first    actor.Behavior[M] // the behavior from the kind's constructor; nil until Become is called
	restored bool              // it started with a restored state
}

func _[M any]() {
	var (
		_ actor.Starter[M] = (*behavior[M])(nil)
		_ actor.Stopper[M] = (*behavior[M])(nil)
		_ actor.Watcher[M] = (*behavior[M])(nil)
	)
}

// Started creates the user's behavior. Each restart creates a new one.
func (b *behavior[M]) Started(c *actor.Context[M]) error {
	if b.entity.stopping {
		return nil // a stop has overtaken the start, which may have been waiting for the lease
	}
	if b.entity.failed {
		if err := b.entity.prepareRestart(); err != nil {
			return err
		}
	}
	defer b.entity.queue.saver.endStart()
	isRestart := b.entity.started
	b.entity.started, b.entity.failed = false, false
	if err := b.start(c, isRestart); err != nil {
		return err // entity.state is kept for the next attempt
	}
	b.entity.tokens.failedStarts.remove(b.entity.queue)
	b.entity.queue.behavior = b
	b.entity.started, b.restored, b.entity.state = true, b.entity.state.GetType() != "", nil
	return nil
}

var errLeaseLost = errors.New("sharding: the node lost its lease while the entity restarted")

// prepareRestart runs between the end of a failed behavior and the start of the next. The restart
// began under the lease, but Stopped or background work may have outlasted that. The error makes the
// supervisor try again, and that attempt waits for the lease.
func (e *entity) prepareRestart() error {
	if e.alwaysRuns() {
		e.awaitWork()
	}
	if !e.tokens.mayAct() {
		return errLeaseLost
	}
	return nil
}

func (b *behavior[M]) start(c *actor.Context[M], isRestart bool) error {
	b.user = b.kind.New(b.entity.queue.id)
	b.owner = b.user
	if b.user == nil {
		return fmt.Errorf("sharding: the constructor of kind %q returned no behavior", b.kind.Name)
	}
	if prepare := b.entity.queue.slot.host.Prepare; prepare != nil {
		if err := prepare(b.user); err != nil {
			b.user = nil
			return err
		}
	}
	b.entity.queue.slot.host.noteBehavior(b.user)
	if err := c.System().ServiceHandle().CheckBehavior(b.user, reflect.TypeFor[mover](),
		reflect.TypeFor[actor.Starter[M]](), reflect.TypeFor[actor.Stopper[M]](), reflect.TypeFor[actor.Watcher[M]]()); err != nil {
		b.user = nil
		return err
	}
	var afterStarted func()
	if s := b.entity.queue.saver; s != nil {
		var err error
		if afterStarted, err = s.restore(c.Context(), b.user, isRestart); err != nil {
			return err
		}
	} else if b.entity.state.GetType() != "" { // a remembered entity may have no state
		b.entity.queue.slot.host.unstrand()
		if err := restore(b.user, b.entity.state); err == errNoMover {
			b.entity.tokens.log.Error("entity moved without its state", "kind", b.kind.Name, "id", b.entity.queue.id, "error", err)
		} else if err != nil {
			return fmt.Errorf("sharding: restore: %w", err)
		} else {
			afterStarted = b.entity.restoreAttachments(b.entity.state.GetTimers(), isRestart)
		}
	}
	b.entity.resumeSubscriptions()
	if s, ok := b.user.(actor.Starter[M]); ok {
		if err := b.entity.recordAdapters(func() error { return s.Started(c) }); err != nil {
			return err
		}
	}
	b.entity.confirmSubscriptions(reflect.TypeFor[M]())
	if afterStarted != nil {
		afterStarted()
	}
	return nil
}

// Receive passes a message on, and measures the call.
func (b *behavior[M]) Receive(c *actor.Context[M], m M) error {
	q := b.entity.queue
	method := q.slot.host.meter.Known(reflect.TypeOf(m))
	if method == nil {
		method = q.slot.host.meter.MethodOf(m)
	}
	if call, measured := method.Begin(); measured {
		defer call.End(q.id)
	}
	lease := b.entity.tokens.lease.Load()
	err := b.user.Receive(c, m)
	if err != nil && lease.Err() != nil && !errors.As(err, new(*actor.Failure)) {
		// Libraries have their own errors for a context that ended. See actor.CodeCanceled.
		return fmt.Errorf("%w: its node lost the lease during the call: %w", err, lease.Err())
	}
	return err
}

// Stopped takes the snapshot if the entity moves or restarts, then calls the user's Stopped. An entity that
// never started keeps the state that it arrived with. So does a mover that stops itself before
// its first message.
func (b *behavior[M]) Stopped(c *actor.Context[M], cause error) {
	b.entity.queue.behavior = nil
	if b.user == nil && !b.entity.started { // if it had started, prepareRestart has failed, and Remember still applies
		return
	}
	b.entity.queue.saver.freeze()
	unused := b.restored && !b.entity.gotMessage && !b.entity.gotTerminated && (cause == nil || cause == actor.ErrLeaseLost)
	switch {
	case b.entity.state != nil:
	case b.entity.failed && (!b.entity.stopping || b.entity.isMoving()):
		b.keepState()
	case unused || b.entity.isMoving():
		b.saveState()
	}
	b.entity.noteIfStranded()
	b.entity.suspendSubscriptions()
	if b.entity.stopping {
		b.entity.queue.saver.end()
	}
	if s, ok := b.user.(actor.Stopper[M]); ok {
		if b.entity.stopping { // this is a final stop, not a restart
			b.entity.finalizeState()
		}
		s.Stopped(c, cause)
	}
}

// saveState takes the snapshot for a move.
func (b *behavior[M]) saveState() {
	q := b.entity.queue
	var state *shardpb.Entity
	loss := b.stateLoss()
	if loss == nil {
		var err error
		if state, err = b.snapshot(b.owner.(mover)); err != nil {
			b.entity.tokens.log.Error("entity moved without its state", "kind", b.kind.Name, "id", q.id, "error", err)
			loss = &lossSnapshot
			b.entity.noteSnapshotError(err)
		}
	}
	if loss != nil && b.entity.isMoving() {
		q.slot.host.countDiscarded(1, loss)
	} else if !b.hasFirstBehavior() && b.entity.isMoving() {
		q.slot.host.reverted.Add(1)
	}
	b.entity.setState(state)
}

// keepState takes the snapshot of a behavior that has failed, for its successor on this node or another. A
// supervisor of the program's own restarts an entity without its state, unless that is saved.
func (b *behavior[M]) keepState() {
	e := b.entity
	var state *shardpb.Entity
	if m, ok := b.owner.(mover); ok && e.started && (e.queue.slot.host.Supervisor == nil || e.queue.saver != nil) {
		var err error
		if state, err = b.snapshot(m); err != nil {
			e.tokens.log.Error("entity restarted without its state", "kind", b.kind.Name, "id", e.queue.id, "error", err)
		}
	}
	if state != nil || e.stopping {
		e.setState(state)
	}
}

// setState records a snapshot. An entity that is remembered needs one even without a state.
func (e *entity) setState(state *shardpb.Entity) {
	if state == nil && e.queue.slot.host.Remember {
		state = &shardpb.Entity{Id: e.queue.id}
	}
	e.state = state
}

// Terminated calls the user's Terminated, if there is one.
func (b *behavior[M]) Terminated(c *actor.Context[M], who actor.Gone) error {
	b.entity.gotTerminated = true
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

// Mover lets package sharding check that its own Mover is the same.
type Mover = mover

// snapshot asks a behavior for its state. Without one it returns nil.
func snapshot(m mover, id string) (*shardpb.Entity, error) {
	var state proto.Message
	err := catchPanic(func() (err error) { state, err = m.Snapshot(); return err })
	if err != nil || state == nil || !state.ProtoReflect().IsValid() { // IsValid is false for a nil pointer
		return nil, err
	}
	data, err := proto.Marshal(state)
	if err != nil {
		return nil, err
	}
	return &shardpb.Entity{Id: id, Type: string(state.ProtoReflect().Descriptor().FullName()), State: data}, nil
}

func catchPanic(f func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	return f()
}

// errNoMover means that another version of the program took the snapshot. Retrying the start would not
// help.
var errNoMover = errors.New("the behavior does not implement Mover on this node")

// restore gives a behavior the state that it had at its former home.
func restore(behavior any, e *shardpb.Entity) error {
	m, ok := behavior.(mover)
	if !ok {
		return errNoMover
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
