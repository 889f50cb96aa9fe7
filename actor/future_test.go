package actor_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
)

// TestFuturesRunConcurrently: one goroutine asks a hundred actors that take a second each, which takes a
// second.
func TestFuturesRunConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		slow := func(c *actor.Context[int], n int) error {
			r := c.Replier()
			time.AfterFunc(time.Second, func() { r.Reply(2 * n) })
			return nil
		}
		begun := time.Now()
		var asked []*actor.Future[int]
		for n := range 100 {
			asked = append(asked, actor.AskFuture[int](t.Context(), spawn(t, sys, "", slow).With(n)))
		}
		for n, f := range asked {
			for range 2 { // the result stays
				if got, err := f.Result(); got != 2*n || err != nil {
					t.Errorf("got %d, %v, want %d", got, err, 2*n)
				}
			}
		}
		if took := time.Since(begun); took != time.Second {
			t.Errorf("it took %v, want 1s", took)
		}
	})
}

// TestFutureOutcomesMatchAsk: a future ends as Ask does.
func TestFutureOutcomesMatchAsk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		ref := spawn(t, sys, "", doer)
		boom := errors.New("boom")
		never := do(func(*actor.Context[any]) {})
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		ended, end := context.WithCancel(t.Context())
		end()
		var failed *actor.Failure
		if _, err := actor.AskFuture[any](ctx, ref.With(boom)).Result(); !errors.As(err, &failed) || failed.Text != "boom" {
			t.Errorf("error = %v, want the behavior's", err)
		}
		var wrong *actor.AnswerTypeError
		if _, err := actor.AskFuture[int](ctx, ref.With("hi")).Result(); !errors.As(err, &wrong) {
			t.Errorf("error = %v, want an AnswerTypeError", err)
		}
		for name, test := range map[string]struct {
			ctx  context.Context
			e    actor.Envelope
			want error
		}{
			"limit":        {t.Context(), ref.With(never).Within(time.Millisecond), actor.ErrTimeout},
			"cancelled":    {ctx, ref.With(never), context.Canceled},
			"ended before": {ended, ref.With("hi"), context.Canceled},
			"nobody":       {t.Context(), actor.Ref[any]{}.With(1), actor.ErrNoActor},
		} {
			f := actor.AskFuture[any](test.ctx, test.e)
			for range 2 {
				if _, err := f.Result(); !errors.Is(err, test.want) {
					t.Errorf("%s: error = %v, want %v", name, err, test.want)
				}
			}
		}
	})
}
