package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Context collects the changes and outputs of one message. durable.Context documents its methods.
type Context struct {
	run          *run
	code         userCode // identifies this call for the watchdog
	entity       *liveEntity
	from         *pa.PID // the caller, nil for nobody or once answered
	level        Level
	out          []output
	events       []*durablepb.Event
	parts        parts  // what is left of a snapshot after this message
	frame        []byte // of a large state, see commitlog.EncodeState
	full         bool   // the disks or the memory are full
	unchanged    bool   // said to be unchanged
	deleted      bool
	persisted    bool // Persist was called, successfully or not
	refused      bool // the handler returned an error, or was never called
	timers       shardstate.TimerChanges
	sends        []*durablepb.Send
	taken        *durablepb.Taken // set if the message is a send of another entity
	fault        error            // which undoes the message, whatever the behavior returns
	askedForRoom bool             // the behavior has called CheckSpace, and decides by itself
	trace        context.Context  // of the message; nil if it is of no trace
	origin       caps.Origin
	uncommitted  caps.Counts // of the run, which the goroutine of a behavior must not read
}

// ID is the entity's id.
func (c *Context) ID() string { return c.entity.key.ID }

// Kind is the name of the entity's kind.
func (c *Context) Kind() string { return c.entity.key.Kind }

// System is the node's actor system.
func (c *Context) System() *actor.System { return c.run.rt.sys }

// Log is the node's logger.
func (c *Context) Log() *slog.Logger { return c.run.rt.sys.Log() }

// Context is cancelled when the run ends.
func (c *Context) Context() context.Context { return c.run.ctx }

// Reply answers the caller, unless it already has a reply.
func (c *Context) Reply(answer any) {
	if c.from != nil {
		c.out = append(c.out, output{to: c.from, answer: answer})
		c.from = nil
	}
}

// copyAnswers takes answers out of the state, which changes while they wait to leave. Those
// of a [Sourced], whose states are large, are not copied.
func (c *Context) copyAnswers() {
	if _, ok := c.entity.Behavior.(Stateful); !ok {
		return
	}
	for i := range c.out {
		if m, ok := c.out[i].answer.(proto.Message); ok {
			c.out[i].answer = proto.Clone(m)
		}
	}
}

// Fail answers the caller with an error, and keeps the message's changes.
func (c *Context) Fail(err error) {
	if c.from != nil {
		c.out = append(c.out, output{to: c.from, fail: probeError(err)})
		c.from = nil
	}
}

// probeError reads a behavior's error and returns it. A nil pointer in it thus panics here and fails
// one message, not later in the shard actor of the whole shard.
func probeError(err error) error {
	if err != nil {
		_ = failure(err)
	}
	return err
}

// maskNotDone keeps the failures of a message that has changed the state from matching ErrNotDone,
// which would invite a retry.
func (c *Context) maskNotDone() {
	for i, o := range c.out {
		if errors.Is(o.fail, ErrNotDone) {
			c.out[i].fail = &actor.Failure{Text: "the change is stored, and the behavior failed with: " + o.fail.Error()}
		}
	}
}

// Then calls f once the message has reached its level.
func (c *Context) Then(f func()) {
	if f != nil {
		c.run.shard.needsBarrier.Store(true)
		c.out = append(c.out, output{then: f, by: &c.entity.entity})
	}
}

// Level sets the level of this message, in place of its kind's.
func (c *Context) Level(l Level) { c.level = min(l, All) }

// Unchanged skips comparing the state with the stored one.
func (c *Context) Unchanged() { c.unchanged = true }

// Delete removes the entity's state and timers.
func (c *Context) Delete() { c.deleted = true }

// CheckSpace returns an error if the shard is full, and leaves the decision to the behavior.
func (c *Context) CheckSpace() error {
	c.askedForRoom = true
	return c.run.shard.capacity().growthError()
}

// Persist applies an event to a [Sourced] and stores it. An error of Apply undoes
// the whole message if Receive returns it.
func (c *Context) Persist(ev proto.Message) error {
	c.persisted = true
	s, ok := c.entity.Behavior.(Sourced)
	if !ok {
		return fmt.Errorf("durable: %T is not Sourced", c.entity.Behavior)
	}
	if ev == nil {
		return errors.New("durable: no event")
	}
	data, err := proto.Marshal(ev)
	if err != nil {
		return fmt.Errorf("durable: event: %w", err)
	}
	if err := s.Apply(ev); err != nil {
		return err
	}
	c.events = append(c.events, &durablepb.Event{Type: string(proto.MessageName(ev)), Data: data})
	return nil
}

// receive passes a message to the behavior, and returns its change.
func (c *Context) receive(msg any) (ch *durablepb.Change, err error) {
	if msg, err = c.unwrap(msg); err != nil {
		c.refused = true
		return nil, err
	}
	call := c.entity.Receive
	if _, starts := msg.(startEntity); starts {
		call = func(c *Context, _ any) error { return c.entity.OnStart(c) }
	}
	if err := cmp.Or(c.measure(call, msg), c.fault); err != nil {
		c.refused = true
		return nil, probeError(err)
	}
	if answer, wanted := actor.Acknowledgement(c.from); wanted {
		c.Reply(answer)
	}
	c.copyAnswers()
	ch, err = c.change()
	return ch, probeError(err)
}

// unwrap decodes the message of a timer or a send. It also removes that timer, or marks that send as
// taken, as part of this message's change.
func (c *Context) unwrap(msg any) (any, error) {
	var stored shardstate.Message
	switch m := msg.(type) {
	case timerFired:
		for _, t := range c.entity.rec.EndTimer(m.Name) {
			c.timers.Stage(c.entity.rec, t)
		}
		stored = m.Msg
	case incomingSend:
		c.taken = m.taken
		stored = shardstate.Message{Type: m.GetType(), Data: m.GetData()}
	case *durablepb.KeyedAsk:
		stored = shardstate.Message{Type: m.Type, Data: m.Data}
	default:
		return msg, nil
	}
	opened, err := shardstate.Decode(stored)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadable, err)
	}
	return opened, nil
}

// errUnreadable: this program does not know the type of a stored message.
var errUnreadable = errors.New("durable: a stored message cannot be read")

// panicked logs a panic of the behavior, and returns the error for its caller.
func (c *Context) panicked(reason any) error {
	c.run.rt.log.Error("durable entity panicked", "kind", c.Kind(), "id", c.ID(), "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	return &actor.Failure{Code: "panic", Text: fmt.Sprint(reason)}
}
