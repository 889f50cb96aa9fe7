package entities

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// maxOutcomeDelay is how long a handler may keep a task's outcome from being stored, and its permit from
// being released.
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

	overdue *time.Timer // calls save
	// handling and handled mean that the turn of startHandler is running, and has ended.
	handling, handled bool
	// proposed means that the outcome was handled, sent or purged.
	proposed bool
}

func (e *taskEnd) queue() {
	e.overdue = time.AfterFunc(maxOutcomeDelay-time.Since(e.since), func() { e.turns.posted.post(e.save) })
	e.turns.queueInternal(e.task.id.entity, e.work())
}

func (e *taskEnd) work() internalTurn {
	return internalTurn{instead: e.instead, do: e.send, proposed: e.forget, key: e.delayKey()}
}

// instead reports whether the outcome needs no send.
func (e *taskEnd) instead(a *activation) bool {
	e.dropIfPurged()
	return e.proposed || e.startHandler(a)
}

func (e *taskEnd) dropIfPurged() {
	if !e.proposed && e.turns.tasks[e.task.id] != e.task {
		e.forget()
		e.committed()
	}
}

func (e *taskEnd) delayKey() delays.Key {
	key := e.task.delayKey()
	key.Class = delays.Outcome
	return key
}

func (e *taskEnd) forget() {
	e.proposed = true
	e.overdue.Stop()
	e.turns.run.delays.Forget(e.delayKey())
	if e.turns.tasks[e.task.id] == e.task { // after a purge, another task may have its name
		delete(e.turns.tasks, e.task.id)
	}
}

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
	e.handling = true
	x.runner.start(&runningTurn{a: a, class: storedWork, source: turnSource{method: task.method}, finish: func(result *durablepb.Outcome) {
		e.handling, e.handled = false, true
		if result.Status == durablepb.Outcome_OK && e.commit(a, t) {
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
	proposed = e.turns.commit(a, t, t.Change(), nil) == nil
	if proposed {
		e.turns.run.hold(&a.entity, Quorum, nil, 0, []output{{then: e.committed}})
	}
	return proposed
}

// save stores the outcome without waiting for the entity's running turn: see typed.Turn.MergeTasks. If that turn
// is the outcome's own, it will remove or replace the task, so the outcome is stored with the task and not sent.
func (e *taskEnd) save() {
	x := e.turns
	e.dropIfPurged()
	if e.proposed {
		return
	}
	a := x.active[e.task.id.entity]
	if a == nil || a.synced || !a.running && !a.postponed || !x.run.shard.MayAct() { // another turn may still get ahead of the queued one
		x.posted.after(retryDelay, e.save)
		return
	}
	t := x.newTurn(a, new(durablepb.Invocation))
	if e.handling {
		t.SaveOutcome(e.task.id.timer, e.task.method.Name, e.task.in, e.outcome)
		t.AfterCommit = []func(){e.committed}
	} else {
		e.send(t)
	}
	if t.Err != nil || x.commit(a, t, t.Change(), nil) != nil {
		x.posted.after(retryDelay, e.save)
	} else if !e.handling {
		e.forget()
	}
}
