package entities

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// fire is called for a committed timer or task that is due. It may be called again for the same one.
func (x *turnExecutor) fire(timer *shardstate.Timer) {
	if x.run.ended() { // the next run fires it
		return
	}
	a := x.activate(timer.Key)
	if timer.IsTask() && x.rt.isArmed(&a.entity, timer) {
		x.startTask(a, timer)
	}
	a.latestFired = max(a.latestFired, timer.Due)
	x.next(a)
}

// firstTimer returns the entity's timer that precedes a message, or nil. See timerqueue.Queue.First.
func (x *turnExecutor) firstTimer(a *activation, m *timerqueue.Arrival) *shardstate.Timer {
	if a.rec.TimerCount() == 0 { // most turns need not read the clock
		return nil
	}
	now := time.Now()
	if x.rt.caller.Wall(now).UnixNano() < a.latestFired { // the clock was set back, so it must fire again
		a.latestFired = 0
		x.run.timers.RetryAll(now)
	}
	return x.run.timers.First(a.rec, m, now)
}

func (x *turnExecutor) startTimer(a *activation, timer *shardstate.Timer) {
	in, damaged := typed.DecodeInvocation(timer.Msg.Data)
	method, unavailable := x.methodFor(a, timer.Msg.Type)
	if err := cmp.Or(unavailable, damaged); err != nil {
		x.retryTimer(timer, typed.Failed(err))
		return
	}
	t := x.newTurn(a, in)
	t.Due = time.Unix(0, timer.Due)
	if t.RestoreTick(timer.Name, method.Name) {
		if failure := x.commit(a, t, t.Change(), nil); failure != nil {
			x.retryTimer(timer, failure)
		}
		return
	}
	if !x.reserveHandler(a) {
		return
	}
	t.Fired(timer.Name, method.Name)
	r := &runningTurn{a: a, class: storedWork, source: turnSource{method: method, name: timer.Name}}
	if method.MayCrash() {
		r.inherited = x.run.inheritedTimer(timer)
	}
	attempted := noteAdmission(x.run.delays, timerKey(a.key, timer.Name), r.inherited, delays.Wait{Method: method.Name, Patience: x.rt.host.turnTimeout})
	r.finish = func(outcome *durablepb.Outcome) {
		attempted()
		switch {
		case outcome.Code == typed.FatalCode:
			t.ParkTimer(timer.Name, method.Name, outcome)
			outcome = x.commit(a, t, t.Change(), nil)
			if outcome == nil {
				x.recovery.Report(r.inherited, describeWork("timer", a.key, method.Name), t.ParkedID)
			}
		case outcome.Status == durablepb.Outcome_OK:
			t.BeginExpiry()
			outcome = x.commit(a, t, t.Change(), nil)
		case outcome.Status == durablepb.Outcome_REJECTED:
			t.Effects = typed.Effects{}
			t.Fired(timer.Name, method.Name)
			outcome = x.commit(a, t, t.Change(), nil)
		}
		if outcome == nil {
			a.storeRetries = 0
		} else if !x.awaitStore(a, timer, outcome) {
			x.retryTimer(timer, outcome)
		}
	}
	x.runner.start(r, t)
}

// maxStoreRetries keeps an unreadable item from blocking its entity forever. A long outage does not use them up,
// because a shard without its lease makes no attempts.
const maxStoreRetries = 30

// awaitStore pauses an entity if the store has failed a timer's first attempt, and reports whether it has. That
// attempt does not count, so the timer still precedes later messages.
func (x *turnExecutor) awaitStore(a *activation, timer *shardstate.Timer, outcome *durablepb.Outcome) bool {
	isRetry := x.run.timers.Backoff(timer) > timerqueue.MinDelay
	if outcome.Code != typed.StoreFailedCode || isRetry || a.storeRetries >= maxStoreRetries {
		return false
	}
	a.storeRetries++
	x.postpone(a, timerqueue.MinDelay)
	return true
}

// retryTimer schedules another attempt, with exponential backoff. Messages continue meanwhile.
func (x *turnExecutor) retryTimer(timer *shardstate.Timer, outcome *durablepb.Outcome) {
	x.logFailure(timer.Key, timer.Msg.Type, "timer", outcome)
	delay := x.run.timers.Backoff(timer)
	x.run.noteFailedTimer(timer, outcome.Text, delay)
	x.run.timers.Failed(timer, delay, time.Now())
	x.posted.after(delay, func() { x.next(x.activate(timer.Key)) })
}
