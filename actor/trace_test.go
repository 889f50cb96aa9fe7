package actor_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
)

// inTrace is a context that a span of some trace was begun in.
func inTrace(ctx context.Context) context.Context {
	return trace.ContextWithSpanContext(ctx, trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID{1}, SpanID: trace.SpanID{2}, TraceFlags: trace.FlagsSampled,
	}))
}

// Without a tracer a message costs no memory, though its sender is in a trace.
func TestNoTracerCostsNothing(t *testing.T) {
	if raceDetector {
		t.Skip("the race detector drops what is pooled")
	}
	sys := newSystem(t, actor.Config{})
	handled := make(chan struct{}, 1)
	m := &ball{}
	tell := spawn(t, sys, "", func(*actor.Context[*ball], *ball) error { handled <- struct{}{}; return nil })
	echo := spawn(t, sys, "", func(c *actor.Context[*ball], m *ball) error { c.Reply(m); return nil })
	ctx := inTrace(t.Context())
	for name, f := range map[string]func(){
		"tell": func() { actor.TellIn(ctx, tell, m); <-handled },
		"send": func() { _ = tell.Send(ctx, m); <-handled },
		"ask":  func() { _, _ = actor.Ask[*ball](ctx, echo.With(m)) },
	} {
		if n := testing.AllocsPerRun(2000, f); n >= 1 {
			t.Errorf("%s: %v allocations, want 0", name, n)
		}
	}
}

// A trace goes on over asks, tells, forwards and answers, and tells of failures.
func TestTracePropagatesThroughAsksTellsAndForwards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spans := tracetest.NewInMemoryExporter()
		tracer := sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("test")
		sys := newSystem(t, actor.Config{Tracer: tracer})
		last := spawn(t, sys, "last", func(c *actor.Context[string], m string) error {
			if m == "bad" {
				return errors.New("it is bad")
			}
			c.Reply(m + "!")
			return nil
		})
		middle := spawn(t, sys, "middle", func(c *actor.Context[string], m string) error {
			actor.TellIn(c.Trace(), last, "told")
			c.Forward(last)
			return nil
		})
		first := spawn(t, sys, "first", func(c *actor.Context[string], m string) error {
			answer := c.Replier()
			actor.AskThen(c, middle.With(m), time.Second, func(s string, err error) string { answer.Reply(s); return c.None() })
			return nil
		})

		if _, err := actor.Ask[string](t.Context(), first.With("untraced")); err != nil {
			t.Fatal(err)
		}
		if synctest.Wait(); len(spans.GetSpans()) != 0 {
			t.Errorf("without a trace there are spans: %+v", spans.GetSpans())
		}

		ctx, root := tracer.Start(t.Context(), "request")
		got, err := actor.Ask[string](ctx, first.With("hello"))
		if err != nil || got != "hello!" {
			t.Errorf("got %q, %v", got, err)
		}
		if _, err := actor.Ask[string](ctx, last.With("bad")); err == nil {
			t.Error("what fails is answered")
		}
		root.End()
		synctest.Wait()
		names := map[trace.SpanID]string{}
		for _, s := range spans.GetSpans() {
			names[s.SpanContext.SpanID()] = s.Name
		}
		var tree, failed []string
		for _, s := range spans.GetSpans() {
			if s.SpanContext.TraceID() != root.SpanContext().TraceID() {
				t.Errorf("%s is of another trace", s.Name)
			}
			tree = append(tree, names[s.Parent.SpanID()]+" > "+s.Name)
			if s.Status.Code == codes.Error {
				failed = append(failed, s.Name)
			}
		}
		slices.Sort(tree)
		if want := []string{
			" > request",
			"ask > handle", "ask > handle", "ask > handle", // first, middle, and last, which fails
			"handle > ask", "handle > handle", "handle > tell", // of first; of middle, which forwards
			"request > ask", "request > ask",
			"tell > handle",
		}; !slices.Equal(tree, want) {
			t.Errorf("got %q, want %q", tree, want)
		}
		if slices.Sort(failed); !slices.Equal(failed, []string{"ask", "handle"}) {
			t.Errorf("as failed: got %q", failed)
		}
	})
}

func TestTraceGoesThroughAnAdapter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider().Tracer("test")}), &diary{}
		ref := actor.Adapt(spawn(t, sys, "", func(c *actor.Context[string], m string) error {
			d.add(fmt.Sprint(m, " ", trace.SpanContextFromContext(c.Trace()).IsValid()))
			c.Reply(m)
			return nil
		}), strconv.Itoa)
		ctx := inTrace(t.Context())
		actor.TellIn(ctx, ref, 1)
		wantErr(t, ref.Send(ctx, 2), nil)
		_, err := actor.Ask[string](ctx, ref.With(3))
		wantErr(t, err, nil)
		d.want(t, "1 true", "2 true", "3 true")
	})
}

func TestStashedMessageIsNotInTheTraceOfAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider().Tracer("test")}), &diary{}
		open := false
		ref := spawn(t, sys, "", func(c *actor.Context[string], m string) error {
			if open = open || m == "open"; !open {
				return c.Stash()
			}
			c.Unstash()
			d.add(fmt.Sprint(m, " ", trace.SpanContextFromContext(c.Trace()).IsValid()))
			return nil
		})
		ref.Tell("early")
		actor.TellIn(inTrace(t.Context()), ref, "open")
		synctest.Wait()
		d.want(t, "open true", "early false")
	})
}
