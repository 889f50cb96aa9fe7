package entities

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// The pause after a task's failed attempt doubles between these bounds.
const minTaskBackoff, maxTaskBackoff = 200 * time.Millisecond, time.Minute

// maxHungBackoff replaces maxTaskBackoff while several attempts of the task hang.
const maxHungBackoff = time.Hour

// failedJobTTL is how long a job that was given up is reported, unless it runs again.
const failedJobTTL = 24 * time.Hour

type taskID struct {
	entity shardstate.Key
	timer  string
}

// taskRun is a task on the primary of its entity. It can wait in its pool or hang long after the run has ended,
// so it must not refer to the run.
type taskRun struct {
	rt     *Runtime
	delays *delays.Ledger
	posted *workQueue
	id     taskID
	method *typed.Method
	task   *typed.Task
	in     *durablepb.Invocation
	runCtx context.Context // ends with the run
	ctx    context.Context // ends with the run, or when the task is cancelled
	cancel context.CancelFunc

	recovery  *contain.Recovery
	inherited contain.WorkID // see contain.Work
	began     time.Time      // in this run
	ended     atomic.Bool
	hung      atomic.Int32                      // the abandoned attempts that have not returned
	givenUp   atomic.Pointer[durablepb.Outcome] // set once no further attempt begins

	// waiting is set between attempts. Whoever clears it owns the task and the following field.
	waiting atomic.Bool
	backoff time.Duration
}

// startTask starts a committed task, or passes on its cancellation. A damaged task is cancelled.
func (x *turnExecutor) startTask(a *activation, timer *shardstate.Timer) {
	in, damaged := typed.DecodeInvocation(timer.Msg.Data)
	id, method := taskID{a.key, timer.Name}, a.typed.Methods[timer.Msg.Type]
	if method == nil || method.Task == nil {
		if !in.Cancelled { // a later primary may know it
			err := errNoMethod(a.typed, timer.Msg.Type)
			x.logFailure(a.key, timer.Msg.Type, "task", typed.Failed(err))
			x.run.noteUnhandled(timer, x.rt.ageOf(in.Since), err)
			return
		}
		method = &typed.Method{Name: timer.Msg.Type, Task: new(typed.Task)}
	}
	t, known := x.tasks[id]
	if !known {
		t = &taskRun{rt: x.rt, delays: x.run.delays, posted: x.posted, id: id, method: method, task: cmp.Or(method.Task.ByID[a.key.ID], method.Task), in: in}
		t.recovery, t.inherited, t.began = x.recovery, x.run.inheritedTimer(timer), time.Now()
		t.runCtx = x.run.ctx
		t.ctx, t.cancel = context.WithCancel(x.run.ctx)
		t.waiting.Store(true)
		x.tasks[id] = t
	}
	switch {
	case in.Outcome != nil:
		t.end(in.Outcome, func() {})
	case in.AwaitsPermit && in.Cancelled:
		t.end(typed.Refused("the task was cancelled while it waited for a permit"), func() {})
	case in.AwaitsPermit:
		t.end(typed.Refused("gave up waiting for a permit"), func() {})
	case in.Cancelled || damaged != nil:
		t.cancel()
		t.endIfCancelled()
	case !known:
		t.enqueue()
	}
}

func (t *taskRun) enqueue() { t.rt.host.pools[t.method].submit(t) }

// endIfCancelled ends a cancelled task unless an attempt is running, whose result must not be lost.
func (t *taskRun) endIfCancelled() bool {
	cancelled := t.ctx.Err() != nil
	if cancelled && t.waiting.Swap(false) {
		t.end(typed.Errorf(durablepb.Outcome_UNKNOWN, "the task was cancelled"), func() {})
	}
	return cancelled
}

// awaitTypes waits while the program may be refused for its types, unless the task is cancelled or its run ends.
func (t *taskRun) awaitTypes() {
	if !t.rt.host.types.MayWrite() && t.ctx.Err() == nil {
		t.delays.Wait(t.delayKey(), delays.Wait{Method: t.method.Name, For: "a program that can read the stored types"}, time.Now())
		t.rt.host.types.AwaitWritable(t.ctx)
		t.delays.Forget(t.delayKey())
	}
}

// attempt runs the task once, and then ends it or schedules the next attempt.
func (t *taskRun) attempt() {
	t.awaitTypes()
	if t.endIfCancelled() || !t.waiting.Swap(false) {
		return
	}
	c := &userCall{key: t.id.entity, method: t.method, isAttempt: true, header: t.in.Trace}
	c.Init(t.rt.containment, c)
	admitted := noteAdmission(t.delays, t.delayKey(), t.inherited, delays.Wait{Method: t.method.Name})
	err := c.Begin(t.ctx, contain.Work{Inherited: t.inherited, Recovery: t.recovery, MaxAbandoned: 10 * min(t.task.MaxConcurrent, caps.MaxTasks)})
	admitted()
	if errors.Is(err, contain.ErrFatal) {
		t.recovery.Report(t.inherited, describeWork("task", t.id.entity, t.method.Name), "")
		t.end(typed.Errorf(durablepb.Outcome_UNKNOWN, "gave up, because %v", err), func() {})
		return
	}
	if errors.Is(err, contain.ErrHung) {
		t.attempted(typed.Failed(err), 0, func() {})
		return
	}
	if err == nil {
		if done, ok := t.rt.attempts.begin(t.runCtx); ok {
			began := time.Now()
			outcome := t.call(c)
			t.attempted(outcome, time.Since(began), done)
			return
		}
		c.Returned(false) // the node is stopping, and the next primary continues
	}
	t.waiting.Store(true)
	t.endIfCancelled()
}

// call returns the outcome of the task's function, or a failure soon after its timeout. A result that
// arrives later still ends the task.
func (t *taskRun) call(c *userCall) *durablepb.Outcome {
	rt, task := t.rt, t.task
	ctx, cancel := context.WithTimeout(t.ctx, task.AttemptTimeout)
	defer cancel()
	var result *durablepb.Outcome
	done := make(chan struct{})
	go rt.observe(ctx, c, func(ctx context.Context, _ map[string]string) *durablepb.Outcome {
		return task.Attempt(caller.WithHorizon(ctx, task, t.id.entity, t.in), rt.sys, t.id.entity.ID, t.in)
	}, func(outcome *durablepb.Outcome) {
		final := endsTask(outcome)
		inTime := c.Returned(final)
		if inTime {
			result = outcome
			close(done)
		} else if last := t.hung.Add(-1) == 0; final {
			t.end(outcome, func() {})
		} else if givenUp := t.givenUp.Load(); last && givenUp != nil {
			t.end(givenUp, func() {})
		}
	})
	inTime := c.Await(done, wait.Sum(task.AttemptTimeout, rt.host.abandonAfter))
	if !inTime {
		t.hung.Add(1)
		return typed.Errorf(durablepb.Outcome_FAILED, "the attempt has ignored its timeout of %v", task.AttemptTimeout)
	}
	return result
}

func endsTask(attempt *durablepb.Outcome) bool {
	return attempt.Status != durablepb.Outcome_FAILED && attempt.Status != durablepb.Outcome_REFUSED
}

// attempted handles the outcome of an attempt, and calls done when nothing of it is left to commit.
func (t *taskRun) attempted(outcome *durablepb.Outcome, took time.Duration, done func()) {
	t.rt.host.pools[t.method].attempted(outcome)
	left := t.task.GiveUpAfter - t.age()
	if outcome.Status == durablepb.Outcome_REFUSED { // the function has not run, and waits for another program
		left = forever
	}
	switch {
	case endsTask(outcome):
		t.end(outcome, done)
	case left <= 0:
		t.giveUp(outcome, done)
	default:
		done()
		t.retry(outcome, took, left)
	}
}

// age returns the time since the task was started, whose record may come from a wrong clock.
func (t *taskRun) age() time.Duration { return max(t.rt.ageOf(t.in.Since), time.Since(t.began)) }

// retry schedules what follows a failed attempt. left is the time until the task is given up.
func (t *taskRun) retry(failure *durablepb.Outcome, took, left time.Duration) {
	requested := time.Duration(failure.RetryAfter)
	pause, next := min(t.nextPause(requested), left), t.enqueue
	f := delays.Failure{Method: t.method.Name, Error: failure.Text, Age: t.age(), Took: took, Pause: pause, Requested: requested > 0}
	if requested > left {
		f.Pause, f.Error = requested, "GiveUpAfter ends the task before then: "+f.Error
		next = func() {
			owned := t.waiting.Swap(false)
			if owned {
				t.giveUp(failure, func() {})
			}
		}
	}
	t.delays.Fail(t.delayKey(), f, time.Now())
	if t.ended.Load() { // by the late result of an earlier attempt
		t.delays.Forget(t.delayKey())
	}
	t.waiting.Store(true)
	cancelled := t.endIfCancelled()
	if !cancelled {
		t.rt.log.Warn("task attempt failed and will be retried", "kind", typed.DeclaredName(t.id.entity.Kind), "id", t.id.entity.ID, "method", t.method.Name, "error", failure.Text)
		t.after(pause, next)
	}
}

// nextPause advances the backoff, and returns the time until the next attempt.
func (t *taskRun) nextPause(requested time.Duration) time.Duration {
	t.backoff = min(max(2*t.backoff, minTaskBackoff), maxTaskBackoff)
	delay := t.backoff
	if hung := t.hung.Load(); hung > 1 { // each further attempt is likely to leak a goroutine
		delay = min(maxTaskBackoff<<min(hung-2, 10), maxHungBackoff)
	} else if requested > 0 {
		return max(requested, minTaskBackoff)
	}
	return max(requested, delay/2+rand.N(delay/2))
}

// after calls f after a pause. It takes a long pause in steps, so that a task that has ended or moved does
// not stay in memory.
func (t *taskRun) after(pause time.Duration, f func()) {
	if pause <= maxTaskBackoff {
		time.AfterFunc(pause, f)
	} else if t.ctx.Err() == nil {
		time.AfterFunc(maxTaskBackoff, func() { t.after(pause-maxTaskBackoff, f) })
	}
}

// delayKey returns the task's key in the ledger. The runs of a job share one, which outlives each of them.
func (t *taskRun) delayKey() delays.Key {
	key := timerKey(t.id.entity, t.id.timer)
	if key.Entity.Kind == typed.JobKind {
		key.Class = delays.Job
	}
	return key
}

// noteEnd updates the ledger. No handler sees the outcome of a job, so one that was given up stays there.
func (t *taskRun) noteEnd(outcome *durablepb.Outcome) {
	if key := t.delayKey(); key.Class == delays.Job && outcome == t.givenUp.Load() {
		t.delays.Wait(key, delays.Wait{For: "its next run to succeed; the last one " + outcome.Text, Age: t.age(), TTL: failedJobTTL}, time.Now())
	} else {
		t.delays.Forget(key)
	}
}

// giveUp ends the task. It first waits for its abandoned attempts, for four more times their timeout: they
// may only be slow, and the next run of a job should not overlap with them.
func (t *taskRun) giveUp(failure *durablepb.Outcome, done func()) {
	const timeouts = 4
	outcome := typed.Errorf(durablepb.Outcome_UNKNOWN, "gave up after %v: %s", t.task.GiveUpAfter, failure.Text)
	t.givenUp.Store(outcome)
	if t.hung.Load() == 0 {
		t.end(outcome, done)
		return
	}
	done()
	t.waiting.Store(true)
	if !t.endIfCancelled() {
		time.AfterFunc(timeouts*t.task.AttemptTimeout, func() { t.end(outcome, func() {}) })
	}
}

// end passes an outcome to the entity, unless the task has one already. It then calls committed, which must
// be idempotent. If the run ends first, the next primary attempts the task again.
func (t *taskRun) end(outcome *durablepb.Outcome, committed func()) {
	if t.ended.Swap(true) {
		committed()
		return
	}
	t.noteEnd(outcome)
	t.cancel()
	if len(outcome.Result) > typed.MaxPayload {
		outcome = typed.Errorf(durablepb.Outcome_UNKNOWN, "the task's result has %d bytes; the limit is %d", len(outcome.Result), typed.MaxPayload)
	}
	queued := t.posted.push(&taskEnd{task: t, outcome: outcome, since: time.Now(), committed: committed})
	if !queued {
		committed()
	}
}
