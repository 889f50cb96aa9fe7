package topics

import (
	"context"
	"maps"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
)

// StartSpan starts the span of a publication if ctx has a trace and sys has a tracer. It returns the
// headers that continue the trace, or nil, and a function that ends the span. The span's name omits
// the topic, because topic names often contain IDs.
func StartSpan[M any](ctx context.Context, sys *actor.System, topic string, m M) (header map[string]string, end func(error)) {
	if trace.SpanContextFromContext(ctx).IsValid() {
		header = actor.TraceHeader(ctx, nil)
	}
	if _, traced := sys.ServiceHandle().TraceOf(ctx, header); !traced {
		return nil, func(error) {}
	}
	ctx, span := sys.ServiceHandle().Trace(ctx, "publish", trace.SpanKindProducer, topic, m)
	span.SetAttributes(attribute.String("messaging.destination.name", strings.ToValidUTF8(topic, "\uFFFD")))
	return actor.TraceHeader(ctx, nil), func(err error) {
		actor.TraceError(span, err)
		span.End()
	}
}

// Wrap returns m in an envelope with a copy of header, or m itself if there are no headers.
func Wrap(m any, header map[string]string) any {
	if len(header) == 0 {
		return m
	}
	return &pa.MessageEnvelope{Message: m, Header: maps.Clone(header)}
}

// Unwrap is the inverse of [Wrap]. It discards the sender, because publications have no replies.
func Unwrap(msg any) (m any, header map[string]string) {
	if env, ok := msg.(*pa.MessageEnvelope); ok {
		return env.Message, env.Header
	}
	return msg, nil
}
