package entities

import (
	"context"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	otel "go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/clusterd/internal/sharding/durablepb"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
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

// observe is receive whose time is noted now and then, in a span if the message is of a trace.
func (sa *shardActor) observe(c *Context, m *call) (ch *durablepb.Change, err error) {
	switch m.msg.(type) {
	case startEntity, timerFired, incomingSend: // nobody outside waits for it
		return sa.receiveOnGoroutine(c, m)
	}
	if router.Sampled(m.kind.handled.Add(1)) {
		began := time.Now()
		m.kind.waiting.Add(began.Sub(m.when))
		defer func() { m.kind.handling.Add(time.Since(began)) }()
	}
	ctx, traced := sa.rt.sys.TraceOf(sa.ctx, m.header)
	if !traced {
		return sa.receive(c, m)
	}
	ctx, span := sa.rt.sys.Trace(ctx, "handle", trace.SpanKindConsumer, m.kind.Name+"/"+m.id, m.msg)
	c.trace = ctx
	defer span.End()
	ch, err = sa.receive(c, m)
	if err != nil {
		span.SetStatus(otel.Error, err.Error())
	}
	return ch, err
}

// startWriteSpan begins the span of a durable write, which ends when what the message has changed
// has reached its level, just before its answer leaves.
func (sa *shardActor) startWriteSpan(c *Context, m *call) {
	if c.trace == nil {
		return
	}
	_, span := sa.rt.sys.Trace(c.trace, "durable write", trace.SpanKindInternal, m.kind.Name+"/"+m.id, m.msg)
	c.out = append([]output{{writeSpan: span}}, c.out...)
}

// endTrace ends the span of a durable write, if o is one.
func (o *output) endTrace(err error) {
	if o.writeSpan == nil {
		return
	}
	if err != nil {
		o.writeSpan.SetStatus(otel.Error, err.Error())
	}
	o.writeSpan.End()
}
