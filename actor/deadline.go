package actor

import (
	"context"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// The deadline of an ask is kept in the RequestId of its asker's PID, which has no other use here.
// It therefore follows the ask through mailboxes, stashes and forwards without an allocation, and
// cannot end up on another message. The value is a reading of deadlineClock, or 0 for no deadline.

// maxTimeLeft is the longest timeout that is recorded. Readings of deadlineClock can be compared
// while they are less than 24 days apart.
const maxTimeLeft = 7 * 24 * time.Hour

var deadlineEpoch = time.Now()

// deadlineClock returns this process's monotonic time after d, in milliseconds. It wraps around.
func deadlineClock(d time.Duration) uint32 {
	return uint32((time.Since(deadlineEpoch) + d).Milliseconds())
}

// TimeLeft returns how much longer the caller of an ask will wait for its reply. The result is zero
// or less if the ask has expired. It may overestimate, mainly by the time that the ask spent
// between nodes, but never underestimates, and it does not depend on the nodes' clocks agreeing.
//
// ok is false if no deadline is known, and for a nil asker. An ask has a known deadline if it was
// addressed to an entity's ref, with a timeout of at most a week and without [Envelope.Ack].
// Canceling the ask's context does not change it.
//
// TimeLeft is safe for concurrent use.
//
// It is for Pando's own packages.
func TimeLeft(asker *pa.PID) (left time.Duration, ok bool) {
	if asker.GetRequestId() == 0 || !isAsker(asker) {
		return 0, false
	}
	return time.Duration(int32(asker.RequestId-deadlineClock(0))) * time.Millisecond, true
}

// SetTimeLeft records the deadline that [TimeLeft] reports. Call it on a new PID before any other
// goroutine can see it. It does nothing if the PID is not the reply address of an ask.
//
// It is for Pando's own packages.
func SetTimeLeft(asker *pa.PID, left time.Duration) {
	if !isAsker(asker) || left > maxTimeLeft {
		return
	}
	if left > 0 {
		left += time.Millisecond // the clock truncates, and an ask must not expire early
	}
	asker.RequestId = max(deadlineClock(max(left, 0)), 1)
}

// carriesDeadline reports whether the receiver of e is told the deadline. A message with Ack is sent
// for its effect, which is still wanted when the acknowledgement is late.
func (e Envelope) carriesDeadline() bool {
	return e.to != nil && e.to.Address == EntityAddress && !e.ack
}

// setDeadline gives asker the earlier of ctx's deadline and e's timeout, if there is either.
func (e Envelope) setDeadline(ctx context.Context, asker *pa.PID) {
	switch deadline, ok := ctx.Deadline(); {
	case ok && e.timeout != 0:
		SetTimeLeft(asker, min(e.timeout, time.Until(deadline)))
	case ok:
		SetTimeLeft(asker, time.Until(deadline))
	case e.timeout != 0:
		SetTimeLeft(asker, e.timeout)
	}
}
