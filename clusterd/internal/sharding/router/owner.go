package router

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// owner decides on which node slots are, and runs what is in those that are here.
type owner interface {
	// tryDeliver hands over a message at once if its slot is here and nothing waits
	// before it. It is called with the lock for reading, which it releases if it
	// returns true.
	tryDeliver(s *slot, q *queue, t target, msg any) bool
	// stepLocal does the next thing for a queue whose slot is here; false if there is
	// nothing to do now. It is called with the lock, which it may release meanwhile.
	stepLocal(q *queue) bool
	// address returns the PID under which another node takes a message.
	address(t target, at string) *pa.PID
	// bufferTimeout tells how long a message may wait, and why it is refused after that.
	// Zero: nothing may wait any more.
	bufferTimeout(kind string) (time.Duration, error)
	// refuse ends a message that nobody will handle.
	refuse(t target, msg any, reason error)
}
