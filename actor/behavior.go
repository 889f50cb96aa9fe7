package actor

import (
	pa "github.com/asynkron/protoactor-go/actor"
)

// Behavior is what an actor does. It handles one message at a time, on one
// goroutine at a time, so its state needs no lock. An error or a panic goes to the
// supervisor, and to the asker as *Failure; the message is not tried again.
type Behavior[M any] interface {
	// Receive handles one message.
	Receive(c *Context[M], m M) error
}

// Starter is an optional interface of behaviors. Started is called before the first message, and
// again after each restart.
type Starter[M any] interface {
	// Started prepares the behavior. An error fails the actor.
	Started(c *Context[M]) error
}

// Stopper is an optional interface of behaviors. Stopped is called after the last message, once the
// children have stopped. It is also called before a restart, while they still run. cause is the
// failure, or nil for a requested stop.
type Stopper[M any] interface {
	// Stopped may clean up; its panic is logged.
	Stopped(c *Context[M], cause error)
}

// Watcher is an optional interface of behaviors. Terminated is called exactly once for each watched
// ref, when its actor has stopped or is permanently unreachable.
type Watcher[M any] interface {
	// Terminated reports which actor has ended. Its error is a failure of the watcher.
	Terminated(c *Context[M], who Gone) error
}

// Gone identifies a watched actor that has terminated.
type Gone struct {
	PID *pa.PID // as it was watched
	Ref string  // the text of the ref
	// Why is nil for an actor that stopped, ErrNoActor for one that was not
	// there, ErrNodeRemoved for one whose node was removed.
	Why error
}

// Func makes a stateless behavior from f.
func Func[M any](f func(*Context[M], M) error) func() Behavior[M] {
	return func() Behavior[M] { return funcBehavior[M](f) }
}

type funcBehavior[M any] func(*Context[M], M) error

// Receive calls the function.
func (f funcBehavior[M]) Receive(c *Context[M], m M) error { return f(c, m) }
