package durable

import (
	"context"
	"fmt"

	"github.com/pando-go/pando/actor"
)

// Ask is actor.Ask whose errors tell what became of the message: the behavior's
// own *actor.Failure; *actor.AnswerTypeError; or one that matches [ErrNotDone] or
// [ErrUnknownOutcome].
func Ask[R any](ctx context.Context, e actor.Envelope) (R, error) {
	over := ctx.Err() != nil
	answer, err := actor.Ask[R](ctx, e)
	return answer, outcomeOf(err, over)
}

// outcomeOf is outcome for an ask whose context was over before it began: nothing is sent
// then.
func outcomeOf(err error, over bool) error {
	if over {
		return fmt.Errorf("%w: %w", ErrNotDone, err)
	}
	return outcome(err)
}

// AskFuture is [Ask] that returns at once; see [actor.AskFuture].
func AskFuture[R any](ctx context.Context, e actor.Envelope) Future[R] {
	over := ctx.Err() != nil
	return Future[R]{actor.AskFuture[R](ctx, e), over}
}

// Future is the pending result of [AskFuture].
type Future[R any] struct {
	of   *actor.Future[R]
	over bool // the context, before it was asked
}

// Result waits for what [Ask] would have returned.
func (f Future[R]) Result() (R, error) {
	answer, err := f.of.Result()
	return answer, outcomeOf(err, f.over)
}
