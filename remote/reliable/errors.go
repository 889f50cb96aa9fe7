package reliable

import "errors"

var (
	// ErrFull is returned by TrySend while Config.Buffer messages are unconfirmed. Send waits instead.
	ErrFull = errors.New("reliable: the buffer of unconfirmed messages is full")
	// ErrClosed means that the producer or its actor system has been closed.
	ErrClosed = errors.New("reliable: the producer is closed")
	// ErrTooLarge means that a message exceeds Config.MaxMessage.
	ErrTooLarge = errors.New("reliable: message too large")
	// ErrNotPool is returned by AddWorker if the producer was created by NewProducer.
	ErrNotPool = errors.New("reliable: the producer has one consumer and takes no workers")
)
