package actor_test

import (
	"testing"
	"testing/synctest"

	"go.opentelemetry.io/otel/attribute"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/pando-go/pando/actor"
)

func TestRPCAttributes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spans := tracetest.NewSpanRecorder()
		sys := newSystem(t, actor.Config{Tracer: sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)).Tracer("test")})
		for i, tc := range []struct {
			to     actor.Ref[int]
			method string
		}{
			{actor.EntityRef[int](sys, "cart", "1"), "cart/int"},
			{actor.RefOf[int](sys, sys.Proto().NewLocalPID("nobody")), "int"},
		} {
			_, err := actor.Ask[int](inTrace(t.Context()), tc.to.With(1))
			wantErr(t, err, actor.ErrNoActor)
			attrs := attribute.NewSet(spans.Ended()[i].Attributes()...)
			for key, want := range map[attribute.Key]string{"rpc.system.name": "pando", "rpc.method": tc.method, "rpc.system": "", "rpc.service": ""} {
				if got, _ := attrs.Value(key); got.AsString() != want {
					t.Errorf("%s = %q, want %q", key, got.AsString(), want)
				}
			}
		}
	})
}
