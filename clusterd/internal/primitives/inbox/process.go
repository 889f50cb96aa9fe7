package inbox

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Func adapts a function to a protoactor process. It gets each message with the PID it was sent to.
type Func func(to *pa.PID, msg any)

// SendUserMessage calls f.
func (f Func) SendUserMessage(to *pa.PID, msg any) { f(to, msg) }

// SendSystemMessage does nothing: a service cannot be watched or stopped.
func (Func) SendSystemMessage(*pa.PID, any) {}

// Stop does nothing: a service stops with its node.
func (Func) Stop(*pa.PID) {}

// Repeated is a [Func] whose peers retransmit lost messages.
type Repeated struct{ Func }

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (Repeated) SuppressDeadLetter() {}

// Shared returns the value that a system keeps under an ID for its lifetime, and creates it if there is none.
// Concurrent callers may each call create, but all get the same value.
func Shared[T any](sys *pa.ActorSystem, id string, create func() T) T {
	for {
		if p, ok := sys.ProcessRegistry.GetLocal(id); ok {
			return p.(holder[T]).value
		}
		sys.ProcessRegistry.Add(holder[T]{func(*pa.PID, any) {}, create()}, id)
	}
}

// holder is a process that ignores messages.
type holder[T any] struct {
	Func
	value T
}

// ProcessOf returns the local process of a PID, or nil. It distinguishes an actor from a later one
// of the same name.
func ProcessOf(sys *pa.ActorSystem, who *pa.PID) pa.Process {
	if p, ok := sys.ProcessRegistry.GetLocal(who.Id); ok {
		return p
	}
	return nil
}

// RewatchDelay is the pause before a subscriber is watched again. An actor under protoactor's own
// context answers each watch with Terminated while it waits for its children.
const RewatchDelay = 10 * time.Millisecond
