package reliable

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Queue stores the unconfirmed messages of one producer, so that a restarted producer can resume
// where its predecessor stopped. Package queuetest provides a conformance test for implementations.
//
// A queue is used by a single producer and is never called concurrently. Its methods may block on
// I/O. All calls except the first Open run in the producer's actor. The queue may retain the slices
// passed to it. Neither the queue nor the producer modifies those slices or the ones that Open
// returns.
type Queue interface {
	// Open starts a new epoch. Every call must return the same Stream, a higher Epoch than the
	// previous call, and the messages that were appended but not confirmed.
	Open() (State, error)
	// Append stores a message before it is sent for the first time. Sequence numbers are
	// consecutive. On an error the message is not sent, and Send fails.
	Append(seq uint64, message []byte) error
	// Confirm lets the queue drop all messages up to seq. A call with the same or a lower number
	// changes nothing. After an error the producer tries again with the next confirmation; until
	// then the messages may be delivered once more after a restart.
	Confirm(seq uint64) error
}

// State is the stored state of a [Queue].
type State struct {
	// Stream identifies the sequence of message numbers. It is chosen when the queue is created,
	// and must exceed that of any earlier queue for the producer's id. See [NewStream], which uses
	// the time.
	Stream uint64
	// Epoch is the number of times the queue has been opened.
	Epoch uint64
	// Confirmed is the sequence number up to which all messages are confirmed.
	Confirmed uint64
	// Unconfirmed holds the messages that follow Confirmed, in order.
	Unconfirmed [][]byte
	// Dropped is the number of unreadable bytes that Open removed from the end of the queue. The
	// producer logs it. After a crash, these bytes belong to a write that never completed. In any
	// other case, messages may have been lost.
	Dropped int
}

// last is the number of the last message that was appended.
func (s State) last() uint64 { return s.Confirmed + uint64(len(s.Unconfirmed)) }

// lastStream is what NewStream has returned last.
var lastStream atomic.Uint64

// NewStream returns a Stream value for a new [Queue], derived from the clock. Within a process the
// values increase strictly, even if the clock is coarse or frozen, as it is in tests.
func NewStream() uint64 {
	for {
		last := lastStream.Load()
		next := max(uint64(time.Now().UnixNano()), last+maxWorkers) // a pool takes one for each worker
		if lastStream.CompareAndSwap(last, next) {
			return next
		}
	}
}

// noQueue is the queue of a producer that was given none. It stores nothing: the actor has
// all that is unconfirmed, and is never restarted. [NewMemoryQueue] would also keep what the
// workers of a pool confirm while one older message is stuck.
type noQueue struct{}

func (noQueue) Open() (State, error)        { return State{Stream: NewStream(), Epoch: 1}, nil }
func (noQueue) Append(uint64, []byte) error { return nil }
func (noQueue) Confirm(uint64) error        { return nil }

// memoryQueue is the result of [NewMemoryQueue].
type memoryQueue struct {
	mu    sync.Mutex
	state State
}

// NewMemoryQueue returns an empty queue in memory. It survives a restart of the producer, but not of the process.
func NewMemoryQueue() Queue {
	return &memoryQueue{state: State{Stream: NewStream()}}
}

// Open starts a new epoch and returns the stored state.
func (q *memoryQueue) Open() (State, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.state.Epoch++
	s := q.state
	s.Unconfirmed = append([][]byte(nil), s.Unconfirmed...)
	return s, nil
}

// Append stores a message. It fails if seq is out of order.
func (q *memoryQueue) Append(seq uint64, message []byte) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if want := q.state.last() + 1; seq != want {
		return fmt.Errorf("reliable: appended message %d, want %d", seq, want)
	}
	q.state.Unconfirmed = append(q.state.Unconfirmed, message)
	return nil
}

// Confirm drops all messages up to seq. It fails if seq was not appended.
func (q *memoryQueue) Confirm(seq uint64) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if seq <= q.state.Confirmed {
		return nil
	}
	n := seq - q.state.Confirmed
	if n > uint64(len(q.state.Unconfirmed)) {
		return fmt.Errorf("reliable: cannot confirm message %d, which was not appended", seq)
	}
	clear(q.state.Unconfirmed[:n])
	q.state.Unconfirmed, q.state.Confirmed = q.state.Unconfirmed[n:], seq
	return nil
}
