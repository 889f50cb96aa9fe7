package typed

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// timer returns the named timer as the turn has left it so far, or nil.
func (t *Turn) timer(name string) *durablepb.Timer { return t.timers.Get(&t.Record, name) }

func (t *Turn) putTimer(name, method string, due time.Time, in *durablepb.Invocation) {
	t.PlansTick = t.PlansTick || in.Schedule != nil
	t.timers.Stage(&t.Record, &durablepb.Timer{Name: name, Due: shardstate.Nanos(due), Seq: 1, Type: method, Data: shardstate.Marshal(in)})
}

func (t *Turn) removeTimer(name string) { t.timers.Remove(&t.Record, name) }

// checkTimer returns an error unless the handler may set a timer or, with a prefix, start a task.
func (t *Turn) checkTimer(prefix, name string, request []byte) error {
	if !t.timers.Fits(&t.Record, prefix+name) {
		return fmt.Errorf("an entity has at most %d timers and tasks", shardstate.MaxTimers)
	}
	return cmp.Or(CheckText("timer or task name", name), checkPayload(request))
}

// SetTimer sets or replaces a timer that fires once.
func (t *Turn) SetTimer(name, method string, due time.Time, request []byte) {
	t.NoteWrite(shardstate.TimersPart)
	if !t.Fail(t.checkTimer("", name, request)) {
		t.putTimer(name, method, due, &durablepb.Invocation{Request: request})
	}
}

// Repeat sets or replaces a repeating timer. If its schedule is unchanged, so is its next tick. A job also
// keeps a tick that is due, because its schedule is set before its timer has had an attempt.
func (t *Turn) Repeat(name, method string, schedule *durablepb.Schedule, request []byte) {
	t.NoteWrite(shardstate.TimersPart)
	now := t.Now()
	due, err := NextTick(schedule, now, now)
	if t.Fail(cmp.Or(err, t.checkTimer("", name, request))) {
		return
	}
	if old := t.timer(name); old != nil {
		if in, _ := DecodeInvocation(old.Data); proto.Equal(in.Schedule, schedule) { // a damaged timer is replaced
			if old.Type == method && bytes.Equal(in.Request, request) {
				return
			}
			if in.ParkedTimer == "" {
				due = time.Unix(0, old.Due)
			}
		} else if t.Kind.IsJob(t.ID) && old.Due <= shardstate.Nanos(now) {
			due = time.Unix(0, old.Due)
		}
	}
	t.putTimer(name, method, due, &durablepb.Invocation{Request: request, Schedule: schedule})
}

// Fired removes the timer that has caused this turn, or sets its next tick.
func (t *Turn) Fired(name, method string) {
	if t.In.Schedule == nil {
		t.removeTimer(name)
	} else if next, err := NextTick(t.In.Schedule, t.Due, t.Now()); !t.Fail(err) {
		t.putTimer(name, method, next, t.In)
	}
}

// ClockTolerance is the largest difference between two clocks that needs no correction.
const ClockTolerance = time.Minute

// Misdated reports whether a repeating timer was planned by a clock that was ahead of now.
func Misdated(timer *shardstate.Timer, now time.Time) bool {
	in, _ := DecodeInvocation(timer.Msg.Data)
	return in.Schedule != nil && timer.Due != never && tooDistant(in.Schedule, timer.Due, now)
}

// tooDistant tolerates one missing tick, because a clock that was ahead has fired this tick early.
func tooDistant(s *durablepb.Schedule, tick int64, now time.Time) bool {
	limit := now.Add(ClockTolerance)
	for range 2 {
		var err error
		if limit, err = NextTick(s, limit, limit); err != nil {
			return false
		}
	}
	return tick > shardstate.Nanos(limit)
}

// Reschedule plans the entity's misdated timers again.
func (t *Turn) Reschedule() {
	now := t.Now()
	for _, timer := range t.Record.Timers {
		if Misdated(timer, now) { // so its data and schedule are valid
			in, _ := DecodeInvocation(timer.Msg.Data)
			next, _ := NextTick(in.Schedule, now, now)
			in.Displaced = timer.Due
			t.putTimer(timer.Name, timer.Msg.Type, next, in)
		}
	}
}

// RestoreTick undoes Reschedule for the timer that has caused this turn, if the clock has returned to the
// displaced tick. It was behind then, and the timer must not fire. RestoreTick reports whether that is so.
func (t *Turn) RestoreTick(name, method string) bool {
	tick, now := t.In.Displaced, t.Now()
	if tick == 0 || t.In.Schedule == nil || tooDistant(t.In.Schedule, tick, now) {
		return false
	}
	t.In.Displaced = 0
	if now.Sub(t.Due) <= ClockTolerance { // the time has passed without a jump
		return false
	}
	t.putTimer(name, method, time.Unix(0, tick), t.In)
	return true
}

// ParkTimer replaces the effects of a timer that must not run. It is listed with the parked sends. It also
// stays with its entity, where it can still be replaced or cancelled.
func (t *Turn) ParkTimer(name, method string, failure *durablepb.Outcome) {
	t.Effects = Effects{UsesReserve: true}
	t.In.ParkedTimer, t.In.Since = name, t.Due.UnixNano()
	t.putTimer(name, method, time.Unix(0, never), t.In)
	t.park(t.self(""), t.self(method), t.In, failure)
}

// unparkTimer makes a parked timer due, or removes it, unless the entity has changed it meanwhile.
func (t *Turn) unparkTimer() *durablepb.Outcome {
	timer := t.timer(t.In.ParkedTimer)
	switch in, _ := DecodeInvocation(timer.GetData()); {
	case in.ParkedTimer == "" || in.Since != t.In.Since:
	case t.In.Cancelled:
		t.removeTimer(timer.Name)
	default:
		in.ParkedTimer, in.Since = "", 0
		t.putTimer(timer.Name, timer.Type, time.Unix(0, t.In.Since), in)
	}
	return OK(nil)
}

// never is the due time of a parked timer, and of a finished task whose outcome is on its way.
const never = math.MaxInt64

// Cancel removes the named timer, and asks the named task to stop.
func (t *Turn) Cancel(name string) {
	if t.Fail(CheckText("timer or task name", name)) {
		return
	}
	t.removeTimer(name)
	if task := t.timer(shardstate.TaskPrefix + name); task != nil && task.Due != never {
		in, _ := DecodeInvocation(task.Data) // a damaged task can be cancelled too
		in.Cancelled = true
		t.putTimer(task.Name, task.Type, time.Time{}, in)
	}
}

// HasTimer reports whether the entity has a timer of this stored name.
func (t *Turn) HasTimer(name string) bool { return t.timer(name) != nil }

// Pending reports whether the entity has a timer or an unfinished task of this name.
func (t *Turn) Pending(name string) bool {
	return t.HasTimer(name) || t.HasTimer(shardstate.TaskPrefix+name)
}
