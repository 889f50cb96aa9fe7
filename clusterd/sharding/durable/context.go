package durable

import (
	"context"
	"log/slog"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// Context gives a behavior access to its entity while it handles one message. It is valid only
// during that call.
//
// Replies, failures and the callbacks of [Context.Then] are held back until the message's changes have
// reached their [Level] and the entity's earlier outputs have been released. If the primary fails
// before that, they are discarded and the caller receives [ErrUnknownOutcome].
type Context entities.Context

func (c *Context) turn() *entities.Context { return (*entities.Context)(c) }

// ID returns the entity's id.
func (c *Context) ID() string { return c.turn().ID() }

// Kind returns the name of the entity's kind.
func (c *Context) Kind() string { return c.turn().Kind() }

// System returns the node's actor system.
func (c *Context) System() *actor.System { return c.turn().System() }

// Log returns the node's logger.
func (c *Context) Log() *slog.Logger { return c.turn().Log() }

// Context returns a context that is cancelled when this node stops being the primary of the entity's
// shard. If the handler returns after that, its changes are discarded whatever it returns, and the
// next primary handles the message.
func (c *Context) Context() context.Context { return c.turn().Context() }

// Trace returns [Context.Context] with the span of the current message, for calls that continue its
// trace. It adds nothing if the message is not traced.
func (c *Context) Trace() context.Context { return c.turn().Trace() }

// Reply sends a reply to the caller. Only the first reply counts, and it is dropped if the message was
// not an ask.
//
// If the behavior is [Stateful], a protobuf reply is copied when Receive returns, so it may be the
// state or a part of it. Any other reply is not copied and must not be modified afterwards. A caller
// on another node can receive a protobuf message, a string, a []byte, or a type that has a codec such
// as remote.JSON.
func (c *Context) Reply(answer any) { c.turn().Reply(answer) }

// Fail replies with err as a *actor.Failure and keeps the message's changes. To discard them, return
// the error instead. If there are changes, the failure never matches [ErrNotDone].
func (c *Context) Fail(err error) { c.turn().Fail(err) }

// Then calls f once the entity's changes so far have reached their level, for example to notify other
// actors. f runs on another goroutine. It must not block or access the behavior. If the primary fails
// first, f is never called. A planned move of the shard waits up to 2 s for what f tells or publishes, so
// that it stays in order.
func (c *Context) Then(f func()) { c.turn().Then(f) }

// Level overrides the kind's level for this message.
func (c *Context) Level(l Level) { c.turn().Level(entities.Level(l)) }

// Unchanged declares that this message changes nothing, which saves encoding and comparing the state
// of a [Stateful]. A change that is made anyway is stored with the next message that does not call
// Unchanged, or is lost.
func (c *Context) Unchanged() { c.turn().Unchanged() }

// Delete removes the entity's state and timers, and discards this message's other changes to them.
// The next message is handled by a new behavior.
func (c *Context) Delete() { c.turn().Delete() }

// CheckSpace returns [ErrDiskFull] if the shard's disks are full, [ErrMemoryFull] if one of its nodes
// is at its memory limit, and nil otherwise. Normally a message that grows the state is then refused
// with that error. After this call the behavior decides instead: its changes are stored, so they should
// be deletions or of bounded size.
func (c *Context) CheckSpace() error { return c.turn().CheckSpace() }

// Persist applies an event to a [Sourced] and stores it. It returns any error of Apply. If Receive
// returns that error, all changes of the message are discarded.
func (c *Context) Persist(ev proto.Message) error { return c.turn().Persist(ev) }

// After is like [Context.At], for the time d from now.
func (c *Context) After(d time.Duration, name string, msg proto.Message) error {
	return c.At(time.Now().Add(d), name, msg)
}

// At sets a durable timer: the entity receives msg, a message of its kind, at time t by its
// primary's clock. The timer is stored atomically with this message's changes and survives its node.
// If it becomes due while the shard has no primary, it fires as soon as there is one.
//
// The timer's handler runs at least once. The timer is removed atomically with the handler's changes,
// so these apply once. If the handler fails, the error is logged, its changes are discarded, and the
// timer fires again until it succeeds, is canceled or is set again. The delay doubles from a second to a
// minute, and starts over on a new primary. Other messages are handled meanwhile.
//
// A timer that is due when a message for its entity arrives gets one attempt before that message. It may
// also overtake earlier messages that are still queued.
//
// An entity has one timer per name, and a new one replaces the old one. In [Starter.Started], At does
// not replace a timer that is due. That timer fires first, and the new one then takes its place; if the
// new one is due as well, only the old one fires. To discard a due timer, call [Context.Cancel] first.
//
// At returns an error if msg cannot be stored.
// It returns [ErrFull] if the entity has 1000 timers or its shard has a million, and the current
// message then fails. The messages of timers and sends may use a reserve above the shard's limit.
func (c *Context) At(t time.Time, name string, msg proto.Message) error {
	return c.turn().At(t, name, msg)
}

// Cancel removes the named timer, if it exists.
func (c *Context) Cancel(name string) { c.turn().Cancel(name) }

// Send delivers msg through the shard's outbox: exactly once to a durable entity, and at least once
// to any other actor. The send is stored atomically with this message's changes, and is repeated until
// the receiver has handled it, across moves, crashes of either side and restarts of all nodes.
//
// A receiver gets the sends from one shard in order. An actor that is not durable may get a duplicate
// after later messages. A kind counts as durable if this node's [Host] has it, and any other kind is
// assumed to belong to package sharding. So all nodes must host a new durable kind before entities
// send to it.
//
// A send is dropped, which means logged at WARN, counted in [Status] and made a dead letter, if:
//
//   - the receiver returns an error or does not accept the message's type;
//   - the receiver is an unnamed actor that has stopped; or
//   - it has waited a day for a node that hosts the kind, for a program that knows its type, for a
//     receiver that cannot start or has too many timers, or for an actor that is not durable.
//
// An actor that is not durable confirms the message by replying, or by returning nil without taking a
// Replier. If it takes one and does not reply, the message is resent after 10 s, and then with backoff.
// An error, a panic or a call of Fail drops it.
//
// An actor that is not durable and fails with context.Canceled gets the message again, so an error that
// it passes to Fail after its context has ended must wrap that error. A send whose handler fails with
// ErrFull is repeated forever, so a cycle of sends must not multiply until it fills its own shard.
//
// Send returns an error if msg cannot be stored, or if to is the zero Ref, an actor of a client or an
// entity of an unknown kind. It returns [ErrFull] if the shard has a million undelivered sends, and the
// current message then fails. The messages of timers and sends may use a reserve above that limit.
func (c *Context) Send(to actor.Addressable, msg proto.Message) error { return c.turn().Send(to, msg) }
