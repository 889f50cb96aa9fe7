package entities

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// preempt interrupts a slow turn for an urgent call. It lets a first attempt have half of that call's time.
func (x *turnExecutor) preempt(r *runningTurn) {
	now := x.run.now()
	i := slices.IndexFunc(r.a.calls.waiting, func(c *openCall) bool {
		impatient := r.extended || r.expired() || time.Duration(now-c.queuedAt) >= c.timeLeft(now)
		return (c.isUrgent() || c.cancels == r) && impatient && c.timeLeft(now) > 0 && !c.awaitsKey()
	})
	if i >= 0 && x.run.shard.MayAct() && x.runner.interrupt(r) {
		x.startCall(r.a, r.a.calls.take(i))
		x.next(r.a)
	} else if isTimer := r.class == storedWork && r.source.name != ""; isTimer && r.extended {
		x.findCancellations(r)
	}
}

// findCancellations tries the waiting calls on a copy of the entity, to learn whether they remove the
// running timer. Its attempts double in length, so such a call would otherwise hardly ever get its turn.
func (x *turnExecutor) findCancellations(timer *runningTurn) {
	for _, c := range timer.a.calls.waiting {
		if c.tried || c.isUrgent() || !x.rt.host.handlers.reserve(callWork, 1) {
			continue
		}
		t := x.newCallTurn(timer.a, c)
		t.setTimeout(c.timeLeft(x.run.now()))
		t.trial, t.run, c.tried = true, c.method.RunCall, true
		t.finish = func(outcome *durablepb.Outcome) {
			t.limited.cancel()
			if outcome.Status == durablepb.Outcome_OK && (t.turn.Deleted() || !t.turn.HasTimer(timer.source.name)) {
				c.cancels = timer
			}
		}
		x.runner.start(&t.runningTurn, &t.turn)
	}
}
