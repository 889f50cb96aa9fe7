package durable_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"go.opentelemetry.io/otel/propagation"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// One trace goes from an HTTP request through an entity on another node to its durable
// write.
func TestTraceFromRequestToWrite(t *testing.T) {
	spans := tracetest.NewInMemoryExporter()
	tracer := sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("test")
	nodes := hosts(new(disks), durable.Config{Shards: 4})
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := nodes(i)
		cfg.Tracer = tracer
		return cfg
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		id := elsewhere(k)
		bump := func(w http.ResponseWriter, r *http.Request) { // with what an HTTP middleware does
			ctx := propagation.TraceContext{}.Extract(r.Context(), propagation.HeaderCarrier(r.Header))
			ctx, span := tracer.Start(ctx, "POST /bump")
			defer span.End()
			sum, err := durable.Ask[*wrapperspb.Int64Value](ctx, durable.Ref(k.Node(1), Counter, id).With(wrapperspb.Int64(1)))
			fmt.Fprint(w, sum.GetValue(), err)
		}
		spans.Reset()
		r := httptest.NewRequestWithContext(k.T.Context(), "POST", "/bump", nil)
		r.Header.Set("traceparent", "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01")
		w := httptest.NewRecorder()
		if bump(w, r); w.Body.String() != "1 <nil>" {
			t.Errorf("got %s", w.Body)
		}
		got := chain(spans.GetSpans(), "durable write")
		t.Logf("%d spans: %s", len(spans.GetSpans()), strings.Join(got, " > "))
		if want := []string{"POST /bump @", "ask counter @n1:1", "handle counter @" + primaryOf(k, id), "durable write @" + primaryOf(k, id)}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		for _, s := range spans.GetSpans() {
			if s.SpanContext.TraceID().String() != "0123456789abcdef0123456789abcdef" {
				t.Errorf("%s is of another trace", s.Name)
			}
		}
	})
}

// chain is the way from the first span to one, each with its node.
func chain(spans tracetest.SpanStubs, to string) (names []string) {
	by := map[trace.SpanID]tracetest.SpanStub{}
	var at tracetest.SpanStub
	for _, s := range spans {
		if by[s.SpanContext.SpanID()] = s; s.Name == to {
			at = s
		}
	}
	for at.Name != "" {
		node := ""
		for _, a := range at.Attributes {
			if a.Key == "pando.node" {
				node = a.Value.AsString()
			}
		}
		names = append(names, at.Name+" @"+node)
		at = by[at.Parent.SpanID()]
	}
	slices.Reverse(names)
	return names
}

// primaryOf is the address of the node that runs a counter.
func primaryOf(k *clustertest.Kit, id string) string {
	row, err := durable.RowOf(k.Node(1), slots.Of(id))
	if err != nil {
		k.T.Fatal(err)
	}
	return row.Primary
}

// elsewhere is the id of a counter whose home is not node 1.
func elsewhere(k *clustertest.Kit) string {
	for i := 0; ; i++ {
		if id := fmt.Sprint("c", i); primaryOf(k, id) != k.Address(1) {
			return id
		}
	}
}
