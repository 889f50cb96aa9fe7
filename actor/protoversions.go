package actor

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// This file lets one source compile with both supported versions of protoactor-go. They differ in
// three ways: a future is a *pa.Future or a pa.Future interface, only the newer pa.Context has
// Capture and Apply, and NextId was renamed to NextID. Types that differ are inferred, never named.

// protoContext is a core as a pa.Context. F is the type of a future, and C is pa.CapturedContext if
// that exists. It consists of one pointer, so converting it to an interface does not allocate.
type protoContext[F protoFuture, C ~capturedFields] struct{ *core }

type protoFuture interface {
	PID() *pa.PID
	PipeTo(...*pa.PID)
}

// capturedFields is the underlying type of pa.CapturedContext.
type capturedFields = struct {
	MessageEnvelope *pa.MessageEnvelope
	Context         pa.Context
}

// captureSelector has the Capture method of pa.Context if there is one, because the shallowest
// embedded method wins. Otherwise it has that of fallbackCapturer.
type captureSelector struct {
	pa.Context
	nestedCapturer
}

type nestedCapturer struct{ fallbackCapturer }

type fallbackCapturer interface{ Capture() *capturedFields }

// protoContext returns the core as a pa.Context, without decorators.
func (c *core) protoContext() pa.Context {
	return inferProtoContext(c, pa.NewFuture, captureSelector.Capture)
}

// inferProtoContext takes the two functions only to infer F and C from their results.
func inferProtoContext[F protoFuture, C ~capturedFields](c *core, _ func(*pa.ActorSystem, time.Duration) F, _ func(captureSelector) *C) protoContext[F, C] {
	return protoContext[F, C]{c}
}

// nextID returns a new anonymous id from protoactor's registry.
func nextID(registry interface{ Remove(*pa.PID) }) string {
	if r, ok := registry.(interface{ NextID() string }); ok {
		return r.NextID()
	}
	return registry.(interface{ NextId() string }).NextId()
}
