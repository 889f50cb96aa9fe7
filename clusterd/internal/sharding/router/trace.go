package router

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
)

// traceForward notes in the trace of a message, if it has one, that it is sent on to another
// node.
func (r *Router) traceForward(t target, msg any) any {
	env, ok := msg.(*pa.MessageEnvelope)
	if !ok || len(env.Header) == 0 {
		return msg
	}
	ctx, ok := r.sys.TraceOf(context.Background(), env.Header)
	if !ok {
		return msg
	}
	ctx, span := r.sys.Trace(ctx, "forward", trace.SpanKindProducer, t.kind+"/"+t.id, env.Message)
	span.End() // the receiver records the time in transit
	return &pa.MessageEnvelope{Message: env.Message, Sender: env.Sender, Header: actor.TraceHeader(ctx, env.Header)}
}
