package entities

import (
	"sync"
	"time"
)

// workQueue brings finished turns and other results to the shard actor, which runs them when the commit
// log has capacity. It is safe for concurrent use.
type workQueue struct {
	signals *signals

	mu   sync.Mutex
	work fifo[func()]
	// delayed holds the work of after. It is nil once the queue is closed.
	delayed map[*time.Timer]func()
}

func newWorkQueue(s *signals) *workQueue {
	return &workQueue{signals: s, delayed: map[*time.Timer]func(){}}
}

// post queues work, unless the queue is closed.
func (q *workQueue) post(do func()) {
	q.mu.Lock()
	if q.delayed != nil {
		q.work.push(do)
	}
	q.mu.Unlock()
	q.signals.wake()
}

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
func (q *workQueue) pop() func() {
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
