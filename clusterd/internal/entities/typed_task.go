package entities

import (
	"cmp"
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// The pause after a task's failed attempt doubles between these bounds.
const minTaskBackoff, maxTaskBackoff = 200 * time.Millisecond, time.Minute

type taskID struct {
	entity shardstate.Key
	timer  string
}

// taskRun is a task on the primary of its entity.
type taskRun struct {
	rt *Runtime
	// turns is weak, because a task can wait in its pool or hang long after the run has ended.
	turns  weak.Pointer[turnExecutor]
	id     taskID
	method *typed.Method
	task   *typed.Task
	in     *durablepb.Invocation
	ctx    context.Context // ends with the run, or when the task is cancelled
	cancel context.CancelFunc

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
			x.logFailure(a.key, timer.Msg.Type, "task", typed.Failed(errNoMethod(a.typed, timer.Msg.Type)))
			return
		}
		method = &typed.Method{Name: timer.Msg.Type, Task: new(typed.Task)}
	}
	t, known := x.tasks[id]
	if !known {
		t = &taskRun{rt: x.rt, turns: weak.Make(x), id: id, method: method, task: cmp.Or(method.Task.ByID[a.key.ID], method.Task), in: in}
		t.ctx, t.cancel = context.WithCancel(x.run.ctx)
		t.waiting.Store(true)
		x.tasks[id] = t
	}
	if in.Cancelled || damaged != nil {
		t.cancel()
		t.endIfCancelled()
	} else if !known {
		t.enqueue()
	}
}

func (t *taskRun) enqueue() { t.rt.host.pools[t.method].submit(t) }

// endIfCancelled ends a cancelled task unless an attempt is running, whose result must not be lost.
func (t *taskRun) endIfCancelled() bool {
	cancelled := t.ctx.Err() != nil
	if cancelled && t.waiting.Swap(false) {
		t.end(typed.Errorf(durablepb.Outcome_UNKNOWN, "the task was cancelled"))
	}
	return cancelled
}

// attempt runs the task once, and then ends it or schedules the next attempt.
func (t *taskRun) attempt() {
	if t.endIfCancelled() || !t.waiting.Swap(false) {
		return
	}
	rt, task := t.rt, t.task
	ctx, cancel := context.WithTimeout(t.ctx, task.AttemptTimeout)
	defer cancel()
	rt.observe(ctx, userCall{key: t.id.entity, method: t.method, isAttempt: true, header: t.in.Trace}, func(ctx context.Context, _ map[string]string) *durablepb.Outcome {
		return task.Attempt(task.WithHorizon(ctx, t.in), rt.sys, t.id.entity.ID, t.in)
	}, t.attempted)
}

func (t *taskRun) attempted(outcome *durablepb.Outcome) {
	left := time.Until(time.Unix(0, t.in.Since).Add(t.task.GiveUpAfter))
	switch {
	case len(outcome.Result) > typed.MaxPayload:
		t.end(typed.Errorf(durablepb.Outcome_UNKNOWN, "the task's result has %d bytes; the limit is %d", len(outcome.Result), typed.MaxPayload))
	case outcome.Status != durablepb.Outcome_FAILED:
		t.end(outcome)
	case left <= 0:
		t.end(typed.Errorf(durablepb.Outcome_UNKNOWN, "gave up after %v: %s", t.task.GiveUpAfter, outcome.Text))
	default:
		t.backoff = min(max(2*t.backoff, minTaskBackoff), maxTaskBackoff)
		pause := min(t.backoff/2+rand.N(t.backoff/2), left)
		if t.waiting.Store(true); !t.endIfCancelled() {
			t.rt.log.Warn("task attempt failed and will be retried", "kind", typed.DeclaredName(t.id.entity.Kind), "id", t.id.entity.ID, "method", t.method.Name, "error", outcome.Text)
			time.AfterFunc(pause, t.enqueue)
		}
	}
}

// end marks the stored task as finished and sends its outcome. If the run ends first, the next primary
// attempts the task again.
func (t *taskRun) end(outcome *durablepb.Outcome) {
	t.cancel()
	finish := &typed.Method{Name: t.method.Name, Run: func(turn *typed.Turn) *durablepb.Outcome {
		turn.FinishTask(t.id.timer, t.method.Name, t.in, outcome)
		return typed.OK(nil)
	}}
	if x := t.turns.Value(); x != nil {
		x.posted.post(func() { x.queueInternal(t.id.entity, internalTurn{finish, func() { delete(x.tasks, t.id) }}) })
	}
}

// taskPool bounds the concurrent attempts of one task type on a node. A waiting task has no goroutine.
type taskPool struct {
	limit int

	mu      sync.Mutex
	workers int
	queue   fifo[*taskRun]
}

func (p *taskPool) submit(t *taskRun) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.queue.push(t); p.workers < p.limit {
		p.workers++
		go p.work()
	}
}

func (p *taskPool) work() {
	for t := p.take(); t != nil; t = p.take() {
		onGoroutine(t.attempt)
	}
}

// take returns the next task, or nil if the worker is to exit.
func (p *taskPool) take() *taskRun {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		p.workers--
	}
	return p.queue.pop()
}
