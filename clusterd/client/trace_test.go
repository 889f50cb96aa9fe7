package client_test

import (
	"slices"
	"testing"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote"
)

func TestTraceFromClientToDurableWrite(t *testing.T) {
	spans := tracetest.NewInMemoryExporter()
	provider := sdk.NewTracerProvider(sdk.WithSyncer(spans))
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := nodes(i)
		cfg.Tracer = provider.Tracer("node")
		return cfg
	}, func(k *clustertest.Kit) {
		k.Settle()
		tracer := provider.Tracer("client")
		for gateway := 1; gateway <= 3; gateway++ { // one hosts the entity, and two forward to it
			c, err := client.Connect(k.T.Context(), client.Config{
				Name: k.Node(1).System().Name(), Nodes: []string{k.Address(gateway)},
				Transport: remote.Config{Dial: outside(k)}, Tracer: tracer,
			})
			must(k, err)
			defer c.Close()
			spans.Reset()
			ctx, span := tracer.Start(k.T.Context(), "request")
			_, err = actor.Ask[*wrapperspb.Int64Value](ctx, account.Ref(c.System(), "ada").With(wrapperspb.Int64(5)).Within(time.Minute))
			must(k, err)
			span.End()
			time.Sleep(time.Second) // spans may end after the reply

			got := ancestry(spans.GetSpans(), "durable write")
			if want := []string{"node: durable write", "node: handle account", "client: ask account", "client: request"}; !slices.Equal(got, want) {
				k.T.Errorf("gateway %d: got %q, want %q", gateway, got, want)
			}
		}
	})
}

// ancestry lists the named span and its ancestors, each with the name of its tracer.
func ancestry(spans tracetest.SpanStubs, name string) (names []string) {
	byID := map[trace.SpanID]tracetest.SpanStub{}
	var span tracetest.SpanStub
	for _, s := range spans {
		if byID[s.SpanContext.SpanID()] = s; s.Name == name {
			span = s
		}
	}
	for ; span.Name != ""; span = byID[span.Parent.SpanID()] {
		names = append(names, span.InstrumentationScope.Name+": "+span.Name)
	}
	return names
}
