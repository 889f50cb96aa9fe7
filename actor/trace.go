package actor

import (
	"context"
	"fmt"
	"maps"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// A trace goes on where a context or a message brings one, and begins nowhere here: its
// first span is an HTTP middleware's, or the program's own. The header of a message
// carries it, in the form of W3C Trace Context, so messages without a trace stay as they
// are.

// sendSpan is the span of a message that is sent. The zero value means no tracing.
type sendSpan struct {
	span   trace.Span
	header map[string]string // carries the trace to the receiver
}

// end ends the span; err is what went wrong.
func (s sendSpan) end(err error) {
	if s.span == nil {
		return
	}
	if err != nil {
		s.span.SetStatus(codes.Error, err.Error())
	}
	s.span.End()
}

// startSpan starts the span of a message that is sent, if ctx carries a trace.
func (s *System) startSpan(ctx context.Context, name string, to *pa.PID, msg any) sendSpan {
	if s.tracer == nil || !isTraced(ctx) {
		return sendSpan{}
	}
	ctx, span := s.Trace(ctx, name, trace.SpanKindProducer, s.format(to), msg)
	return sendSpan{span, TraceHeader(ctx, nil)}
}

func isTraced(ctx context.Context) bool { return trace.SpanContextFromContext(ctx).IsValid() }

// Trace starts a span for a message and an actor. It is intended for services that forward or
// handle messages themselves. Call it only if [System.TraceOf] found a trace.
func (s *System) Trace(ctx context.Context, name string, kind trace.SpanKind, actor string, msg any) (context.Context, trace.Span) {
	return s.tracer.Start(ctx, name, trace.WithSpanKind(kind), trace.WithAttributes(
		attribute.String("pando.actor", actor), attribute.String("pando.node", s.address), attribute.String("pando.message", fmt.Sprintf("%T", msg))))
}

// TraceOf returns parent with the trace from a message's headers. It returns false if there is no
// trace or this system has no tracer.
func (s *System) TraceOf(parent context.Context, header map[string]string) (context.Context, bool) {
	if s.tracer == nil || len(header) == 0 {
		return parent, false
	}
	ctx := propagation.TraceContext{}.Extract(parent, propagation.MapCarrier(header))
	return ctx, isTraced(ctx)
}

// TraceHeader returns a copy of header with the trace of ctx added.
func TraceHeader(ctx context.Context, header map[string]string) map[string]string {
	with := make(map[string]string, len(header)+1)
	maps.Copy(with, header)
	propagation.TraceContext{}.Inject(ctx, propagation.MapCarrier(with))
	return with
}

// Trace returns the actor's context with the span of the current message. Pass it to [Ask],
// [TellIn], an HTTP client or a database to continue the trace. For an untraced or unstashed
// message it returns [Context.Context].
func (c *Context[M]) Trace() context.Context {
	if x := c.cell.x; x != nil && x.trace != nil {
		return x.trace
	}
	return c.Context()
}

// TellIn is like to.Tell(m), but propagates the trace of ctx, if any.
func TellIn[M any](ctx context.Context, to Ref[M], m M) {
	if to.sys == nil || to.sys.tracer == nil || !isTraced(ctx) {
		to.Tell(m)
		return
	}
	s := to.sys.startSpan(ctx, "tell", to.PID(), m)
	to.sys.send(to.PID(), wrapEnvelope(m, nil, s.header))
	s.end(nil)
}

// handleTraced handles the current user message in a span, or returns false if it carries no
// trace. A panic passes through.
func (c *core) handleTraced() bool {
	if c.sys.tracer == nil {
		return false
	}
	ctx, traced := c.sys.TraceOf(c.lifetime(), c.env.Header)
	if !traced {
		return false
	}
	x := c.extra()
	ctx, span := c.sys.Trace(ctx, "handle", trace.SpanKindConsumer, c.sys.format(c.self()), c.msg)
	x.trace = ctx
	returned := false
	defer func() {
		if !returned {
			span.SetStatus(codes.Error, "panic")
		}
		x.trace = nil
		span.End()
	}()
	c.env = &pa.MessageEnvelope{Message: c.msg, Sender: c.env.Sender, Header: TraceHeader(ctx, c.env.Header)} // for Forward
	c.handleUserMessage()
	returned = true
	return true
}

// traceFailure notes in the span of the current message why it failed.
func (c *core) traceFailure(err error) {
	if c.x != nil && c.x.trace != nil {
		trace.SpanFromContext(c.x.trace).SetStatus(codes.Error, err.Error())
	}
}
