package router

import (
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
)

// An entity may stop before it handles a message, because it stops itself in Started or fails to start.
// While it has messages, it is restarted with exponential backoff. Asks fail after startTries attempts, and
// other messages after about noHomeTimeout.

const (
	startTries = 5 // failed starts after which asks are refused
	minBackoff = 10 * time.Millisecond
)

// startRetry tracks the failed starts of an entity.
type startRetry struct {
	tries         int
	firstFailedAt time.Time // when the first of these starts failed
	retryAt       time.Time // when to try again
	reason        error
	once          bool // no further try follows, unless a message waits
}

// entitySupervisor supervises an entity like any other actor. It stops one that repeatedly fails to start, so
// that its pending asks can be refused.
func entitySupervisor(e *entity) actor.Supervisor {
	return actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
		host := e.queue.slot.host
		if e.started && f.Message != nil && isUserMessage(f.Message) {
			host.meter.MethodOf(f.Message).Failed()
		} else {
			host.meter.Method(meter.Lifecycle).Failed()
		}
		if !e.started {
			e.tokens.failedStarts.add(e)
		}
		d := actor.Backoff{}.Decide(f)
		switch {
		case e.started && host.Supervisor != nil:
			d = host.Supervisor.Decide(f)
		case !e.started && f.Failures >= startTries:
			e.fault, d = &f, actor.StopIt()
		}
		switch d.ForAll() { // an entity has neither siblings nor a parent
		case actor.Resume().ForAll():
			return actor.Resume()
		case actor.StopIt().ForAll(), actor.Escalate().ForAll():
			d = actor.StopIt()
		default:
			host.meter.Restarts.Add(1)
		}
		if s := e.queue.saver; s != nil && e.started && f.Stack != "" {
			s.discardAfterPanic()
		}
		e.failed = true
		return d
	})
}

// retryStart records that an entity stopped before it handled a message, and schedules the next start. If
// it gives up instead, it returns the messages to refuse. Callers hold the lock.
func (t *Tokens) retryStart(q *queue, fault *actor.Fault) (lost []bufferedMessage, reason error) {
	now := time.Now()
	if q.retry == nil || q.retry.once && len(q.inbound)+len(q.local) > 0 {
		q.retry = &startRetry{firstFailedAt: now}
	}
	r := q.retry
	r.tries++
	r.reason = fmt.Errorf("%w: it stops whenever it starts", ErrNotStarted)
	if fault != nil {
		r.tries = max(r.tries, startTries)
		r.reason = fmt.Errorf("%w: %v", ErrNotStarted, fault.Err)
	}
	backoff := minBackoff << (r.tries - 1)
	r.retryAt = now.Add(backoff)
	if r.once || r.retryAt.Sub(r.firstFailedAt) >= noHomeTimeout {
		reason, q.retry, q.gaveUp = r.reason, nil, true
		if fault != nil && q.restored != nil && q.slot.host.Remember && q.alwaysRuns == nil {
			time.AfterFunc(maxBackoff, func() { t.retryRemembered(q) })
		}
		return t.takeAll(q), reason
	}
	t.drainAfter(q, backoff)
	return nil, nil
}

// retryRemembered gives a remembered entity another try: no message may ever come to start it.
func (t *Tokens) retryRemembered(q *queue) {
	q.lock()
	if q.slot.queues[q.id] != q || !q.gaveUp {
		q.unlock()
		return
	}
	q.retry, q.gaveUp = &startRetry{once: true}, false
	t.drain(q)
}

// drainAfter drains a queue after a delay.
func (t *Tokens) drainAfter(q *queue, backoff time.Duration) {
	time.AfterFunc(backoff, func() {
		q.lock()
		if q.slot.queues[q.id] == q {
			t.drain(q)
		} else {
			q.unlock()
		}
	})
}

// inBackoff reports whether an entity is not to be started yet. Callers hold the lock.
func (q *queue) inBackoff() bool { return q.retry != nil && time.Now().Before(q.retry.retryAt) }

// refuseAsks fails the asks for an entity that does not start; false if there are none. It is
// called with the lock, which it releases meanwhile.
func (t *Tokens) refuseAsks(q *queue) bool {
	if q.retry.tries < startTries {
		return false
	}
	asks, reason := append(takeAsks(&q.inbound), takeAsks(&q.local)...), q.retry.reason
	if len(asks) == 0 {
		return false
	}
	t.addBuffered(q.slot, -len(asks))
	q.unlock()
	t.refuseAll(q.slot, asks, reason)
	q.lock()
	return true
}

// takeAsks removes the asks from a list and returns them. It runs for each new message, so it skips
// those that it has seen.
func takeAsks(list *[]bufferedMessage) (asks []bufferedMessage) {
	seen := len(*list)
	for seen > 0 && !(*list)[seen-1].isTell {
		seen--
	}
	rest := (*list)[:seen]
	for _, h := range (*list)[seen:] {
		if _, _, from := pa.UnwrapEnvelope(h.msg); from != nil {
			asks = append(asks, h)
		} else {
			h.isTell = true
			rest = append(rest, h)
		}
	}
	clear((*list)[len(rest):])
	*list = rest
	return asks
}
