package entities

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Context collects the changes and outputs of one message. durable.Context documents its methods.
type Context struct {
	actor        *shardActor
	entity       *entity
	from         *pa.PID // the caller, nil for nobody or once answered
	level        Level
	out          []output
	events       []*durablepb.Event
	parts        parts  // what is left of a snapshot after this message
	frame        []byte // of a large state, see encodeState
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
}

// output is an answer, a failure or a callback that waits for its message's level.
type output struct {
	to        *pa.PID // an caller
	answer    any     // for to
	fail      error   // for to, in place of answer
	then      func()
	by        *entity    // that called Context.Then
	writeSpan trace.Span // if set, the output only ends this span
}

// ID is the entity's id.
func (c *Context) ID() string { return c.entity.key.ID }

// Kind is the name of the entity's kind.
func (c *Context) Kind() string { return c.entity.key.Kind }

// System is the node's actor system.
func (c *Context) System() *actor.System { return c.actor.rt.sys }

// Log is the node's logger.
func (c *Context) Log() *slog.Logger { return c.actor.rt.sys.Log() }

// Context is cancelled when the run ends.
func (c *Context) Context() context.Context { return c.actor.ctx }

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
		c.out = append(c.out, output{then: f, by: c.entity})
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
	return c.actor.capacity().growthError()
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
