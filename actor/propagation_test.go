package actor_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/propagation"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
)

func TestGlobalPropagatorCarriesBoundedBaggage(t *testing.T) {
	otel.SetTextMapPropagator(propagation.Baggage{})
	defer otel.SetTextMapPropagator(propagation.NewCompositeTextMapPropagator())
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider().Tracer("test")}), &diary{}
		ref := spawn(t, sys, "", func(c *actor.Context[string], _ string) error {
			actor.Go(c, func(ctx context.Context) (string, error) {
				return fmt.Sprint(trace.SpanContextFromContext(ctx).IsValid(), " ", baggage.FromContext(ctx)), nil
			}, func(seen string, _ error) string { d.add(seen); return c.None() })
			return nil
		})
		large := strings.Repeat("x", 4090)
		for _, text := range []string{"tenant=acme", "a=" + large + ",b=" + large} {
			b, err := baggage.Parse(text)
			wantErr(t, err, nil)
			actor.TellIn(baggage.ContextWithBaggage(inTrace(t.Context()), b), ref, "")
			synctest.Wait()
		}
		d.want(t, "true tenant=acme", "true ")
	})
}

func TestSpansHaveKindsAndErrorTypes(t *testing.T) {
	for m, want := range map[string][]string{
		"reply":  {"client ", "server "},
		"ignore": {"client timeout", "server "},
		"fail":   {"client sold_out", "server sold_out"},
		"error":  {"client _OTHER", "server _OTHER"},
		"nil":    {"client _OTHER", "server _OTHER"},
		"panic":  {"client panic", "server panic"},
	} {
		synctest.Test(t, func(t *testing.T) {
			spans := tracetest.NewInMemoryExporter()
			sys := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("test")})
			ref := spawn(t, sys, "", func(c *actor.Context[string], m string) error {
				switch m {
				case "reply":
					c.Reply(m)
				case "fail":
					c.Fail(&actor.Failure{Code: "sold_out"})
				case "nil":
					c.Fail((*actor.AskError)(nil))
				case "error":
					return errors.New(m)
				case "panic":
					panic(m)
				}
				return nil
			})
			_, _ = actor.Ask[string](inTrace(t.Context()), ref.With(m).Within(time.Second))
			synctest.Wait()
			var got []string
			for _, s := range spans.GetSpans() {
				attrs := attribute.NewSet(s.Attributes...)
				class, _ := attrs.Value("error.type")
				if got = append(got, s.SpanKind.String()+" "+class.AsString()); !attrs.HasValue("rpc.system.name") {
					t.Errorf("%s: span %q has no rpc.system.name", m, s.Name)
				}
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", m, got, want)
			}
		})
	}
}

func TestDeadLetterOfTracedTellHasThePlainMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider().Tracer("test")}), &diary{}
		sys.Proto().EventStream.Subscribe(func(event any) {
			if l, ok := event.(*actor.DeadLetter); ok {
				d.add(fmt.Sprint(l.Message))
			}
		})
		actor.TellIn(inTrace(t.Context()), actor.RefOf[string](sys, sys.Proto().NewLocalPID("nobody")), "hello")
		synctest.Wait()
		d.want(t, "hello")
	})
}
