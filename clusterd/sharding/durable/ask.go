package durable

import (
	"context"
	"fmt"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/entities"
)

// Ask is like actor.Ask, but its error says what happened to the message. It is the behavior's own
// *actor.Failure, a *actor.AnswerTypeError, or an error that matches [ErrNotDone] or
// [ErrUnknownOutcome].
func Ask[R any](ctx context.Context, e actor.Envelope) (R, error) {
	expired := ctx.Err() != nil
	answer, err := actor.Ask[R](ctx, e)
	return answer, outcomeOf(err, expired)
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
