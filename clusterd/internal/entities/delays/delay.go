package delays

import (
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

const (
	// OverdueAfter is how long work may fail or wait before it is reported.
	OverdueAfter = 10 * time.Minute
	// minFailing is the time that failed attempts must span to be more than a brief failure.
	minFailing = 30 * time.Second
	// maxCauseBytes bounds the text of an error.
	maxCauseBytes = 512
)

// Class is a type of work. Its values are part of the admin API.
type Class string

// The classes.
const (
	Timer    Class = "timer"
	Task     Class = "task"
	Job      Class = "job"
	Send     Class = "send"     // the next send from one shard; the entity is its receiver
	Outcome  Class = "outcome"  // of a task
	Update   Class = "update"   // a change that the runtime makes itself, such as scheduling a job
	Load     Class = "load"     // of an entity that has due work
	Limit    Class = "limit"    // all tasks that wait for a permit from the entity
	Queue    Class = "queue"    // all tasks of one type that wait for a slot; the entity is that of the first
	Backfill Class = "backfill" // the entity's kind is the index, and its ID is empty
)

// Key identifies a piece of work within a shard.
type Key struct {
	Entity shardstate.Key
	Class  Class
	Name   string // distinguishes the entity's work of one class
}

// Label returns the name for display, without the marks of internal timers.
func (k Key) Label() string {
	return strings.TrimPrefix(strings.TrimSuffix(k.Name, shardstate.SuccessorSuffix), "\x00")
}

// Failure is a failed or refused attempt.
type Failure struct {
	Method, Error string
	// Age is the time since the work was due. Only that of the first failure is used.
	Age time.Duration
	// Took is the duration of the attempt, and Pause the time until the next. Both are zero if unknown.
	Took, Pause time.Duration
	// Requested means that the work has asked for the pause.
	Requested bool
}

// Wait is a condition that keeps work from being attempted.
type Wait struct {
	Method string
	// For completes the phrase "waiting for".
	For string
	// Age is the time that the work has waited so far. It is ignored if the work is already delayed.
	Age time.Duration
	// Patience is the longest time for which a healthy program may wait.
	Patience time.Duration
	// Position is that of a queue. When it changes, the queue has advanced, and the wait begins again.
	Position int64
	// TTL, unless it is zero, is the time after which the work is forgotten.
	TTL time.Duration
}

// Delay is what is known about delayed work.
type Delay struct {
	Key
	Method string
	Due    time.Time
	// Waiting distinguishes work that is not attempted from work that is retried.
	Waiting bool

	cause        string
	attempts     int
	position     int64
	firstAttempt time.Time
	requested    time.Duration // the longest requested pause
	// The following times are zero if there is none.
	next, overdueAt, expiry time.Time
}

// Fail records a failed attempt that has ended at now.
func (d *Delay) Fail(f Failure, now time.Time) {
	d.update(f.Method, f.Error, f.Age, now)
	if d.attempts == 0 {
		d.firstAttempt = now.Add(-f.Took)
	}
	d.attempts++
	d.Waiting, d.next, d.expiry = false, now.Add(f.Pause), time.Time{}
	if f.Requested {
		d.requested = max(d.requested, f.Pause)
	}
	switch counted := now.Add(-d.requested); {
	case d.Overdue(now): // a longer requested pause does not withdraw the warning
	case counted.Sub(d.Due) >= OverdueAfter && counted.Sub(d.firstAttempt) >= minFailing:
		d.overdueAt = now
	default:
		d.overdueAt = time.Time{}
	}
}

// Wait records what the work waits for.
func (d *Delay) Wait(w Wait, now time.Time) {
	if w.Position != d.position {
		d.position, d.Due = w.Position, time.Time{}
	}
	d.update(w.Method, w.For, w.Age, now)
	d.Waiting, d.overdueAt, d.expiry = true, d.Due.Add(max(OverdueAfter, w.Patience)), time.Time{}
	if w.TTL != 0 {
		d.expiry = now.Add(w.TTL)
	}
}

func (d *Delay) update(method, cause string, age time.Duration, now time.Time) {
	if d.Due.IsZero() {
		d.Due = now.Add(-max(age, 0)) // a negative age comes from a wrong clock
	}
	if len(cause) > maxCauseBytes {
		cause = strings.ToValidUTF8(cause[:maxCauseBytes], "") + "..."
	}
	d.Method, d.cause = method, cause
}

// Overdue reports whether an operator should be warned of the work.
func (d *Delay) Overdue(now time.Time) bool { return reached(d.overdueAt, now) }

// Failing reports whether the last attempt has failed, and the work is not overdue yet. A job waits only
// after a run that was given up.
func (d *Delay) Failing(now time.Time) bool { return (!d.Waiting || d.Class == Job) && !d.Overdue(now) }

func reached(t, now time.Time) bool { return !t.IsZero() && !now.Before(t) }

// Reason explains the delay, as in "retrying, 9 attempts, next in 40 s: 429 quota exceeded". It may
// contain users' data.
func (d *Delay) Reason(now time.Time) string {
	if d.Waiting {
		return "waiting for " + d.cause
	}
	text := fmt.Sprintf("retrying, %d attempt", d.attempts)
	if d.attempts != 1 {
		text += "s"
	}
	switch left := d.next.Sub(now); {
	case left > 2*time.Minute:
		text += fmt.Sprintf(", next in %.0f min", left.Minutes())
	case left > 0:
		text += fmt.Sprintf(", next in %.0f s", max(left.Seconds(), 1))
	}
	return text + ": " + d.cause
}
