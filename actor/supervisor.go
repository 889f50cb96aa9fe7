package actor

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Supervisor decides what happens to a failed actor. Many actors and goroutines use it
// concurrently, so it should be stateless.
type Supervisor interface {
	// Decide is called on a goroutine of the system and must not block.
	Decide(f Fault) Decision
}

// SupervisorFunc adapts a function to a Supervisor.
type SupervisorFunc func(Fault) Decision

// Decide calls f.
func (f SupervisorFunc) Decide(fault Fault) Decision { return f(fault) }

// Fault describes a failure of an actor. Each failure is published on Proto().EventStream as a
// *Fault.
type Fault struct {
	Ref     string // the actor that failed
	Message any    // the message being handled, or nil
	Err     error  // Receive's error, or one that describes the panic
	Stack   string // the stack trace of a panic; otherwise empty
	// Failures is the number of failures, including this one, since the actor last ran for ten
	// seconds without failing. An escalation from a child is not counted if the actor is already in
	// a failed state.
	Failures int

	history []runInterval // the last failures, this one included, oldest first
	// sinceBadMessage counts the failures from the last bad message on, and is 0 if there was none. A bad
	// message is one from the mailbox that fails while the actor is serving others, which a longer delay
	// would only stall.
	sinceBadMessage int
}

// runInterval is the time from a restart or a resumption to the failure that followed. The
// first one has no beginning.
type runInterval struct{ startedAt, failedAt time.Time }

// Within returns the number of failures in the last d, including this one. The result is capped at
// 256.
func (f Fault) Within(d time.Duration) int {
	n := len(f.history)
	for i, l := range f.history {
		if f.history[n-1].failedAt.Sub(l.failedAt) < d {
			return n - i
		}
	}
	return 0
}

// Streak returns the number of failures, including this one, since the actor last ran without
// failing for the duration calm. The result is capped at 256.
func (f Fault) Streak(calm time.Duration) (n int) {
	for _, l := range slices.Backward(f.history) {
		n++
		if l.startedAt.IsZero() || l.failedAt.Sub(l.startedAt) >= calm {
			break
		}
	}
	return n
}

// Decision is a supervisor's response to a failure. Create one with Restart, Resume, StopIt or
// Escalate. The zero Decision is Restart(0).
type Decision struct {
	action action
	after  time.Duration
	all    bool
}

// ForAll extends Restart and StopIt to all children of the failed actor's parent. It has no effect
// on top-level actors, which are independent.
func (d Decision) ForAll() Decision {
	d.all = true
	return d
}

type action uint8

const (
	actionRestart action = iota
	actionResume
	actionStop
	actionEscalate
)

// Restart replaces the behavior after the given delay and stops the children. New messages wait
// meanwhile; stashed messages are delivered first.
func Restart(after time.Duration) Decision { return Decision{action: actionRestart, after: after} }

// Resume keeps the behavior and continues with the next message.
func Resume() Decision { return Decision{action: actionResume} }

// StopIt stops the actor.
func StopIt() Decision { return Decision{action: actionStop} }

// Escalate makes the parent fail in turn. Without a parent the actor is stopped.
func Escalate() Decision { return Decision{action: actionEscalate} }

// Backoff is a [Supervisor] that restarts an actor after a delay that doubles with each failure.
//
// A failure at a message from the mailbox gets the shortest delay if the behavior has handled the
// previous message, or if more are waiting. Bad messages therefore do not hold up the good ones. They
// still count toward Limit.
type Backoff struct {
	// Min is the first delay. The default is 10 ms.
	Min time.Duration
	// Max is the longest delay. The default is the greater of 10 s and Min.
	Max time.Duration
	// Jitter is the largest fraction by which each delay is randomly changed. The default is 0.2. A
	// negative value disables jitter.
	Jitter float64
	// Reset is how long the actor must run without failing for its failure count to be reset. The
	// default is 10 s.
	Reset time.Duration
	// Limit is the maximum number of restarts. The next failure stops the actor, unless Escalate is
	// set. Zero means no limit. If Within or Reset is set, Limit can be at most 255.
	Limit int
	// Within is the time window to which Limit applies. If zero, Limit applies to all failures
	// since the last reset.
	Within time.Duration
	// Escalate fails the parent, instead of stopping the actor, when Limit is exceeded.
	Escalate bool
}

// Decide restarts the actor, or stops it or escalates once the limit is exceeded.
func (b Backoff) Decide(f Fault) Decision {
	streak := f.Failures
	if b.Reset > 0 {
		streak = f.Streak(b.Reset)
	}
	counted := streak
	if b.Within > 0 {
		counted = f.Within(b.Within)
	}
	if f.sinceBadMessage > 0 {
		streak = min(streak, f.sinceBadMessage)
	}
	switch {
	case b.Limit <= 0 || counted <= b.Limit:
		return Restart(b.delay(streak))
	case b.Escalate:
		return Escalate()
	}
	return StopIt()
}

// AllForOne applies the decision of s for one child to all its siblings. It is for children that
// depend on each other. Spawn each of them with it.
func AllForOne(s Supervisor) Supervisor {
	return SupervisorFunc(func(f Fault) Decision { return s.Decide(f).ForAll() })
}

func (b Backoff) delay(failures int) time.Duration {
	low, high, jitter := b.Min, b.Max, b.Jitter
	if low <= 0 {
		low = 10 * time.Millisecond
	}
	if high <= 0 {
		high = max(low, 10*time.Second)
	}
	high = min(high, maxTimeout) // neither doubling nor jitter may overflow
	if jitter == 0 {
		jitter = 0.2
	}
	d := low
	for i := 1; i < failures && d < high; i++ {
		d *= 2
	}
	d = min(d, high)
	if jitter > 0 {
		d += time.Duration(float64(d) * min(jitter, 1) * (2*rand.Float64() - 1))
	}
	return d
}
