package admin_test

import (
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/remote"
)

// A client's call causes a send, which starts a task, whose outcome causes a send that is rejected.
func TestTypedEntitiesAreTracedAndCounted(t *testing.T) {
	type turn = entity.Context[int]
	orders := entity.Define[int]("order")
	place, pay, ship := entity.NewCommand[int](orders, "place"), entity.NewCommand[int](orders, "pay"), entity.NewCommand[int](orders, "ship")
	charge := entity.NewTask[int, int](orders, "charge")
	service := entity.Host(durable.Host(durable.Config{Shards: 4, Expect: 1}).(entity.Backend),
		place.Handle(func(c *turn, n int) error { *c.State = n; pay.Send(c, "payer", n); return nil }),
		pay.Handle(func(c *turn, n int) error { charge.Start(c, "card", n); return nil }),
		charge.Handle(
			func(_ *entity.Attempt, n int) (int, error) { return n, nil },
			func(c *turn, _, n int, err error) error { ship.Send(c, "shipper", n); return err },
		),
		ship.Handle(func(*turn, int) error { return entity.NewError("sold_out") }),
	)
	spans := tracetest.NewInMemoryExporter()
	tracer := sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("test")
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Tracer: tracer, Services: []clusterd.Service{service, client.Gateway()}}
	}, func(k *clustertest.Kit) {
		ln, dial := k.ClientNetwork("10.9.9.9:0")
		ln.Close()
		c, err := client.Connect(k.T.Context(), client.Config{Name: k.Node(1).System().Name(), Nodes: []string{k.Address(1)}, Tracer: tracer, Transport: remote.Config{Dial: dial}})
		if err != nil {
			k.T.Fatal(err)
		}
		defer c.Close()
		ctx, span := tracer.Start(k.T.Context(), "POST /orders")
		if err := place.Call(ctx, c, "o1", 5); err != nil {
			k.T.Fatal(err)
		}
		span.End()
		time.Sleep(5 * time.Second)

		registry, page := prometheus.NewRegistry(), httptest.NewRecorder()
		registry.MustRegister(admin.Collector(k.Node(1)))
		promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(page, httptest.NewRequest("GET", "/", nil))
		for _, want := range []string{
			`pando_entity_turns_total{kind="order",method="place",outcome="ok"} 1`,
			`pando_entity_turns_total{kind="order",method="ship",outcome="rejected"} 1`,
			`pando_entity_task_attempt_seconds_count{kind="order",method="charge"} 1`,
			`pando_entities{kind="typed:order"} 1`,
			`pando_entity_sends_parked 1`,
		} {
			if !strings.Contains(page.Body.String(), want+"\n") {
				k.T.Errorf("the metrics lack %s", want)
			}
		}
	})
	for last, want := range map[string]string{
		"attempt order.charge": "POST /orders > ask order.place > handle order.place > handle order.pay > attempt order.charge",
		"handle order.ship":    "POST /orders > ask order.place > handle order.place > handle order.pay > handle order.charge > handle order.ship",
	} {
		if got := pathToSpan(spans.GetSpans(), func(s tracetest.SpanStub) bool { return s.Name == last }); strings.Join(got, " > ") != want {
			t.Errorf("got the spans %q, want %s", got, want)
		}
	}
}

// pathToSpan returns the names from the root to a span.
func pathToSpan(spans tracetest.SpanStubs, match func(tracetest.SpanStub) bool) []string {
	i := slices.IndexFunc(spans, match)
	if i < 0 {
		return nil
	}
	path := pathToSpan(spans, func(s tracetest.SpanStub) bool { return s.SpanContext.SpanID() == spans[i].Parent.SpanID() })
	return append(path, spans[i].Name)
}
