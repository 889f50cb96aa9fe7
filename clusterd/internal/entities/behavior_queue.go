package entities

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// callQueue holds the calls that a shard actor has not looked at yet. They bypass the shard actor's mailbox, so that
// commit notifications, alarms and confirmations never wait behind them. The node's memory limit
// bounds it, and so does Kind.MaxQueue if it is set. Its methods may be called from any goroutine.
type callQueue struct {
	mu        sync.Mutex
	calls     []*call // oldest first
	scheduled bool    // the shard actor has a callsWaiting in its mailbox, or is handling one
	closed    bool    // the shard actor has stopped

	// After a run, its calls return to the router, which holds later ones until then.
	numbered   uint32      // the number of the last call
	ended      bool        // no run has begun since the last one ended
	returnsDue int         // the ended runs for which the router waits
	overdue    *time.Timer // ends that wait if the shard actor is blocked

	// A call waits from push until release, which includes its time in the shard actor's backlog.
	pushed, released uint32
	bounded          map[*Kind]int  // the waiting calls that count toward Kind.MaxQueue
	newest           shardstate.Key // the entity of the last call
}

// isBounded reports whether a message counts toward its kind's MaxQueue. Durable sends do not: their
// senders pace them, and a stream of asks must not starve them.
func (k *Kind) isBounded(msg any) bool {
	_, send := msg.(*durablepb.Delivery)
	return k.MaxQueue > 0 && !send
}

// hasRoom reports whether a message fits into factor times its kind's MaxQueue.
func (q *callQueue) hasRoom(k *Kind, msg any, factor int) bool {
	if k.MaxQueue == 0 {
		return true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if !k.isBounded(msg) { // repeated sends would pile up behind a blocked handler
		return len(q.calls)-q.bounded[k] < maxBacklog
	}
	return q.bounded[k]/factor < k.MaxQueue
}

// pushResult says what the caller of push must do.
type pushResult uint8

const (
	callQueued  pushResult = iota // nothing
	needsSignal                   // send the shard actor a callsWaiting
	runEnded                      // return the call to the router
	queueClosed                   // refuse the call
)

// push numbers a call, and adds it unless its run has ended or the queue is closed.
func (q *callQueue) push(m *call) pushResult {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.numbered++
	switch m.number = q.numbered; {
	case q.closed:
		return queueClosed
	case q.ended:
		return runEnded
	}
	if m.kind.isBounded(m.msg) {
		if q.bounded == nil {
			q.bounded = map[*Kind]int{}
		}
		q.bounded[m.kind]++
	}
	q.pushed++
	q.calls, q.newest, m.waits = append(q.calls, m), shardstate.Key{Kind: m.kind.Name, ID: m.id}, true
	if q.scheduled {
		return callQueued
	}
	q.scheduled = true
	return needsSignal
}

// beginRun lets the queue take calls again.
func (q *callQueue) beginRun() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ended = false
}

// endRun stops the queue from taking calls. It calls overdue unless takeEnded follows in time.
func (q *callQueue) endRun(overdue func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ended = true
	if q.returnsDue++; q.returnsDue == 1 {
		q.overdue = time.AfterFunc(barrier.Timeout, overdue)
	}
}

// takeEnded removes the calls of the runs that have ended since it was last called, and counts those runs.
func (q *callQueue) takeEnded() (calls []*call, runs int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.returnsDue > 0 {
		q.overdue.Stop()
		calls, runs, q.calls, q.returnsDue = q.calls, q.returnsDue, nil, 0
	}
	return calls, runs
}

// release records that a call has stopped waiting. It is idempotent, and returns how many others wait.
func (q *callQueue) release(m *call) (behind int) {
	if !m.waits {
		return 0
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if m.kind.isBounded(m.msg) {
		q.bounded[m.kind]--
	}
	q.released++
	m.waits = false
	return int(q.pushed - q.released)
}

// sample returns the queue's state, and the entity of its last call.
func (q *callQueue) sample(now time.Time) (router.QueueSample, shardstate.Key) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return router.QueueSample{At: now, Calls: q.released, Queued: int(q.pushed - q.released)}, q.newest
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
	q.calls = q.calls[1:]
	if len(q.calls) == 0 {
		q.calls = nil // frees the array of a burst
	}
	return m
}

// reschedule ends the handling of a callsWaiting, and reports whether the shard actor needs another one.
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
