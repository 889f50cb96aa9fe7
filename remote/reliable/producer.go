package reliable

import (
	"context"
	"errors"
	"fmt"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
)

// Producer sends messages, and retains and resends them until they are confirmed. It is safe for
// concurrent use.
type Producer[M proto.Message] struct {
	id         string
	ref        actor.Ref[any]
	permits    *semaphore
	maxMessage int // bytes of a message
}

// NewProducer starts a producer for one [Consumer] actor, which may be on any node and need not
// exist yet. to should be a ref by name, so that it reaches every incarnation.
//
// id identifies the producer to the consumer, in 1 to 256 bytes. It must be stable across restarts
// and unique at that consumer. NewProducer fails if cfg is invalid or the queue cannot be opened.
func NewProducer[M proto.Message](sys *actor.System, id string, to actor.Addressable, cfg Config) (*Producer[M], error) {
	if to.PID() == nil {
		return nil, fmt.Errorf("reliable: producer %q: %w", id, actor.ErrNoActor)
	}
	return newProducer[M](sys, cfg, &producer{id: id, refs: map[string]actor.Ref[any]{"": actor.RefOf[any](sys, to.PID())}})
}

// NewPool starts a producer that sends each message to one worker, a [Consumer] actor added by
// AddWorker. Workers pull, so a slow one receives fewer messages. When a worker stops or its node
// is removed, its unconfirmed messages go to another and may be handled twice.
//
// A Config.Queue keeps all messages from the oldest unconfirmed one onward. It therefore grows
// while one message is stuck at a worker, and after a restart all of them are handled again.
func NewPool[M proto.Message](sys *actor.System, id string, cfg Config) (*Producer[M], error) {
	return newProducer[M](sys, cfg, &producer{id: id, refs: make(map[string]actor.Ref[any]), isPool: true})
}

// newProducer starts the actor. Each incarnation is a copy of template.
func newProducer[M proto.Message](sys *actor.System, cfg Config, template *producer) (*Producer[M], error) {
	id := template.id
	if id == "" || len(id) > maxText || !utf8.ValidString(id) {
		return nil, fmt.Errorf("reliable: producer id %.20q must be 1 to %d bytes of UTF-8", id, maxText)
	}
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	if template.unlock, err = lockQueue(cfg.Queue); err != nil {
		return nil, fmt.Errorf("reliable: producer %q: open the queue: %w", id, err)
	}
	state, err := cfg.Queue.Open()
	if err != nil {
		template.unlock()
		return nil, fmt.Errorf("reliable: producer %q: open the queue: %w", id, err)
	}
	n := len(state.Unconfirmed)
	r := &semaphore{limit: cfg.Buffer, stored: n, used: n}
	template.cfg, template.permits, template.state = cfg, r, &state
	var opts []actor.SpawnOption
	if _, none := cfg.Queue.(noQueue); none { // a restart would lose all unconfirmed messages
		opts = append(opts, actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })))
	}
	ref, err := actor.Spawn(sys, "", func() actor.Behavior[any] {
		b := *template
		template.state = nil // a restart opens the queue again
		return &b
	}, opts...)
	if err != nil {
		template.unlock()
		return nil, fmt.Errorf("reliable: producer %q: %w", id, err)
	}
	return &Producer[M]{id: id, ref: ref, permits: r, maxMessage: cfg.MaxMessage}, nil
}

// pack encodes a message of at most Config.MaxMessage bytes.
func (p *Producer[M]) pack(m M) ([]byte, error) {
	payload, err := pack(m)
	if err != nil {
		err = fmt.Errorf("%w: %w", actor.ErrNotPortable, err)
	} else if len(payload) > p.maxMessage {
		err = fmt.Errorf("%w: %d bytes, limit %d", ErrTooLarge, len(payload), p.maxMessage)
	}
	return payload, p.wrapErr("send", err)
}

// Send queues m for delivery and returns once it is stored. It blocks while Config.Buffer messages
// are unconfirmed, so actors must use [Producer.TrySend] and [WhenRoom] instead. It returns
// ErrTooLarge, actor.ErrNotPortable, ErrClosed, the queue's error or ctx's. After ctx's error, m
// may still be delivered.
func (p *Producer[M]) Send(ctx context.Context, m M) error {
	payload, err := p.pack(m)
	if err != nil {
		return err
	}
	if err := p.permits.acquire(ctx); err != nil {
		return p.wrapErr("send", err)
	}
	o := &offer{payload: payload}
	err = p.ask(ctx, o)
	if err != nil && !o.claimed.Swap(true) {
		p.permits.release(1) // the actor has not taken the offer, and will now ignore it
	}
	return p.wrapErr("send", err)
}

// TrySend is like Send, but never waits: it returns ErrFull while Config.Buffer messages are
// unconfirmed. If the queue later fails to store m, or the producer stops first, m becomes a dead
// letter.
func (p *Producer[M]) TrySend(m M) error {
	payload, err := p.pack(m)
	if err != nil {
		return err
	}
	if err := p.permits.tryAcquire(); err != nil {
		return p.wrapErr("send", err)
	}
	p.ref.Tell(&toldOffer{offer{payload: payload}, p.ref.PID()})
	return nil
}

// WhenRoom sends m to an actor once, as soon as the producer has capacity for another message. It
// lets an actor send at the consumer's pace without blocking:
//
//	case next:
//		for s.more() && s.out.TrySend(s.peek()) == nil {
//			s.pop()
//		}
//		return reliable.WhenRoom(s.out, c.Self(), next{})
//
// It returns ErrClosed, or ErrFull if Config.Buffer calls are already waiting.
func WhenRoom[M proto.Message, A any](p *Producer[M], to actor.Ref[A], m A) error {
	return p.wrapErr("wait for capacity", p.permits.whenAvailable(func() { to.Tell(m) }))
}

// Flush waits until all earlier messages are confirmed. It returns ctx's error, ErrClosed, or
// ErrFull if too many flushes are already waiting.
func (p *Producer[M]) Flush(ctx context.Context) error {
	for {
		if err := p.ask(ctx, flush{ctx.Done()}); err != errRestarts {
			return p.wrapErr("flush", err)
		}
	}
}

// Unconfirmed returns the number of messages that have been sent, or are being sent, and are not
// yet confirmed.
func (p *Producer[M]) Unconfirmed() int {
	p.permits.mu.Lock()
	defer p.permits.mu.Unlock()
	return p.permits.used
}

// AddWorker adds worker to a pool until RemoveWorker. The worker also leaves when it stops or its
// node is removed, and must then be added again. It stays if the producer's node rejoins.
// AddWorker is idempotent, so it can simply be called periodically. It returns ErrNotPool unless p
// is a pool, and ErrFull beyond 4096 workers.
//
// Refs that differ only in the UID of the node identify the same worker, and the most recently
// added ref is used. Do not add a worker under two spellings of its address: it serves only one of
// them.
func (p *Producer[M]) AddWorker(ctx context.Context, worker actor.Addressable) error {
	if worker.PID() == nil {
		return p.wrapErr("add a worker", actor.ErrNoActor)
	}
	return p.wrapErr("add a worker", p.ask(ctx, addWorker{worker}))
}

// RemoveWorker removes worker from a pool. Its unconfirmed messages go to the others.
func (p *Producer[M]) RemoveWorker(ctx context.Context, worker actor.Addressable) error {
	if worker.PID() == nil {
		return p.wrapErr("remove a worker", actor.ErrNoActor)
	}
	return p.wrapErr("remove a worker", p.ask(ctx, removeWorker{worker}))
}

// Close stops the producer. Unconfirmed messages stay in its queue. Call Flush first to have them
// delivered.
func (p *Producer[M]) Close(ctx context.Context) error {
	p.permits.close()
	return p.wrapErr("close", actor.Stop(ctx, p.ref))
}

// ask asks the producer's actor, whose answer is nil or an error of this process.
func (p *Producer[M]) ask(ctx context.Context, m any) error {
	answer, err := actor.Ask[outcome](ctx, p.ref.With(m))
	switch {
	case err == nil:
		return answer.err
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, actor.ErrStopped), errors.Is(err, actor.ErrNoActor):
		return ErrClosed
	}
	return err
}

func (p *Producer[M]) wrapErr(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("reliable: producer %q: %s: %w", p.id, what, err)
}
