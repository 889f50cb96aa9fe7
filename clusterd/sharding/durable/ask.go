package durable

import (
	"cmp"
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Ask is like actor.Ask, but its error says what happened to the message. It is the behavior's own
// *actor.Failure, a *actor.AnswerTypeError, or an error that matches [ErrNotDone] or
// [ErrUnknownOutcome].
func Ask[R any](ctx context.Context, e actor.Envelope) (R, error) {
	expired := ctx.Err() != nil
	answer, err := actor.Ask[R](ctx, e)
	return answer, outcomeOf(err, expired)
}

// AskOnce is like [Ask], with an idempotency key of 1 to 512 bytes. The entity stores its reply or error
// under the key, atomically with the message's changes, and answers later asks with that key without
// handling them. So a retry with the same key is safe after [ErrUnknownOutcome], for Kind.KeyTTL.
//
// A key belongs to one entity and outlives its deletion. Using it for a different message fails with a
// *actor.Failure whose Code is "durable.key-reused". Panics and errors that match [ErrNotDone] are not
// stored. While the entity or its shard has too many keys, new ones fail with [ErrFull].
//
// msg must be a protobuf message, and the behavior must reply with a protobuf message, a string or a
// []byte. The write waits for [Quorum] at least.
func AskOnce[R, M any](ctx context.Context, to actor.Ref[M], key string, msg M) (reply R, err error) {
	m, ok := any(msg).(proto.Message)
	if !ok {
		return reply, fmt.Errorf("%w: AskOnce needs a protobuf message, not %T", ErrNotDone, msg)
	}
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err = cmp.Or(err, typed.CheckText("idempotency key", key)); err != nil {
		return reply, fmt.Errorf("%w: %w", ErrNotDone, err)
	}
	return Ask[R](ctx, actor.Ref[any](to).With(&durablepb.KeyedAsk{Key: key, Type: string(proto.MessageName(m)), Data: data}))
}

// outcomeOf classifies the error of an ask. If its context had already expired, nothing was sent.
func outcomeOf(err error, expired bool) error {
	if expired {
		return fmt.Errorf("%w: %w", ErrNotDone, err)
	}
	return entities.Outcome(err)
}

// AskFuture is like [Ask], but returns immediately. See [actor.AskFuture].
func AskFuture[R any](ctx context.Context, e actor.Envelope) Future[R] {
	expired := ctx.Err() != nil
	return Future[R]{actor.AskFuture[R](ctx, e), expired}
}

// Future is the pending result of [AskFuture].
type Future[R any] struct {
	of      *actor.Future[R]
	expired bool // the context was done before the ask began
}

// Result waits for the reply and returns it as [Ask] does.
func (f Future[R]) Result() (R, error) {
	answer, err := f.of.Result()
	return answer, outcomeOf(err, f.expired)
}
