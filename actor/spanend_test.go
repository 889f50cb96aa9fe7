package actor_test

import (
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/pando-go/pando/actor"
)

func TestSpansCanBeExported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spans := tracetest.NewSpanRecorder()
		sys := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)).Tracer("test")})
		ctx := inTrace(t.Context())
		silent := spawn(t, sys, "", func(*actor.Context[int], int) error { return nil })
		failing := spawn(t, sys, "", func(c *actor.Context[int], n int) error {
			actor.AskThen(c, silent.With(n), time.Second, func(int, error) int { return c.None() })
			actor.AskThen(c, actor.Ref[int]{}.With(n), time.Second, func(int, error) int { return c.None() })
			return errBoom
		})
		actor.TellIn(ctx, failing, 1)
		actor.AskFuture[int](ctx, silent.With(1).Within(time.Second))
		actor.TellIn(ctx, actor.EntityRef[int](sys, "caf\xe9", "caf\xe9"), 1)
		time.Sleep(time.Minute)
		if len(spans.Started()) == 0 {
			t.Error("no span has started")
		}
		for _, s := range spans.Started() {
			if s.EndTime().IsZero() || !utf8.ValidString(s.Name()) {
				t.Errorf("the span %q has not ended, or its name is not UTF-8", s.Name())
			}
			for _, a := range s.Attributes() {
				if !utf8.ValidString(a.Value.AsString()) {
					t.Errorf("%s of the span %q is not UTF-8", a.Key, s.Name())
				}
			}
		}
	})
}
