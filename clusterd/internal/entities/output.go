package entities

import (
	"fmt"
	"runtime/debug"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
)

// output is a reply, a failure or a callback that waits for its message's level.
type output struct {
	to        *pa.PID // the caller
	answer    any
	fail      error // replaces answer
	then      func()
	by        *entity    // the entity that has asked for then; nil if that is the runtime's own code
	writeSpan trace.Span // if set, the output only ends this span
}

func (o *output) emit(s *shard) {
	switch {
	case o.writeSpan != nil:
		o.endTrace(nil)
	case o.by != nil:
		runCallback(s, o.by, o.then)
	case o.then != nil:
		o.then()
	case o.fail != nil:
		s.rt.refuse(o.to, o.fail)
	default:
		s.rt.answer(o.to, o.answer)
	}
}

// runCallback calls a function that an entity wants called after its commit.
func runCallback(s *shard, e *entity, f func()) {
	code := &userCode{e}
	defer s.watchdog.leave(s.watchdog.enter(code))
	onGoroutine(func() {
		contain.Guard(func() { meter.Run(code, f) }, func(reason any) {
			s.rt.log.Error("callback of a durable entity panicked", "kind", e.key.Kind, "id", e.key.ID, "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
		})
	})
}
