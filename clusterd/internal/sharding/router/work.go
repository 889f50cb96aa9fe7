package router

import (
	"slices"
	"time"
)

// The goroutines that an entity or its children start with actor.Go are canceled when the behavior
// ends, but may need time to return. The successor waits for them in a move, and also after a stop
// or a restart if the entity always runs.

// workTimeout bounds that wait. It is half of the default time for a leave.
const workTimeout = 5 * time.Second

// CountWork is called by actor.Go with 1 before a goroutine starts, and with -1 when it ends.
func (e *entity) CountWork(delta int32) { e.queue.work.Add(delta) }

func (e *entity) alwaysRuns() bool {
	s := e.queue.slot
	return slices.Contains(s.host.always[s.slot], e.queue.id)
}

// awaitWorkAfterStop runs on the goroutine of an entity that has stopped.
func (e *entity) awaitWorkAfterStop() {
	if e.queue.work.Load() == 0 {
		return
	}
	e.queue.lock()
	moves := e.has(moving)
	e.queue.unlock()
	if moves || e.alwaysRuns() {
		e.awaitWork()
	}
}

// awaitWork polls, which saves each entity a channel. It does not delay a node that stops or was
// removed, for which no successor waits.
func (e *entity) awaitWork() {
	q, t := e.queue, e.tokens
	for began := time.Now(); q.work.Load() > 0 && !t.stopped.Load() && !t.resetting.Load(); {
		waited := time.Since(began)
		if waited >= workTimeout {
			t.log.Warn("background work of an entity did not stop in time", "kind", q.slot.kind, "id", q.id, "waited", workTimeout,
				"remedy", "make the function of actor.Go return when its context is done")
			return
		}
		if waited >= closingCheckInterval {
			q.lock()
			if r := q.slot.release; r != nil {
				r.stalled = true // so that the wait does not slow the whole move
			}
			q.unlock()
		}
		time.Sleep(min(waited+100*time.Microsecond, 50*time.Millisecond))
	}
}
