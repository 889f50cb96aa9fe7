package durable

import (
	"sync"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// callQueue holds the calls that a home has not looked at yet. They bypass the home's mailbox, so that
// commit notifications, alarms and confirmations never wait behind them. It is unbounded unless
// Kind.MaxQueue is set. Its methods may be called from any goroutine.
type callQueue struct {
	mu        sync.Mutex
	calls     []*call       // oldest first
	scheduled bool          // the home has a callsWaiting in its mailbox, or is handling one
	closed    bool          // the home has stopped
	waiting   map[*kind]int // calls that count toward Kind.MaxQueue, here or in the backlog
}

// push adds a call, or returns why it is refused. If signal is true, the caller must send the home a
// callsWaiting.
func (q *callQueue) push(m *call) (signal bool, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return false, actor.ErrStopped
	}
	if m.kind.maxQueue > 0 && !q.reserve(m) {
		return false, ErrFull
	}
	q.calls = append(q.calls, m)
	signal, q.scheduled = !q.scheduled, true
	return signal, nil
}

// reserve counts a call toward its kind's limit, if there is room. Durable sends have a separate,
// higher limit: their senders pace them, and a stream of asks must not starve them.
func (q *callQueue) reserve(m *call) bool {
	if _, ok := m.msg.(*durablepb.Delivery); ok {
		return len(q.calls)-q.waiting[m.kind] < maxBacklog
	}
	if q.waiting[m.kind] >= m.kind.maxQueue {
		return false
	}
	if q.waiting == nil {
		q.waiting = map[*kind]int{}
	}
	q.waiting[m.kind]++
	m.reserved = true
	return true
}

// release undoes reserve when a call stops waiting. It is idempotent.
func (q *callQueue) release(m *call) {
	if !m.reserved {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting[m.kind]--
	m.reserved = false
}

// pop removes the oldest call, and returns nil if there is none.
func (q *callQueue) pop() *call {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.calls) == 0 {
		return nil
	}
	m := q.calls[0]
	q.calls[0] = nil
	if q.calls = q.calls[1:]; len(q.calls) == 0 {
		q.calls = nil // frees the array of a burst
	}
	return m
}

// reschedule ends the handling of a callsWaiting, and reports whether the home needs another one.
func (q *callQueue) reschedule() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.scheduled = len(q.calls) > 0
	return q.scheduled
}

// close refuses all later calls, and removes those that wait.
func (q *callQueue) close() (left []*call) {
	q.mu.Lock()
	defer q.mu.Unlock()
	left, q.calls, q.closed = q.calls, nil, true
	return left
}

func (q *callQueue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.calls)
}
