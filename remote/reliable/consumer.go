package reliable

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote/reliable/internal/flow"
	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// Handler processes a consumer's messages. It may implement actor.Starter[any], actor.Stopper[any]
// and actor.Watcher[any] as well.
type Handler[M proto.Message] interface {
	// Handle handles one message. Returning nil confirms it, unless [Context.Hold] was called. An
	// error or a panic goes to the actor's supervisor, and the message is delivered again. A
	// restart redelivers all unconfirmed messages.
	Handle(c *Context, m M) error
}

// Func makes a stateless handler from f.
func Func[M proto.Message](f func(*Context, M) error) func() Handler[M] {
	return func() Handler[M] { return handlerFunc[M](f) }
}

type handlerFunc[M proto.Message] func(*Context, M) error

// Handle calls the function.
func (f handlerFunc[M]) Handle(c *Context, m M) error { return f(c, m) }

// Consumer returns the behavior of an actor that receives from producers. As long as the actor
// runs, it handles each message once, in order for each producer:
//
//	ledger, err := actor.Spawn(sys, "ledger", reliable.Consumer(newLedger, reliable.ConsumerConfig{}))
//
// Any other message becomes a dead letter. An invalid cfg fails the actor at its first message;
// [ConsumerConfig.Validate] checks it earlier.
func Consumer[M proto.Message](new func() Handler[M], cfg ConsumerConfig) func() actor.Behavior[any] {
	cfg, err := cfg.withDefaults()
	limits := flow.Limits{Window: uint64(cfg.Window), Producers: cfg.Producers, Forget: cfg.Forget}
	return func() actor.Behavior[any] {
		session := 1 + rand.Uint64N(1<<63) // identifies this incarnation
		return &consumer[M]{
			err: err, h: new(), core: flow.NewConsumer(session, limits),
			ackTargets: make(map[string]ackTarget), maxAckTargets: max(4096, 4*cfg.Producers),
		}
	}
}

// Validate returns an error that lists every invalid setting, or nil.
func (c ConsumerConfig) Validate() error {
	_, err := c.withDefaults()
	return err
}

// Context describes the current message to a handler. It is valid during the call that it is passed
// to, on that goroutine only.
type Context struct {
	actor  *actor.Context[any]
	letter *reliablepb.Letter
	held   *confirmation // nil: the message is confirmed when Handle returns
}

// Self returns the consumer's own ref.
func (c *Context) Self() actor.Ref[any] { return c.actor.Self() }

// System returns the system that the consumer belongs to.
func (c *Context) System() *actor.System { return c.actor.System() }

// Log returns the system's logger with the actor's ref as an attribute.
func (c *Context) Log() *slog.Logger { return c.actor.Log() }

// Context returns a context that is canceled when the actor stops or restarts.
func (c *Context) Context() context.Context { return c.actor.Context() }

// Producer returns the id of the message's producer.
func (c *Context) Producer() string { return c.letter.Producer }

// Seq returns the message's sequence number, which starts at 1 for each producer. In a pool, it
// counts only the messages given to this worker.
//
// Numbering restarts with each new queue, and therefore with each producer that has no
// Config.Queue. In a pool, it also restarts whenever the worker is added again. Producer and Seq
// can be used to detect duplicates only if the producer was created by [NewProducer] with a queue
// that outlives it. Otherwise, include an id in the message.
func (c *Context) Seq() uint64 { return c.letter.Seq }

// Hold returns a handle that confirms the message later, from any goroutine. Held messages count
// towards the window, so a consumer that never confirms stops receiving.
func (c *Context) Hold() Confirmation {
	if c.held == nil {
		c.held = &confirmation{to: c.actor.Self(), producer: c.letter.Producer, stream: c.letter.Stream, seq: c.letter.Seq}
	}
	return Confirmation{c.held}
}

// Confirmation confirms a held message. The zero Confirmation does nothing.
type Confirmation struct{ c *confirmation }

type confirmation struct {
	ownMessage
	to          actor.Ref[any]
	producer    string
	stream, seq uint64
	done        atomic.Bool
}

// Confirm marks the message as processed, so the producer may drop it. It is idempotent and safe
// for concurrent use. After the actor has restarted it does nothing: the message will be delivered
// again.
func (c Confirmation) Confirm() {
	if c.c != nil && !c.c.done.Swap(true) {
		c.c.to.Tell(c.c)
	}
}

// flushAcks is a message from a consumer to itself. It queues behind the letters that are already in the
// mailbox, so that one ack covers them all.
type flushAcks struct{ ownMessage }

// startMarker is a message that a consumer sends to itself when it starts. Letters before it were sent to a
// former incarnation, and are dropped. Their base may be out of date, so they would repeat what was
// confirmed. Also, a handler that keeps failing would consume one for each restart, while a window of new
// ones arrives.
type startMarker struct {
	ownMessage
	by *flow.Consumer
}

// ownMessage is embedded in the messages that a consumer sends to itself.
type ownMessage struct{}

var (
	_ mailbox.Exempt              = ownMessage{}
	_ actor.DeadLetterSuppression = ownMessage{}
)

func _[M proto.Message]() {
	var (
		_ actor.Starter[any] = (*consumer[M])(nil)
		_ actor.Stopper[any] = (*consumer[M])(nil)
		_ actor.Watcher[any] = (*consumer[M])(nil)
	)
}

// ExemptFromLimit makes it a mailbox.Exempt: the consumer waits for each of them, and the window
// bounds how many there are.
func (ownMessage) ExemptFromLimit() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: the producer repeats what is
// not confirmed.
func (ownMessage) SuppressDeadLetter() {}

// consumer is the actor around flow.Consumer.
type consumer[M proto.Message] struct {
	err            error
	h              Handler[M]
	core           *flow.Consumer
	ackTargets     map[string]ackTarget // by producer
	maxAckTargets  int
	sawStartMarker bool                       // this incarnation has received its own startMarker
	flushing       bool                       // a flushAcks is in the mailbox
	refused        uint64                     // the number of refused letters
	held           map[*confirmation]struct{} // not confirmed yet
	allConfirmed   chan struct{}              // closed when nothing is held; nil: nobody waits for that
}

// ackTarget is where a producer wants its acks.
type ackTarget struct {
	text string // the text form of ref
	ref  actor.Ref[*reliablepb.Ack]
}

// Receive handles a letter, or a message that the actor sent to itself.
func (b *consumer[M]) Receive(c *actor.Context[any], m any) error {
	if _, own := m.(startMarker); b.err != nil && !own {
		return b.err
	}
	var err error
	switch m := m.(type) {
	case *reliablepb.Letter:
		err = b.handleLetter(c, m)
	case *confirmation:
		b.confirm(m)
	case startMarker:
		b.sawStartMarker = b.sawStartMarker || m.by == b.core
	case flushAcks:
		b.flushing = false
		b.flush()
		return nil
	default:
		c.System().ServiceHandle().DeadLetter(c.Self().PID(), nil, m, fmt.Errorf("%w: a reliable consumer accepts only messages from producers, not %T", actor.ErrMessageType, m))
		return nil
	}
	b.scheduleAcks(c)
	return err
}

func (b *consumer[M]) handleLetter(c *actor.Context[any], l *reliablepb.Letter) error {
	replyTo := l.ReplyTo
	if sender := c.Proto().Sender(); sender != nil && l.ReplyToSender {
		replyTo = actor.RefOf[any](c.System(), sender).String()
	}
	if len(l.Producer) > maxText || !b.rememberAckTarget(c, l.Producer, replyTo) {
		b.logRefused(c, l.Producer, errors.New("message has no reply address"))
		return nil
	}
	if !b.sawStartMarker {
		b.core.Drop(l)
		return nil
	}
	take, err := b.core.Receive(time.Now(), l)
	if err != nil {
		b.logRefused(c, l.Producer, err)
	}
	if !take {
		b.stayActiveWhileHolding(c)
		return nil
	}
	msg, err := unpack[M](l.Message)
	if err != nil { // confirm it, since a redelivery would fail too
		c.System().ServiceHandle().DeadLetter(c.Self().PID(), nil, l, fmt.Errorf("%w: %w", actor.ErrMessageType, err))
		b.core.Confirm(l.Producer, l.Stream, l.Seq)
		return nil
	}
	return b.handle(c, l, msg)
}

// handle calls the handler.
func (b *consumer[M]) handle(c *actor.Context[any], l *reliablepb.Letter, msg M) error {
	ctx, handled := Context{actor: c, letter: l}, false
	defer func() {
		if !handled { // also when it panics: the supervisor may resume this incarnation
			b.core.Reject(l.Producer)
		}
	}()
	if err := b.h.Handle(&ctx, msg); err != nil {
		return err
	}
	handled = true
	if ctx.held == nil {
		b.core.Confirm(l.Producer, l.Stream, l.Seq)
		return nil
	}
	if b.held == nil {
		b.held = make(map[*confirmation]struct{})
	}
	b.held[ctx.held] = struct{}{}
	return nil
}

// confirm confirms a held message. It ignores those of earlier incarnations.
func (b *consumer[M]) confirm(h *confirmation) {
	if _, ok := b.held[h]; ok {
		delete(b.held, h)
		b.core.Confirm(h.producer, h.stream, h.seq)
	}
	if len(b.held) == 0 && b.allConfirmed != nil {
		close(b.allConfirmed)
		b.allConfirmed = nil
	}
}

// stayActiveWhileHolding keeps a consumer that is an entity from being passivated, which would void
// its confirmations. It is called for a repeated letter, so short holds cost no goroutine.
func (b *consumer[M]) stayActiveWhileHolding(c *actor.Context[any]) {
	if len(b.held) == 0 || b.allConfirmed != nil {
		return
	}
	done := make(chan struct{})
	b.allConfirmed = done
	actor.Go(c, func(ctx context.Context) (any, error) {
		select {
		case <-done:
		case <-ctx.Done():
		}
		return nil, nil
	}, func(any, error) any { return c.None() })
}

// logRefused logs only the 1st, 2nd, 4th, 8th, … refused letter, so that a sender cannot flood the log.
func (b *consumer[M]) logRefused(c *actor.Context[any], producer string, reason error) {
	b.refused++
	if b.refused&(b.refused-1) == 0 {
		c.Log().Warn("reliable consumer rejected a message", "producer", proclimit.Shorten(producer), "reason", reason, "count", b.refused)
	}
}

// rememberAckTarget records where to send a producer's acks. It clears the table when that is full, which
// is safe because every letter repeats the address.
func (b *consumer[M]) rememberAckTarget(c *actor.Context[any], producer, text string) bool {
	if text != "" && b.ackTargets[producer].text == text {
		return true
	}
	ref, err := actor.ParseRef[*reliablepb.Ack](c.System(), text)
	if err != nil {
		return false
	}
	if len(b.ackTargets) >= b.maxAckTargets {
		clear(b.ackTargets)
	}
	b.ackTargets[producer] = ackTarget{text, ref}
	return true
}

// scheduleAcks sends the acks at once if one is urgent, and otherwise schedules a flushAcks.
func (b *consumer[M]) scheduleAcks(c *actor.Context[any]) {
	due, urgent := b.core.AcksDue()
	switch {
	case urgent:
		b.flush()
	case due && !b.flushing:
		b.flushing = true
		c.Self().Tell(flushAcks{})
	}
}

func (b *consumer[M]) flush() {
	for _, a := range b.core.Acks() {
		b.ackTargets[a.Producer].ref.Tell(a) // lost if the target was forgotten; the producer then resends
	}
}

// Started calls the handler's Started method, if it has one.
func (b *consumer[M]) Started(c *actor.Context[any]) error {
	c.Self().Tell(startMarker{by: b.core})
	if err := c.System().ServiceHandle().CheckBehavior(b.h, reflect.TypeFor[actor.Starter[any]](), reflect.TypeFor[actor.Stopper[any]]()); err != nil {
		return err
	}
	if s, ok := b.h.(actor.Starter[any]); ok {
		return s.Started(c)
	}
	return nil
}

// Stopped sends the pending acks, so that confirmed messages are not redelivered. It also calls the
// handler's Stopped method, if it has one.
func (b *consumer[M]) Stopped(c *actor.Context[any], cause error) {
	b.flushHeld()
	if s, ok := b.h.(actor.Stopper[any]); ok {
		s.Stopped(c, cause)
		b.flushHeld() // the handler may have confirmed held messages
	}
}

// flushHeld is flush that includes the confirmations which still wait in the mailbox.
func (b *consumer[M]) flushHeld() {
	for h := range b.held {
		if h.done.Load() {
			b.confirm(h)
		}
	}
	b.flush()
}

// Terminated calls the handler's Terminated method, if it has one.
func (b *consumer[M]) Terminated(c *actor.Context[any], who actor.Gone) error {
	if w, ok := b.h.(actor.Watcher[any]); ok {
		return w.Terminated(c, who)
	}
	return nil
}
