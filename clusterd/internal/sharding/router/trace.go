package router

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"
)

// traceForward records in a message's trace, if it has one, that it is forwarded to another node.
// The handler's span remains a child of the sender's, because service graphs pair those two.
func (r *Router) traceForward(t target, msg any) {
	env, ok := msg.(*pa.MessageEnvelope)
	if !ok || len(env.Header) == 0 {
		return
	}
	if ctx, ok := r.sys.ServiceHandle().TraceOf(context.Background(), env.Header); ok {
		_, span := r.sys.ServiceHandle().Trace(ctx, "forward "+t.kind, trace.SpanKindInternal, t.kind+"/"+t.id, env.Message)
		span.End()
	}
}

// EntityName is called by package actor to name the entity in its spans.
func (e *entity) EntityName() (kind, id string) { return e.queue.slot.kind, e.queue.id }
