package actor

import (
	"context"
	"maps"
	"unicode/utf8"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
)

// Messages carry the fields of the global propagator, and always those of W3C Trace Context,
// because the default propagator does nothing.

// traceParent is the header that every traced message has.
const traceParent = "traceparent"

// TraceOf returns parent with the trace from a message's headers, and with whatever else the global
// OpenTelemetry propagator extracts, such as baggage. It returns false if there is no trace or this
// system has no tracer.
func (h ServiceHandle) TraceOf(parent context.Context, header map[string]string) (context.Context, bool) {
	if h.sys.tracer == nil || len(header) == 0 {
		return parent, false
	}
	ctx := otel.GetTextMapPropagator().Extract(parent, propagation.MapCarrier(header))
	ctx = propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier(header))
	return ctx, isTraced(ctx)
}

// TraceHeader returns a copy of header with the trace of ctx added, in the formats of W3C Trace
// Context and of the global OpenTelemetry propagator. It omits fields other than traceparent that
// would take the result beyond 4 KiB or 24 entries.
//
// It is for Pando's own packages.
func TraceHeader(ctx context.Context, header map[string]string) map[string]string {
	with := make(map[string]string, len(header)+1)
	maps.Copy(with, header)
	propagation.TraceContext{}.Inject(ctx, boundedCarrier{with})
	otel.GetTextMapPropagator().Inject(ctx, boundedCarrier{with})
	return with
}

// These limits are below those of the transport.
const (
	maxTraceFields = 24
	maxTraceBytes  = 4 << 10
)

// boundedCarrier drops fields that could make a message undeliverable. Baggage often comes from the
// program's own callers, and must not make their requests fail.
type boundedCarrier struct{ propagation.MapCarrier }

// Set implements propagation.TextMapCarrier.
func (c boundedCarrier) Set(key, value string) {
	fields, size := 1, len(key)+len(value)
	for k, v := range c.MapCarrier { // order: a sum
		if k != key {
			fields, size = fields+1, size+len(k)+len(v)
		}
	}
	if key == traceParent || fields <= maxTraceFields && size <= maxTraceBytes && utf8.ValidString(key) && utf8.ValidString(value) {
		c.MapCarrier[key] = value
	}
}
