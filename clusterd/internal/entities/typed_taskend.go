package entities

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// maxOutcomeDelay is how long a handler may keep a task's outcome from being stored.
const maxOutcomeDelay = 250 * time.Millisecond

// taskEnd passes the outcome of a task to its entity. The shard actor owns it.
//
// Usually one turn removes the task and runs the outcome's handler, which costs one commit. If that turn
// fails or cannot start, the outcome is stored as a send, and is retried or parked like one. A task from
// an earlier run always ends with a send, so a handler that crashes its process repeats the task only once.
type taskEnd struct {
	turns   *turnExecutor
	task    *taskRun
	outcome *durablepb.Outcome
	since   time.Time
	// committed is called, possibly twice, when the outcome can no longer be lost.
	committed func()
	handled   bool // the turn of startHandler has ended
}

func (e *taskEnd) queue() { e.turns.queueInternal(e.task.id.entity, e.work()) }

func (e *taskEnd) work() internalTurn {
	return internalTurn{instead: e.startHandler, do: e.send, proposed: e.forget}
}

func (e *taskEnd) forget() { delete(e.turns.tasks, e.task.id) }

func (e *taskEnd) send(t *typed.Turn) {
	t.FinishTask(e.task.id.timer, e.task.method.Name, e.task.in, e.outcome)
	t.AfterCommit = []func(){e.committed}
	if e.task.inherited != 0 { // so is its outcome, whose handler may have crashed the previous primary
		t.BackdateSends(time.Since(e.turns.run.began) + time.Second)
	}
}

// startHandler starts the turn that ends the task and handles its outcome, and reports whether it has.
func (e *taskEnd) startHandler(a *activation) bool {
	x, task, left := e.turns, e.task, maxOutcomeDelay-time.Since(e.since)
	if e.handled || left <= 0 || task.inherited != 0 || task.method.Run == nil || e.wouldOvertake(a) || !x.rt.host.handlers.reserve(storedWork, 1) {
		return false
	}
	t := x.newTurn(a, nil)
	t.ConcludeTask(task.id.timer, task.in, e.outcome)
	slow := time.AfterFunc(left, func() { x.posted.post(func() { e.save(a) }) })
	x.runner.start(&runningTurn{a: a, class: storedWork, source: turnSource{method: task.method}, finish: func(result *durablepb.Outcome) {
		slow.Stop()
		if e.handled = true; result.Status == durablepb.Outcome_OK && e.commit(a, t) {
			e.forget()
		} else {
			a.internal.push(e.work())
		}
	}}, t)
	return true
}

// wouldOvertake reports whether a call, a send or a due timer has to be handled first. Internal turns precede
// all of those, so tasks that restart each other would otherwise starve them.
func (e *taskEnd) wouldOvertake(a *activation) bool {
	r := e.turns.run
	sends, _, _ := r.state.NextSends(a.key, lastTaken(r, &a.entity, uint32(r.shard.index)), 1, 0)
	return a.calls.len()+len(a.packets)+len(sends) > 0 || e.turns.firstTimer(a, nil) != nil
}

func (e *taskEnd) commit(a *activation, t *typed.Turn) (proposed bool) {
	t.Touch()
	if proposed = e.turns.commit(a, t, t.Change(), nil) == nil; proposed {
		e.turns.run.hold(&a.entity, Quorum, nil, 0, []output{{then: e.committed}})
	}
	return proposed
}

// save stores the outcome with the task while its handler is still running. That handler's turn removes or
// replaces the task, so it does not depend on this change.
func (e *taskEnd) save(a *activation) {
	if e.handled {
		return
	}
	t := e.turns.newTurn(a, new(durablepb.Invocation))
	t.SaveOutcome(e.task.id.timer, e.task.method.Name, e.task.in, e.outcome)
	t.AfterCommit = []func(){e.committed}
	if !e.turns.run.shard.MayAct() || e.turns.commit(a, t, t.Change(), nil) != nil {
		e.turns.posted.after(retryDelay, func() { e.save(a) })
	}
}
