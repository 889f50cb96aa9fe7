package entities

import (
	"context"
	"net/url"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// headerOf returns the headers of a message, in which its trace is.
func headerOf(msg any) map[string]string {
	if env, ok := msg.(*pa.MessageEnvelope); ok {
		return env.Header
	}
	return nil
}

// Trace returns [Context.Context] with the span of the current message, for calls that continue its
// trace. Without a trace it adds nothing.
func (c *Context) Trace() context.Context {
	if c.trace != nil {
		return c.trace
	}
	return c.Context()
}

// startHandlerSpan starts the span of a handler, or returns nil if its message is not traced.
func (c *Context) startHandlerSpan(m *call) (span trace.Span) {
	header := m.header
	if send, ok := m.msg.(incomingSend); ok {
		header = decodeTrace(send.GetTrace())
	}
	if ctx, traced := c.run.rt.sys.ServiceHandle().TraceOf(c.run.ctx, header); traced {
		c.trace, span = c.startSpan(ctx, "handle "+m.kind.Name, handlerSpanKind(m.from != nil), m)
	}
	return span
}

func (c *Context) startSpan(ctx context.Context, name string, kind trace.SpanKind, m *call) (context.Context, trace.Span) {
	ctx, span := c.run.rt.sys.ServiceHandle().Trace(ctx, name, kind, m.kind.Name+"/"+m.id, m.msg)
	switch wrapper := m.msg.(type) {
	case incomingSend:
		span.SetAttributes(attribute.String("pando.message", wrapper.GetType()))
	case *durablepb.KeyedAsk:
		span.SetAttributes(attribute.String("pando.message", wrapper.GetType()))
	}
	return ctx, span
}

// startTypedSpan starts the span of a typed handler or of a task's attempt.
func (rt *Runtime) startTypedSpan(ctx context.Context, c *userCall) (context.Context, trace.Span) {
	operation, kind := "handle ", typed.DeclaredName(c.key.Kind)
	if c.isAttempt {
		operation = "attempt "
	}
	ctx, span := rt.sys.ServiceHandle().Trace(ctx, operation+c.key.Kind, handlerSpanKind(c.hasCaller), kind+"/"+c.key.ID, &durablepb.Call{Method: c.method.Name})
	span.SetAttributes(attribute.String("pando.kind", kind))
	return ctx, span
}

func handlerSpanKind(hasCaller bool) trace.SpanKind {
	if hasCaller {
		return trace.SpanKindServer
	}
	return trace.SpanKindConsumer
}

// failure returns the error that the handler passed to [Context.Fail], if any.
func (c *Context) failure() error {
	for _, o := range c.out {
		if o.fail != nil {
			return o.fail
		}
	}
	return nil
}

// startWriteSpan begins the span of a durable write, which ends when what the message has changed
// has reached its level, just before its answer leaves.
func (c *Context) startWriteSpan(m *call) {
	if c.trace == nil {
		return
	}
	_, span := c.startSpan(c.trace, "durable write", trace.SpanKindInternal, m)
	c.out = append([]output{{writeSpan: span}}, c.out...)
}

// endTrace ends the span of a durable write, if o is one.
func (o *output) endTrace(err error) {
	if o.writeSpan != nil {
		endSpan(o.writeSpan, err)
	}
}

func endSpan(span trace.Span, err error) {
	actor.TraceError(span, err)
	span.End()
}

// encodeTrace returns the stored form of the trace in ctx, which may be nil.
func encodeTrace(ctx context.Context) string {
	if ctx == nil {
		return ""
	}
	fields := url.Values{}
	for key, value := range actor.TraceHeader(ctx, nil) { // order: Encode sorts
		fields.Set(key, value)
	}
	return fields.Encode()
}

// decodeTrace returns the headers that encodeTrace stored.
func decodeTrace(stored string) map[string]string {
	if stored == "" {
		return nil
	}
	fields, _ := url.ParseQuery(stored) // a malformed field only ends the trace
	header := make(map[string]string, len(fields))
	for key := range fields { // order: into a map
		header[key] = fields.Get(key)
	}
	return header
}
