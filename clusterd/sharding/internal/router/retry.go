package router

import (
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// An entity may end before it has taken a message: it stops itself in Started, or
// cannot start at all. What waits for it starts it again, after a pause that doubles.
// Whoever asks is told after a few tries. Other messages wait as long as for a home.

const (
	startTries = 5 // before askers are told
	firstPause = 10 * time.Millisecond
)

// retry is what a queue knows of starts that led to nothing.
type retry struct {
	tries  int
	since  time.Time // when the first of these entities ended
	next   time.Time // when to start another one
	reason error
}

// entitySupervisor restarts an entity as any actor. One that cannot start ends after a few
// tries, so that what is in its mailbox can be answered.
func entitySupervisor(e *entity) actor.Supervisor {
	return actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
		e.failed = true
		if e.up || f.Failures < startTries {
			return actor.Backoff{}.Decide(f)
		}
		e.fault = &f
		return actor.StopIt()
	})
}

// again notes that an entity has ended before it took a message, and plans the next start.
// It returns what has waited too long for that. Callers hold the lock.
func (t *Tokens) again(q *queue, fault *actor.Fault) (lost []held, reason error) {
	now := time.Now()
	if q.retry == nil {
		q.retry = &retry{since: now}
	}
	r := q.retry
	r.tries++
	r.reason = fmt.Errorf("%w: it stops whenever it starts", ErrNotStarted)
	if fault != nil {
		r.tries = max(r.tries, startTries)
		r.reason = fmt.Errorf("%w: %v", ErrNotStarted, fault.Err)
	}
	pause := firstPause << (r.tries - 1)
	r.next = now.Add(pause)
	if r.next.Sub(r.since) >= homeWait {
		reason, q.retry, q.tired = r.reason, nil, true
		return t.takeAll(q), reason
	}
	t.pumpAfter(q, pause)
	return nil, nil
}

// pumpAfter looks at a queue again after a pause.
func (t *Tokens) pumpAfter(q *queue, pause time.Duration) {
	time.AfterFunc(pause, func() {
		q.lock()
		if q.slot.queues[q.id] == q {
			t.pump(q)
		} else {
			q.unlock()
		}
	})
}

// resting tells whether an entity is not to be started yet. Callers hold the lock.
func (q *queue) resting() bool { return q.retry != nil && time.Now().Before(q.retry.next) }

// refuseAsks answers who asks an entity that does not start; false if there is nobody. It
// is called with the lock, which it gives up meanwhile.
func (t *Tokens) refuseAsks(q *queue) bool {
	if q.retry.tries < startTries {
		return false
	}
	asks, reason := append(takeAsks(&q.waiting), takeAsks(&q.own)...), q.retry.reason
	if len(asks) == 0 {
		return false
	}
	t.count(q.slot, -len(asks))
	q.unlock()
	t.refuseAll(q.slot, asks, reason)
	q.lock()
	return true
}

// takeAsks takes those out of a list that somebody waits for. It is called for each message
// that comes, so it begins behind those that it has seen.
func takeAsks(list *[]held) (asks []held) {
	seen := len(*list)
	for seen > 0 && !(*list)[seen-1].told {
		seen--
	}
	rest := (*list)[:seen]
	for _, h := range (*list)[seen:] {
		if _, _, from := pa.UnwrapEnvelope(h.msg); from != nil {
			asks = append(asks, h)
		} else {
			h.told = true
			rest = append(rest, h)
		}
	}
	clear((*list)[len(rest):])
	*list = rest
	return asks
}
