package actor

import (
	"math/rand/v2"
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

// Fault is a failure of an actor. A pointer to it is published on
// Proto().EventStream for each one.
type Fault struct {
	Ref     string // the actor
	Message any    // the message being handled, or nil
	Err     error  // Receive's error, or one that describes the panic
	Stack   string // of a panic, else empty
	// Failures counts this one and those before it, back to the last time the
	// actor ran for ten seconds without failing. A child that escalates while the actor has
	// failed already adds nothing.
	Failures int

	history []runInterval // the last failures, this one included, oldest first
}

// runInterval is the time from a restart or a resumption to the failure that followed. The
// first one has no beginning.
type runInterval struct{ startedAt, failedAt time.Time }

// Within counts the failures in the last d, this one included; at most 256.
func (f Fault) Within(d time.Duration) int {
	n := len(f.history)
	for i, l := range f.history {
		if f.history[n-1].failedAt.Sub(l.failedAt) < d {
			return n - i
		}
	}
	return 0
}

// Streak counts this failure and those before it, back to the last time the actor
// ran for as long as calm without failing; at most 256.
func (f Fault) Streak(calm time.Duration) (n int) {
	for i := len(f.history) - 1; i >= 0; i-- {
		n++
		if l := f.history[i]; l.startedAt.IsZero() || l.failedAt.Sub(l.startedAt) >= calm {
			break
		}
	}
	return n
}

// Decision is what a Supervisor decides: the result of Restart, Resume, StopIt or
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

// Backoff restarts an actor, after a pause that doubles with each failure.
type Backoff struct {
	Min    time.Duration // first pause; 0 = 10 ms
	Max    time.Duration // longest pause; 0 = 10 s, or Min if that is more
	Jitter float64       // each pause is changed by up to this share of it; 0 = 0.2, negative = none
	// Reset is how long the actor must run without failing for its failures to be
	// forgotten; 0 = 10 s.
	Reset time.Duration
	// Limit is how many failures lead to a restart. One more stops the actor, unless Escalate is
	// set. 0 = no limit. At most 255 if Within or Reset is set.
	Limit int
	// Within is the window in which the Limit holds; 0 = since the last Reset.
	Within time.Duration
	// Escalate makes the parent fail beyond the limit, in place of a stop.
	Escalate bool
}

// Decide restarts the actor; beyond the limit it stops or escalates.
func (b Backoff) Decide(f Fault) Decision {
	streak := f.Failures
	if b.Reset > 0 {
		streak = f.Streak(b.Reset)
	}
	counted := streak
	if b.Within > 0 {
		counted = f.Within(b.Within)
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
