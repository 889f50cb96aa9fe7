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
