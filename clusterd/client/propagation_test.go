package client_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/propagation"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/remote"
)

// tracedSteps records the steps whose context had a trace and the baggage.
type tracedSteps struct {
	mu    sync.Mutex
	names []string
}

func (s *tracedSteps) visit(ctx context.Context, name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if trace.SpanContextFromContext(ctx).IsValid() && baggage.FromContext(ctx).String() == "tenant=acme" {
		s.names = append(s.names, name)
	}
}

func (s *tracedSteps) sorted() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(slices.Values(s.names))
}

// relay sends each message from the entity "first" to "second", and from there to a plain entity.
type relay struct {
	state wrapperspb.StringValue
	steps *tracedSteps
}

func (r *relay) State() proto.Message { return &r.state }

func (r *relay) Receive(c *durable.Context, m text) error {
	r.steps.visit(c.Trace(), "durable "+c.ID())
	if c.ID() == "second" {
		return c.Send(actor.EntityRef[text](c.System(), "plain", "ada"), m)
	}
	c.Reply(m)
	return c.Send(actor.EntityRef[text](c.System(), "relay", "second"), m)
}

func TestTraceAndBaggageReachSendsTasksAndTopics(t *testing.T) {
	otel.SetTextMapPropagator(propagation.Baggage{})
	defer otel.SetTextMapPropagator(propagation.NewCompositeTextMapPropagator())
	spans, steps := tracetest.NewInMemoryExporter(), new(tracedSteps)
	tracer := sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("test")

	relays := durable.NewKind("relay", func(string) durable.Behavior[text] { return &relay{steps: steps} })
	plain := actor.NewKind("plain", func(string) actor.Behavior[text] {
		return actor.Func(func(c *actor.Context[text], _ text) error { steps.visit(c.Trace(), "plain"); return nil })()
	})
	type turn = entity.Context[int]
	orders, topic := entity.Define[int]("order"), pubsub.NewJSONTopic[string]("orders")
	place, pay, cancel := entity.NewCommand[int](orders, "place"), entity.NewCommand[int](orders, "pay"), entity.NewCommand[int](orders, "cancel")
	charge, tooLate := entity.NewTask[int, int](orders, "charge"), entity.NewError("too_late")

	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Tracer: tracer, Services: []clusterd.Service{
			sharding.Host(plain), pubsub.Host(), client.Gateway(),
			entity.Host(durable.Host(durable.Config{Shards: 4}, relays).(entity.Backend),
				place.Handle(func(c *turn, n int) error { pay.Send(c, "payer", n); return nil }),
				pay.Handle(func(c *turn, n int) error { charge.Start(c, "card", n); return nil }),
				cancel.Handle(func(*turn, int) error { return tooLate }),
				charge.Handle(
					func(a *entity.Attempt, n int) (int, error) { steps.visit(a, "task"); return n, nil },
					func(c *turn, _, _ int, err error) error { entity.Publish(c, topic, "entity"); return err },
				),
			),
		}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		c, err := client.Connect(k.T.Context(), client.Config{
			Name: k.Node(1).System().Name(), Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: outside(k)}, Tracer: tracer,
		})
		must(k, err)
		defer c.Close()
		subscriber := func(sys *actor.System, name string) actor.Ref[string] {
			ref, err := actor.Spawn(sys, "", actor.Func(func(c *actor.Context[string], m string) error { steps.visit(c.Trace(), m+" to "+name); return nil }))
			must(k, err)
			return ref
		}
		must(k, client.Subscribe(k.T.Context(), c, topic, subscriber(c.System(), "client")))
		must(k, topic.Subscribe(k.Node(2), subscriber(k.Node(2).System(), "node")))
		must(k, topic.Subscribe(k.Node(3), subscriber(k.Node(3).System(), "group"), pubsub.InGroup("g")))
		time.Sleep(5 * time.Second)

		b, err := baggage.Parse("tenant=acme")
		must(k, err)
		ctx, span := tracer.Start(baggage.ContextWithBaggage(k.T.Context(), b), "request")
		defer span.End()
		_, err = actor.Ask[text](ctx, relays.Ref(c.System(), "first").With(wrapperspb.String("hello")).Within(time.Minute))
		must(k, err)
		must(k, place.Call(ctx, c, "o1", 1))
		if cancel.Call(ctx, c, "o1", 1) == nil {
			k.T.Error("cancel succeeded")
		}
		client.PublishIn(ctx, c, topic, "client")
		time.Sleep(5 * time.Second)
	})

	if got, want := steps.sorted(), []string{
		"client to client", "client to group", "client to node", "durable first", "durable second",
		"entity to client", "entity to group", "entity to node", "plain", "task",
	}; !slices.Equal(got, want) {
		t.Errorf("got the steps %q, want %q", got, want)
	}
	var got []string
	for _, s := range spans.GetSpans() {
		attrs := attribute.NewSet(s.Attributes...)
		for _, key := range []attribute.Key{"pando.actor", "error.type", "messaging.destination.name"} {
			if value, ok := attrs.Value(key); ok {
				got = append(got, fmt.Sprintf("%v %s: %s", s.SpanKind, s.Name, value.AsString()))
			}
		}
	}
	for _, want := range []string{
		"server handle relay: relay/first", "consumer handle relay: relay/second", "server handle plain: plain/ada",
		"server handle order.place: order/o1", "consumer handle order.pay: order", "consumer attempt order.charge: order/payer",
		"client ask order.cancel: too_late", "server handle order.cancel: too_late", "producer publish: orders",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("no span %q in %q", want, got)
		}
	}
}
