package entities

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// postedWork is an item of a workQueue. It gets the executor only when it runs, so its sender needs no pointer
// to it. A task or a handler that hangs would otherwise keep an ended run in memory.
type postedWork interface{ do(*turnExecutor) }

type postedFunc func()

func (f postedFunc) do(*turnExecutor) { f() }

// postedTurn asks for an internal turn of an entity.
type postedTurn struct {
	entity shardstate.Key
	turn   internalTurn
}

func (p postedTurn) do(x *turnExecutor) { x.queueInternal(p.entity, p.turn) }

// workQueue brings finished turns and other results to the shard actor, which runs them when the commit
// log has capacity. It is safe for concurrent use.
type workQueue struct {
	signals *signals

	mu   sync.Mutex
	work fifo[postedWork]
	// delayed holds the work of after. It is nil once the queue is closed.
	delayed map[*time.Timer]func()
}

func newWorkQueue(s *signals) *workQueue {
	return &workQueue{signals: s, delayed: map[*time.Timer]func(){}}
}

// push queues work. It returns false if the queue is closed.
func (q *workQueue) push(work postedWork) bool {
	q.mu.Lock()
	open := q.delayed != nil
	if open {
		q.work.push(work)
	}
	q.mu.Unlock()
	q.signals.wake()
	return open
}

// post is like push, for a function.
func (q *workQueue) post(do func()) { q.push(postedFunc(do)) }

// after is like post, after a delay.
func (q *workQueue) after(delay time.Duration, do func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.delayed == nil {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(delay, func() {
		q.mu.Lock()
		due := q.delayed[timer]
		delete(q.delayed, timer)
		q.mu.Unlock()
		q.post(due)
	})
	q.delayed[timer] = do
}

// pop removes the oldest work, and returns nil if there is none.
func (q *workQueue) pop() postedWork {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.work.pop()
}

// close discards all current and future work, which would keep the state of an ended run in memory.
func (q *workQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for timer := range q.delayed { // order: timers are independent
		timer.Stop()
	}
	q.work, q.delayed = nil, nil
}
