package mailbox

import (
	"errors"
	"fmt"
)

// These errors report why a mailbox refused a message. Use errors.Is on PostWait's result or on the
// reason that a [Refuser] gets.
var (
	// ErrFull means that the mailbox is at its limit.
	ErrFull = errors.New("mailbox: full")
	// ErrClosed means that the mailbox was closed.
	ErrClosed = errors.New("mailbox: closed")
	// ErrSelfSend means that an actor's PostWait to its own full mailbox would deadlock. It matches
	// ErrFull.
	ErrSelfSend = fmt.Errorf("%w, and only the sender itself could make room", ErrFull)
)

// errEvicted is the reason reported for a message that DropOldest evicts.
var errEvicted = fmt.Errorf("%w, evicted by a newer message", ErrFull)

// ErrGoexit is passed to EscalateFailure when an actor calls runtime.Goexit, as a test's FailNow
// does. It is not a panic and has no stack.
var ErrGoexit = errors.New("mailbox: the actor called runtime.Goexit")
