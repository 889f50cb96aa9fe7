package typed

import (
	"bytes"
	crand "crypto/rand"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// StartTask records a task, which runs once the turn is committed and it has any permit that it needs.
func (t *Turn) StartTask(name, method string, request []byte) {
	if t.timer(shardstate.TaskPrefix+name) != nil {
		t.Fail(fmt.Errorf("task %q is still running", name))
	}
	if !t.Fail(t.checkTimer(shardstate.TaskPrefix, name, request)) {
		in := &durablepb.Invocation{Request: request, TaskKey: crand.Text(), Since: t.Now().UnixNano(), Trace: t.Trace}
		var due time.Time // by any clock
		if task := t.Kind.LimitedTask(method); task != nil {
			t.requestPermit(name, task.Limit, in)
			due = time.Unix(0, min(shardstate.Nanos(t.Now().Add(task.GiveUpAfter)), never-1))
		}
		t.putTimer(shardstate.TaskPrefix+name, method, due, in)
	}
}

// ConcludeTask removes a task, and makes its outcome the request of this turn.
func (t *Turn) ConcludeTask(timer string, task *durablepb.Invocation, outcome *durablepb.Outcome) {
	t.In = t.outcomeOf(timer, task, outcome)
	t.removeTimer(timer)
	t.releasePermit(task)
}

func (t *Turn) outcomeOf(timer string, task *durablepb.Invocation, outcome *durablepb.Outcome) *durablepb.Invocation {
	return &durablepb.Invocation{Request: task.Request, Trace: task.Trace, TaskKey: task.TaskKey, Outcome: outcome, Cancelled: t.isCancelled(timer)}
}

// isCancelled consults the stored task, because a running one keeps the invocation with which it has started.
func (t *Turn) isCancelled(timer string) bool {
	task, _ := DecodeInvocation(t.timer(timer).GetData())
	return task.Cancelled
}

// Dismissed is the outcome of a handler that only passes on the error of a cancelled task. The program has asked
// for that error, so [Turn.Return] does not park it.
var Dismissed = &durablepb.Outcome{Status: durablepb.Outcome_REJECTED, Code: "$cancelled", Text: "the task was cancelled"}

func isTaskOutcome(in *durablepb.Invocation) bool { return in.Outcome != nil && in.Peer == nil }

// SaveOutcome stores an outcome with its task, so that the next primary ends the task without an attempt.
// It also releases the task's permit.
func (t *Turn) SaveOutcome(timer, method string, task *durablepb.Invocation, outcome *durablepb.Outcome) {
	ended := proto.CloneOf(task)
	ended.Outcome, ended.Cancelled, t.UsesReserve = outcome, t.isCancelled(timer), true
	t.putTimer(timer, method, time.Time{}, ended)
	t.releasePermit(task)
}

// FinishTask sends a task's outcome to the entity. The task stays pending until [Turn.ForgetTask], or
// a handler that has not seen the outcome yet might start it again.
func (t *Turn) FinishTask(timer, method string, task *durablepb.Invocation, outcome *durablepb.Outcome) {
	ended := t.outcomeOf(timer, task, outcome)
	t.putTimer(timer, method, time.Unix(0, never), &durablepb.Invocation{TaskKey: task.TaskKey})
	t.UsesReserve = true
	t.releasePermit(task)
	t.post(t.self(method), ended)
}

// IsFinished reports whether the due time of a task is the one that [Turn.FinishTask] sets.
func IsFinished(due int64) bool { return due == never }

// ForgetTask removes the finished task whose outcome has caused this turn, if any.
func (t *Turn) ForgetTask() {
	if !isTaskOutcome(t.In) {
		return
	}
	finished := shardstate.Marshal(&durablepb.Invocation{TaskKey: t.In.TaskKey})
	for _, stored := range t.Record.Timers {
		if stored.Due == never && stored.IsTask() && bytes.Equal(stored.Msg.Data, finished) {
			t.removeTimer(stored.Name)
		}
	}
}

// MergeTasks corrects the turn's change for the tasks that have got a permit or an outcome while the turn ran.
// current is the entity with those changes. Of the turn's update of such a task, only a cancellation remains.
func (t *Turn) MergeTasks(ch *durablepb.Change, current *shardstate.Record) {
	for _, staged := range ch.Timers {
		seen, _ := t.Record.Timer(staged.Name)
		latest, _ := current.Timer(staged.Name)
		if seen == nil || latest == nil || seen == latest || staged.Seq == 0 {
			continue
		}
		before, _ := DecodeInvocation(seen.Msg.Data)
		after, _ := DecodeInvocation(staged.Data)
		if after.TaskKey != before.TaskKey { // the turn has handled the outcome, and reused the name
			continue
		}
		staged.Due, staged.Data = latest.Due, latest.Msg.Data
		if after.Cancelled && latest.Due != never {
			task, _ := DecodeInvocation(latest.Msg.Data)
			task.Cancelled = true
			staged.Data = shardstate.Marshal(task)
		}
	}
}
