package caps

import "errors"

// The caps of one shard.
const (
	MaxTasks  = 100_000
	MaxTimers = 1 << 20
	MaxSends  = 1 << 20
)

const (
	// steps is the number of steps in the reserve for sends.
	steps = 8
	// ownSendSteps leaves the last steps for turns that clean up, and for exchanges with other shards.
	ownSendSteps = 6
)

// The refusals.
var (
	ErrTasks  = errors.New("the shard has too many unfinished tasks")
	ErrTimers = errors.New("the shard has too many timers")
	ErrSends  = errors.New("the shard has too many undelivered or parked sends")
)

// Counts is what a shard holds, or what a turn adds to that.
type Counts struct {
	// Tasks includes the Finished ones, whose outcomes wait in the outbox.
	Tasks, Finished int
	// Timers includes the tasks.
	Timers int
	// Sends includes the parked ones.
	Sends int
}

// Source is the kind of work that has caused a turn.
type Source uint8

// The sources.
const (
	Call        Source = iota
	Stored             // a timer, the end of a task, or other work of the runtime
	OwnSend            // a send or an outcome from the same shard
	ForeignSend        // a send from another shard
)

// Origin is the cause of a turn. The zero value is a call.
type Origin struct {
	Source Source
	// Backlog is the number of sends in the shard from which a send has come.
	Backlog uint32
}

// Turn is a turn that asks for capacity.
type Turn struct {
	Origin
	// Growth is negative for what the turn removes. It does not include the send that the turn handles.
	Growth Counts
	// CleansUp means that the turn's sends conclude earlier work, and do not multiply.
	CleansUp bool
}

// Caps holds the limits of a shard.
type Caps struct{ tasks, timers, sends limit }

type limit struct{ base, step int }

func (l limit) plus(steps int) int { return l.base + steps*l.step }

// New returns the caps. Unless forTest is 0, it replaces each cap and each step.
func New(forTest int) Caps {
	of := func(base int) limit {
		if forTest != 0 {
			return limit{forTest, forTest}
		}
		return limit{base, base / steps}
	}
	return Caps{of(MaxTasks), of(MaxTimers), of(MaxSends)}
}

// Check returns an error unless a shard that holds the given counts admits a turn.
func (c Caps) Check(held Counts, t Turn) error {
	reserve, sendGrowth := 0, t.Growth.Sends+t.Growth.Tasks-t.Growth.Finished
	if t.Source != Call {
		reserve, held.Tasks, held.Timers = 1, held.Tasks-held.Finished, held.Timers-held.Finished
	}
	if t.Source == OwnSend {
		sendGrowth--
	}
	switch {
	case t.Growth.Tasks > 0 && held.Tasks+t.Growth.Tasks > c.tasks.plus(reserve):
		return ErrTasks
	case t.Growth.Timers > 0 && held.Timers+t.Growth.Timers > c.timers.plus(reserve):
		return ErrTimers
	case sendGrowth > 0 && held.Sends+t.Growth.Sends > c.sendLimit(t):
		return ErrSends
	}
	return nil
}

func (c Caps) sendLimit(t Turn) int {
	switch l := c.sends; {
	case t.Source == ForeignSend:
		return min(max(int(t.Backlog), l.plus(1))+l.step, l.plus(steps))
	case t.Source == OwnSend && t.CleansUp:
		return l.plus(ownSendSteps + 1)
	case t.Source == OwnSend:
		return l.plus(ownSendSteps)
	case t.Source == Stored && t.CleansUp:
		return l.plus(steps)
	case t.Source == Stored || t.CleansUp || t.Growth.Sends == 0:
		return l.plus(1)
	}
	return c.sends.base
}
