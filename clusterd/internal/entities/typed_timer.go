package entities

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// fire is called for a committed timer or task that is due. It may be called again for the same one.
func (s *scheduler) fire(timer *shardstate.Timer) {
	if s.sa.interrupted() { // the next run fires it
		return
	}
	a := s.activate(timer.Key)
	if timer.IsTask() && s.sa.isArmed(&a.entity, timer) {
		s.startTask(a, timer)
	}
	s.next(a)
	if !timer.IsTask() && time.Now().UnixNano() < timer.Due { // the clock was set back
		s.sa.retryTimersLater()
	}
}

// overdueTimer returns a timer that must get one attempt before a message, or nil.
func (s *scheduler) overdueTimer(a *activation, m *call) *shardstate.Timer {
	if m.timerLimit == 0 {
		m.timerLimit = s.sa.lastTimerSeq.Load() + 1
	}
	return s.sa.overdueTimer(&a.entity, m)
}

// dueTimer returns the timer to run before the message m, which is nil if none waits. A timer that has
// failed goes first only if its retry was due when m arrived, so the two take turns.
func (s *scheduler) dueTimer(a *activation, m *call) (first *shardstate.Timer) {
	if a.rec.TimerCount() == 0 {
		return nil
	}
	at := time.Now()
	if m != nil {
		if overdue := s.overdueTimer(a, m); overdue != nil {
			return overdue
		}
		at = m.when
	}
	earliest := at.UnixNano()
	for _, t := range a.rec.Timers {
		due := t.Due
		if failure, failed := s.sa.failedTimers[a.key][t.Name]; failed {
			due = failure.retryAt.UnixNano() // by its original time it would always precede the other timers
		} else if m != nil || t.IsTask() {
			continue
		}
		if due < earliest || due == earliest && (first == nil || t.Before(first)) {
			first, earliest = t, due
		}
	}
	return first
}

func (s *scheduler) startTimer(a *activation, timer *shardstate.Timer) {
	in, damaged := typed.DecodeInvocation(timer.Msg.Data)
	method, unknown := methodFor(a.typed, timer.Msg.Type)
	if err := cmp.Or(unknown, damaged); err != nil {
		s.retryTimer(timer, typed.Failed(err))
		return
	}
	if !s.reserveHandler(a) {
		return
	}
	t := s.newTurn(a, in)
	t.Due = time.Unix(0, timer.Due)
	t.Fired(timer.Name, method.Name)
	s.start(a, storedWork, method, t, func(outcome *durablepb.Outcome) {
		switch outcome.Status {
		case durablepb.Outcome_OK:
			if len(t.Record.State) == 0 { // a timer does not postpone the expiry, but may have to begin it
				t.Touch()
			}
			outcome = s.commit(a, t, t.Change(), nil)
		case durablepb.Outcome_REJECTED:
			t.Effects = typed.Effects{}
			t.Fired(timer.Name, method.Name)
			outcome = s.commit(a, t, t.Change(), nil)
		}
		if outcome != nil {
			s.retryTimer(timer, outcome)
		}
	})
}

// retryTimer schedules another attempt, with exponential backoff. Messages continue meanwhile.
func (s *scheduler) retryTimer(timer *shardstate.Timer, outcome *durablepb.Outcome) {
	s.logFailure(timer.Key, timer.Msg.Type, "timer", outcome)
	delay := s.sa.nextRetryDelay(timer)
	s.sa.noteTimerFailure(timer, timerFailure{delay, time.Now().Add(delay)})
	s.after(delay, func() { s.next(s.activate(timer.Key)) })
}
