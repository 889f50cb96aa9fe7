package pubsub_test

import (
	"testing"
	"unicode/utf8"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

func TestSpanOfAnInvalidTopicCanBeExported(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	tracer := sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)).Tracer("test")
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Tracer: tracer, Services: []clusterd.Service{pubsub.Host()}}
	}, func(k *clustertest.Kit) {
		ctx, _ := tracer.Start(k.T.Context(), "request")
		if err := pubsub.NewTopic[string]("caf\xe9").PublishIn(ctx, k.Node(1), "text"); err == nil {
			t.Error("the topic was accepted")
		}
	})
	if n := len(spans.Ended()); n != 1 {
		t.Fatalf("%d spans have ended, want 1", n)
	}
	for _, a := range spans.Ended()[0].Attributes() {
		if !utf8.ValidString(a.Value.AsString()) {
			t.Errorf("%s is not UTF-8", a.Key)
		}
	}
}
