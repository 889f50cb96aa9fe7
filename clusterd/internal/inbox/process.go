package inbox

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Func is a process that takes messages, each with the id that it was sent to.
type Func func(to *pa.PID, msg any)

// SendUserMessage takes a message.
func (f Func) SendUserMessage(to *pa.PID, msg any) { f(to, msg) }

// SendSystemMessage ignores what cannot be asked of a service: to be watched or stopped.
func (Func) SendSystemMessage(*pa.PID, any) {}

// Stop does nothing: a service stops with its node.
func (Func) Stop(*pa.PID) {}

// Repeated is a [Func] whose counterparts send again what gets lost.
type Repeated struct{ Func }

// Repeats implements actor.Repeater.
func (Repeated) Repeats() {}

// Of returns the process that has an id now, nil if there is none: an actor has another one
// than the next of its name.
func Of(sys *pa.ActorSystem, who *pa.PID) pa.Process {
	if p, ok := sys.ProcessRegistry.GetLocal(who.Id); ok {
		return p
	}
	return nil
}

// WatchAgain is the pause before a subscriber is watched once more. An actor under protoactor's own
// context answers each watch with Terminated for as long as it waits for its children.
const WatchAgain = 10 * time.Millisecond
