package actor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor/proclimit"
)

// Pando continues traces, but never starts one. Spans follow OpenTelemetry's conventions for RPC if
// the message is an ask, and for messaging otherwise. Their names contain the kind of an entity but
// no ID or actor name, because backends group spans by name.

// sendSpan is the span of a message that is sent. The zero value means no tracing.
type sendSpan struct {
	span   trace.Span
	header map[string]string // carries the trace to the receiver
}

// end ends the span, as failed if err is not nil.
func (s sendSpan) end(err error) {
	if s.span != nil {
		TraceError(s.span, err)
		s.span.End()
	}
}

// A service that wraps calls in its own messages describes them with these interfaces.
type (
	wrappedRequest interface {
		TraceTarget(entityKind string) (service, method string)
	}
	wrappedReply interface{ TraceFailure() (code, text string) }
)

// endAsk ends the span of an ask.
func endAsk[R any](s sendSpan, reply R, err error) {
	if s.span == nil {
		return
	}
	if r, ok := any(reply).(wrappedReply); ok && err == nil {
		if code, text := r.TraceFailure(); code != "" {
			err = &Failure{Code: code, Text: text}
		}
	}
	s.end(err)
}

// startSpan starts the span of an "ask" or a "tell", if ctx carries a trace.
func (s *System) startSpan(ctx context.Context, operation string, to *pa.PID, msg any) sendSpan {
	if s.tracer == nil || !isTraced(ctx) {
		return sendSpan{}
	}
	kind := trace.SpanKindProducer
	if operation == "ask" {
		kind = trace.SpanKindClient
	}
	if to.GetAddress() == EntityAddress {
		entityKind, _, _ := strings.Cut(to.Id, "/")
		operation += " " + entityKind
	}
	ctx, span := s.ServiceHandle().Trace(ctx, operation, kind, s.format(to), msg)
	return sendSpan{span, TraceHeader(ctx, nil)}
}

func isTraced(ctx context.Context) bool { return trace.SpanContextFromContext(ctx).IsValid() }

// Trace starts a span for a message and an actor. Call it only if [ServiceHandle.TraceOf] found a trace.
//
// The name is an operation, optionally followed by a space and a target, as in "handle cart". Client
// and server spans get RPC attributes, and producer and consumer spans get messaging attributes.
func (h ServiceHandle) Trace(ctx context.Context, name string, kind trace.SpanKind, actor string, msg any) (context.Context, trace.Span) {
	name, actor = validUTF8(name), validUTF8(actor)
	operation, target, _ := strings.Cut(name, " ")
	method := fmt.Sprintf("%T", msg)
	if r, ok := msg.(wrappedRequest); ok {
		target, method = r.TraceTarget(target)
		target, method = validUTF8(target), validUTF8(method)
		name = operation + " " + target + "." + method
	}
	attrs := append(standardAttributes(kind, operation, target, method),
		attribute.String("pando.actor", actor), attribute.String("pando.node", h.sys.address), attribute.String("pando.message", method))
	return h.sys.tracer.Start(ctx, name, trace.WithSpanKind(kind), trace.WithAttributes(attrs...))
}

// validUTF8 is for the names and IDs in a span. One invalid string makes OTLP exporters drop a whole batch.
func validUTF8(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// standardAttributes returns the attributes that the semantic conventions define for a span.
func standardAttributes(kind trace.SpanKind, operation, target, method string) (attrs []attribute.KeyValue) {
	add := func(key, value string) {
		if value != "" {
			attrs = append(attrs, attribute.String(key, value))
		}
	}
	operationType := "process"
	switch kind {
	case trace.SpanKindClient, trace.SpanKindServer:
		if target != "" {
			method = target + "/" + method
		}
		add("rpc.system.name", "pando")
		add("rpc.method", method)
	case trace.SpanKindProducer:
		operationType = "send"
		fallthrough
	case trace.SpanKindConsumer:
		add("messaging.system", "pando")
		add("messaging.operation.name", operation)
		add("messaging.operation.type", operationType)
		add("messaging.destination.name", target)
	}
	return attrs
}

// TraceError marks a span as failed, unless err is nil. It sets the attribute error.type to the Code
// of a [Failure], to a reason such as "timeout" or "no_actor", or else to "_OTHER".
//
// It is for Pando's own packages.
func TraceError(span trace.Span, err error) {
	if err == nil {
		return
	}
	var class string
	_ = safeCall(func() error { class = errorType(err); return nil }) // the user's Unwrap may panic
	span.SetStatus(codes.Error, proclimit.Shorten(fmt.Sprint(err)))
	span.SetAttributes(attribute.String("error.type", cmp.Or(proclimit.Shorten(class), "_OTHER")))
}

func errorType(err error) string {
	if f, ok := errors.AsType[*Failure](err); ok {
		return f.Code
	}
	for _, r := range reasons {
		if errors.Is(err, r.err) {
			return strings.ToLower(strings.TrimPrefix(r.wire.String(), "REASON_"))
		}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	case errors.Is(err, context.Canceled):
		return "canceled"
	}
	return ""
}

// Trace returns the actor's context with the span of the current message. Pass it to [Ask],
// [TellIn], an HTTP client or a database to continue the trace. For an untraced or unstashed
// message it returns [Context.Context].
func (c *Context[M]) Trace() context.Context {
	if x := c.cell.core.x; x != nil && x.trace != nil {
		return x.trace
	}
	return c.Context()
}

// TellIn is like to.Tell(m), but propagates the trace of ctx, if any.
func TellIn[M any](ctx context.Context, to Ref[M], m M) {
	if to.RefData.sys == nil || to.RefData.sys.tracer == nil || !isTraced(ctx) {
		to.Tell(m)
		return
	}
	s := to.RefData.sys.startSpan(ctx, "tell", to.PID(), m)
	to.RefData.sys.send(to.PID(), wrapEnvelope(m, nil, s.header))
	s.end(nil)
}

// handleTraced handles the current user message in a span, or returns false if it carries no
// trace. A panic passes through.
func (c *core) handleTraced() bool {
	if c.sys.tracer == nil {
		return false
	}
	ctx, traced := c.sys.ServiceHandle().TraceOf(c.lifetime(), c.env.Header)
	if !traced {
		return false
	}
	x := c.extra()
	ctx, span := c.startHandlerSpan(ctx)
	x.trace = ctx
	returned := false
	defer func() {
		if !returned {
			TraceError(span, &Failure{Code: "panic", Text: "panic"})
		}
		x.trace = nil
		span.End()
	}()
	c.env = &pa.MessageEnvelope{Message: c.msg, Sender: c.env.Sender, Header: TraceHeader(ctx, c.env.Header)} // for Forward
	c.handleUserMessage()
	returned = true
	return true
}

func (c *core) startHandlerSpan(ctx context.Context) (context.Context, trace.Span) {
	kind := trace.SpanKindConsumer
	if isAsker(c.env.Sender) {
		kind = trace.SpanKindServer
	}
	if e := c.entity(); e != nil {
		entityKind, id := e.EntityName()
		return c.sys.ServiceHandle().Trace(ctx, "handle "+entityKind, kind, entityKind+"/"+id, c.msg)
	}
	return c.sys.ServiceHandle().Trace(ctx, "handle", kind, c.sys.format(c.self()), c.msg)
}

// traceFailure notes in the span of the current message why it failed.
func (c *core) traceFailure(err error) {
	if c.x != nil && c.x.trace != nil {
		TraceError(trace.SpanFromContext(c.x.trace), err)
	}
}
