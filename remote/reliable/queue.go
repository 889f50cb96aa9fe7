package reliable

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Queue keeps the unconfirmed messages of one producer, so that the next incarnation
// of the producer goes on where the last one stopped. Package queuetest tests one.
//
// One producer calls it, one call at a time, and calls may block on I/O. All but the first Open run
// in its actor. The queue may keep the bytes that are passed in. Neither side changes them, nor
// those that Open returns: the producer sends them as they are.
type Queue interface {
	// Open begins an incarnation. Each call must return the Stream of the first,
	// an Epoch higher than the one before, and what was appended and not
	// confirmed.
	Open() (State, error)
	// Append stores a message before it is sent for the first time. Numbers come in order and
	// without gaps. On an error the message is not sent, and Send fails.
	Append(seq uint64, message []byte) error
	// Confirm lets the queue drop all messages up to seq. A call with the same or a lower number
	// changes nothing. After an error the producer tries again with the next confirmation; until
	// then the messages may be delivered once more after a restart.
	Confirm(seq uint64) error
}

// State is what a [Queue] holds.
type State struct {
	// Stream identifies the sequence of message numbers. It is chosen when the queue is created,
	// and must exceed that of any earlier queue for the producer's id. See [NewStream], which uses
	// the time.
	Stream uint64
	// Epoch is how often the queue was opened.
	Epoch uint64
	// Confirmed is the number up to which all are confirmed.
	Confirmed uint64
	// Unconfirmed are the messages after that, in order.
	Unconfirmed [][]byte
	// Dropped is how many unreadable bytes Open has cut off the end; the producer logs it.
	// After a crash they are a write that never returned. Otherwise messages may be lost.
	Dropped int
}

// last is the number of the last message that was appended.
func (s State) last() uint64 { return s.Confirmed + uint64(len(s.Unconfirmed)) }

// lastStream is what NewStream has returned last.
var lastStream atomic.Uint64

// NewStream derives the Stream of a new [Queue], from the clock. Within a process each is higher
// than the one before, even if the clock is coarse or stands still, as in a test.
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
// all that is unconfirmed, and is never restarted. A [MemoryQueue] would also keep what the
// workers of a pool confirm while one older message is stuck.
type noQueue struct{}

func (noQueue) Open() (State, error)        { return State{Stream: NewStream(), Epoch: 1}, nil }
func (noQueue) Append(uint64, []byte) error { return nil }
func (noQueue) Confirm(uint64) error        { return nil }

// MemoryQueue is a [Queue] in memory. It outlives a producer, not its process.
type MemoryQueue struct {
	mu    sync.Mutex
	state State
}

// NewMemoryQueue returns an empty queue.
func NewMemoryQueue() *MemoryQueue {
	return &MemoryQueue{state: State{Stream: NewStream()}}
}

// Open begins an incarnation.
func (q *MemoryQueue) Open() (State, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.state.Epoch++
	s := q.state
	s.Unconfirmed = append([][]byte(nil), s.Unconfirmed...)
	return s, nil
}

// Append stores a message. It fails if seq is out of order.
func (q *MemoryQueue) Append(seq uint64, message []byte) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if want := q.state.last() + 1; seq != want {
		return fmt.Errorf("reliable: message %d appended, next is %d", seq, want)
	}
	q.state.Unconfirmed = append(q.state.Unconfirmed, message)
	return nil
}

// Confirm drops all messages up to seq. It fails if seq was not appended.
func (q *MemoryQueue) Confirm(seq uint64) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if seq <= q.state.Confirmed {
		return nil
	}
	n := seq - q.state.Confirmed
	if n > uint64(len(q.state.Unconfirmed)) {
		return fmt.Errorf("reliable: message %d confirmed, which was not appended", seq)
	}
	clear(q.state.Unconfirmed[:n])
	q.state.Unconfirmed, q.state.Confirmed = q.state.Unconfirmed[n:], seq
	return nil
}
