package topics

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

// ErrSlowReader is exported as pubsub.ErrSlowReader.
var ErrSlowReader = errors.New("pubsub: the reader is too slow and its buffer is full")

var errFinished = errors.New("pubsub: the subscription ended with an earlier loop; call Listen again")

// A listener's buffer is full when it reaches either limit.
const (
	maxMessages = 1 << 16
	maxBytes    = 16 << 20
)

// Source describes a topic on a node or a client.
type Source struct {
	System  *actor.System
	JSON    bool  // messages arrive as JSON
	Stopped error // reported when System closes
	// Subscribe subscribes the actor until it stops, and waits for confirmation.
	Subscribe func(actor.Ref[any]) error
	// Interrupted is called after Subscribe. The loop ends with the cause of its result. It may be nil.
	Interrupted func() context.Context
}

// Listen subscribes to src and returns its messages; see pubsub.Topic.Listen.
func Listen[M any](ctx context.Context, src Source) (iter.Seq2[M, error], error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	life, end := context.WithCancelCause(ctx)
	l := &listener{ClosableMailbox: new(mailbox.Box), stopped: src.Stopped, done: life.Done(), end: end, ready: make(chan struct{}, 1)}
	ref, err := actor.Spawn(src.System, "", func() actor.Behavior[any] { return l }, actor.WithMailbox(func() pa.Mailbox { return l }))
	if err != nil {
		end(err)
		return nil, fmt.Errorf("%w: %w", src.Stopped, err)
	}
	context.AfterFunc(life, func() { src.System.Proto().Root.Stop(ref.PID()) })
	if err := src.Subscribe(ref); err != nil {
		end(err)
		return nil, err
	}
	if src.Interrupted != nil {
		interrupted := src.Interrupted()
		stop := context.AfterFunc(interrupted, func() { end(context.Cause(interrupted)) })
		context.AfterFunc(life, func() { stop() })
	}
	return func(yield func(M, error) bool) {
		defer end(errFinished)
		var zero M
		for ctx.Err() == nil {
			msg, ok := l.next()
			if !ok {
				break
			}
			m, err := convert[M](src, msg)
			if err != nil {
				yield(zero, err)
				return
			}
			if !yield(m, nil) {
				return
			}
		}
		<-life.Done() // cancellation reaches it shortly after ctx
		yield(zero, context.Cause(life))
	}, nil
}

func convert[M any](src Source, msg any) (M, error) {
	if data, ok := msg.([]byte); ok && src.JSON {
		var m M
		err := decode(src.System, data, &m)
		return m, err
	}
	m, ok := msg.(M)
	if !ok {
		return m, fmt.Errorf("%w: the reader accepts %T, not %T", actor.ErrMessageType, m, msg)
	}
	return m, nil
}

// ClosableMailbox hides the other ways into a [mailbox.Box], so that a type that embeds it sees
// every message in PostUserMessage.
type ClosableMailbox interface {
	pa.Mailbox
	Close(each func(msg any))
}

// listener is the actor that subscribes for a reader, and that actor's mailbox. Publishers write
// directly to its bounded buffer, so there is no unbounded queue in between.
type listener struct {
	ClosableMailbox
	stopped error
	done    <-chan struct{} // closed by end
	end     context.CancelCauseFunc
	ready   chan struct{} // holds a token after a message was added

	mu     sync.Mutex
	buffer []buffered
	bytes  int64
}

type buffered struct {
	message any
	size    int64
}

// PostUserMessage buffers a message, or ends the subscription if the buffer is full.
func (l *listener) PostUserMessage(msg any) {
	m := pa.UnwrapEnvelopeMessage(msg)
	if _, ok := m.(*pa.PoisonPill); ok {
		l.ClosableMailbox.PostUserMessage(msg)
		return
	}
	size := SizeOf(m)
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.buffer) >= maxMessages || l.bytes >= maxBytes {
		l.end(ErrSlowReader)
	}
	if l.ended() {
		return
	}
	l.buffer = append(l.buffer, buffered{m, size})
	l.bytes += size
	select {
	case l.ready <- struct{}{}:
	default:
	}
}

// Receive implements actor.Behavior. Messages never reach it.
func (*listener) Receive(*actor.Context[any], any) error { return nil }

var _ actor.Stopper[any] = (*listener)(nil)

// Stopped ends the reader's loop when the actor system closes.
func (l *listener) Stopped(*actor.Context[any], error) { l.end(l.stopped) }

// Package actor finds this method by type assertion.
var _ interface{ StopsLast() } = (*listener)(nil)

// StopsLast keeps the reader's loop running for as long as its node is a member.
func (*listener) StopsLast() {}

// next waits for a message. It returns false once the subscription has ended and the buffer is empty.
func (l *listener) next() (any, bool) {
	for {
		ended := l.ended()
		if m, ok := l.pop(); ok || ended {
			return m, ok
		}
		select {
		case <-l.ready:
		case <-l.done:
		}
	}
}

func (l *listener) pop() (any, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.buffer) == 0 {
		return nil, false
	}
	first := l.buffer[0]
	l.buffer[0] = buffered{}
	l.buffer = l.buffer[1:]
	l.bytes -= first.size
	return first.message, true
}

func (l *listener) ended() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}
