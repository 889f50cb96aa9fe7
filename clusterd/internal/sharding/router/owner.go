package router

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/seedjoin/member"
)

// owner decides which node each slot is on, and runs the entities of the local slots.
type owner interface {
	// tryDeliver hands over a message at once if its slot is here and nothing waits
	// before it. It is called with the lock for reading, which it releases if it
	// returns true.
	tryDeliver(s *slot, q *queue, t target, msg any) bool
	// stepLocal advances a queue whose slot is local. It returns false if there is nothing to do now. It is
	// called with the lock, which it may release meanwhile.
	stepLocal(q *queue) bool
	// address returns the PID to which a message is forwarded on another node.
	address(t target, at member.Node) *pa.PID
	// bufferTimeout returns how long a message may be buffered, and the error with which it is then
	// refused. Zero means that no more messages may be buffered.
	bufferTimeout(kind string) (time.Duration, error)
	// refuse reports a message that will not be handled.
	refuse(t target, msg any, reason error)
}
