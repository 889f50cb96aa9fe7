package timerqueue

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// The delay before another attempt of a timer doubles between these bounds.
const (
	MinDelay = time.Second
	MaxDelay = time.Minute
)

// Queue schedules the timers of one shard during one run.
type Queue struct {
	// Wall converts a local time to the clock by which timers are due. They differ only in tests.
	Wall func(time.Time) time.Time

	state *shardstate.State
	run   uint64
	// lastNumber is the number of the newest timer that this run has set.
	lastNumber atomic.Uint64
	// failures holds, by entity and name, the timers that have failed and are still set.
	failures map[shardstate.Key]map[string]failure
	round    round
}

// round is the period until the next retry, which hands out all unfinished timers again.
type round struct {
	// end is the time of that retry, or zero if none was requested.
	end time.Time
	// deferred holds, oldest first, the timers that are due and wait for capacity.
	deferred []*shardstate.Timer
	// suspended holds the entities whose timers get no more attempts in this round.
	suspended map[shardstate.Key]bool
}

type failure struct {
	delay   time.Duration // between the last attempt and the next
	retryAt time.Time
}

// New returns the queue of a run, for the timers in a shard's committed state.
func New(state *shardstate.State, run uint64) *Queue {
	state.RequeueFiring()
	return &Queue{Wall: func(t time.Time) time.Time { return t }, state: state, run: run, failures: map[shardstate.Key]map[string]failure{}}
}

// Number gives a new timer the identity that distinguishes it from earlier ones of the same name.
func (q *Queue) Number(t *durablepb.Timer) { t.Run, t.Seq = q.run, q.lastNumber.Add(1) }

// Armed reports whether a record, which may be nil, still has this very timer.
func Armed(rec *shardstate.Record, t *shardstate.Timer) bool {
	set, ok := rec.Timer(t.Name)
	return ok && set.Run == t.Run && set.Seq == t.Seq
}

// Idle reports whether there is no timer and no pending retry, so that Due need not be called.
func (q *Queue) Idle() bool {
	return q.round.end.IsZero() && len(q.round.deferred) == 0 && q.state.TimersInMemory() == 0
}

// Due hands out the next due timer. If there is none, it returns when to call it again, or the zero
// time. With withDeferred, the timers that were passed to Defer come first.
func (q *Queue) Due(now time.Time, withDeferred bool) (t *shardstate.Timer, next time.Time) {
	r := &q.round
	// Timers that were due before the retry precede it. The failed ones return to the front of the
	// heap, and might take all the time until the next retry.
	if !r.end.IsZero() && !now.Before(r.end) && !q.state.HasTimerBefore(q.wallAt(r.end, now)) {
		*r = round{}
		q.state.RequeueFiring()
	}
	if withDeferred && len(r.deferred) > 0 {
		t, r.deferred = r.deferred[0], r.deferred[1:]
		return t, time.Time{}
	}
	t, next = q.state.PopDueTimer(q.Wall(now))
	if !next.IsZero() {
		next = next.Add(now.Sub(q.Wall(now)))
	}
	if t == nil && !r.end.IsZero() && (next.IsZero() || r.end.Before(next)) {
		next = r.end
	}
	return t, next
}

// wallAt returns what the wall clock shows at t, even if it was set after t was computed.
func (q *Queue) wallAt(t, now time.Time) time.Time { return q.Wall(now).Add(t.Sub(now)) }

// Defer takes back a due timer for which the caller has no capacity.
func (q *Queue) Defer(t *shardstate.Timer) { q.round.deferred = append(q.round.deferred, t) }

// RetryAll has Due hand out all unfinished timers again, within MinDelay.
func (q *Queue) RetryAll(now time.Time) {
	if q.round.end.IsZero() {
		q.round.end = now.Add(MinDelay)
	}
}

// Retry records a failed attempt, and has Due hand out the timer again. It is Ready after the delay,
// which is shortened by less than MinDelay so that many failures share a retry.
func (q *Queue) Retry(t *shardstate.Timer, delay time.Duration, now time.Time) {
	q.RetryAll(now)
	q.Failed(t, delay, q.round.end.Add(-MinDelay))
}

// Failed records a failed attempt, for a caller that calls First itself after the delay.
func (q *Queue) Failed(t *shardstate.Timer, delay time.Duration, now time.Time) {
	if q.failures[t.Key] == nil {
		q.failures[t.Key] = map[string]failure{}
	}
	q.failures[t.Key][t.Name] = failure{delay, now.Add(delay)}
}

// Backoff returns the delay for a timer's next failure.
func (q *Queue) Backoff(t *shardstate.Timer) time.Duration {
	return min(max(2*q.failures[t.Key][t.Name].delay, MinDelay), MaxDelay)
}

// Suspend keeps all timers of an entity from being Ready until the next retry.
func (q *Queue) Suspend(entity shardstate.Key) {
	if q.round.suspended == nil {
		q.round.suspended = map[shardstate.Key]bool{}
	}
	q.round.suspended[entity] = true
}

// Ready reports whether a due timer may have an attempt. If not, the caller must call RetryAll.
func (q *Queue) Ready(t *shardstate.Timer, now time.Time) bool {
	return !q.round.suspended[t.Key] && !now.Before(q.failures[t.Key][t.Name].retryAt)
}

// ForgetFailures treats all timers as if they had had no attempt.
func (q *Queue) ForgetFailures() { clear(q.failures) }

// HasFailures reports whether a timer of an entity waits for another attempt.
func (q *Queue) HasFailures(entity shardstate.Key) bool { return q.failures[entity] != nil }

// Changed forgets the failures of the timers that a proposed change sets or removes.
func (q *Queue) Changed(ch *durablepb.Change) {
	entity := shardstate.Key{Kind: ch.Kind, ID: ch.Id}
	failed := q.failures[entity]
	for _, t := range ch.Timers {
		delete(failed, t.Name)
	}
	if len(failed) == 0 || ch.Delete {
		delete(q.failures, entity)
	}
}

// Arrival is the position of a message among the timers of its entity.
type Arrival struct {
	// Time is when the message reached the node.
	Time time.Time
	// firstLater is the number of the first timer that was set after Mark, or 0 before Mark.
	firstLater uint64
}

// Mark records that a message's turn has come. Timers that are set from now on do not precede it, or a
// timer that keeps setting itself would block it forever. Only the first call counts.
func (q *Queue) Mark(m *Arrival) {
	if m.firstLater == 0 {
		m.firstLater = q.lastNumber.Load() + 1
	}
}

// Overdue marks a message, and returns the earliest timer of a record that was due when the message
// arrived and has had no attempt, or nil. It ignores tasks.
func (q *Queue) Overdue(rec *shardstate.Record, m *Arrival) (first *shardstate.Timer) {
	q.Mark(m)
	if rec.TimerCount() == 0 {
		return nil
	}
	arrived, failed := q.Wall(m.Time).UnixNano(), q.failures[rec.Timers[0].Key]
	for _, t := range rec.Timers {
		if t.Due > arrived || t.IsTask() || t.Run == q.run && t.Seq >= m.firstLater {
			continue
		}
		if _, attempted := failed[t.Name]; !attempted && (first == nil || t.Before(first)) {
			first = t
		}
	}
	return first
}

// First returns the timer of a record to attempt next, or nil. m is the entity's next message, or nil if
// none waits. A timer that has failed precedes m only if its retry was due when m arrived, so the two
// take turns.
func (q *Queue) First(rec *shardstate.Record, m *Arrival, now time.Time) (first *shardstate.Timer) {
	if rec.TimerCount() == 0 {
		return nil
	}
	if m != nil {
		if overdue := q.Overdue(rec, m); overdue != nil {
			return overdue
		}
		now = m.Time
	}
	earliest, failed := q.Wall(now).UnixNano(), q.failures[rec.Timers[0].Key]
	for _, t := range rec.Timers {
		due := t.Due
		if f, ok := failed[t.Name]; ok {
			due = q.wallAt(f.retryAt, now).UnixNano() // by its original time it would always precede the other timers
		} else if m != nil || t.IsTask() {
			continue
		}
		if due < earliest || due == earliest && (first == nil || t.Before(first)) {
			first, earliest = t, due
		}
	}
	return first
}
