package entities

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file has the runtime's part of deletions and purges.

// turnStorage implements [typed.Storage] for the goroutine of a turn.
type turnStorage struct {
	runner *turnRunner
	turn   *runningTurn
}

func (s *turnStorage) Sync(ctx context.Context) error {
	applied := make(chan struct{})
	s.runner.posted.post(func() { s.runner.beginSync(s.turn, applied) })
	select {
	case <-applied:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *turnStorage) Replies(ctx context.Context, after shardstate.ReplyPosition) (shardstate.ReplyPage, error) {
	return s.runner.run.store.Replies(ctx, s.turn.source.entity, after)
}

func (s *turnStorage) LocalSends() []*durablepb.Send {
	r, key := s.runner.run, s.turn.source.entity
	sends, _, _ := r.state.NextSends(key, r.state.LastTaken(uint32(r.shard.index), key), math.MaxInt, math.MaxInt)
	return sends
}

// pendingSync is a turn that waits until a command is applied.
type pendingSync struct {
	seq     uint64
	applied chan struct{}
}

func (tr *turnRunner) beginSync(r *runningTurn, applied chan struct{}) {
	if _, running := tr.running[r]; running { // otherwise its context has ended
		r.a.synced = true
		tr.syncs = append(tr.syncs, pendingSync{r.a.pos.Seq(), applied})
		tr.releaseSyncs()
	}
}

func (tr *turnRunner) releaseSyncs() {
	tr.syncs = slices.DeleteFunc(tr.syncs, func(s pendingSync) bool {
		done := s.seq <= tr.run.log.Applied()
		if done {
			close(s.applied)
		}
		return done
	})
}

// warnOfDeletion logs the effects of a successful turn that its author is unlikely to intend.
func (rt *Runtime) warnOfDeletion(t *typed.Turn, method string) {
	if t.Discarded != 0 {
		rt.log.Warn("writes after Delete are discarded", "kind", typed.DeclaredName(t.Kind.Name), "id", t.ID, "method", method, "writes", t.Discarded.String())
	}
}

var (
	purgingReplies = typed.Refused("the entity's stored replies are being purged")
	taskPurged     = typed.Errorf(durablepb.Outcome_INVALID, "the calling task was purged with its entity")
)

// checkPurge returns why a purge keeps a call from running, or nil.
func (x *turnExecutor) checkPurge(c *openCall, t *typed.Turn) *durablepb.Outcome {
	switch {
	case x.purgedTasks[c.latest.OwnTask]:
		return taskPurged
	case t.Key != "" && t.PurgesReplies():
		return purgingReplies
	}
	return nil
}

// purgeProposed removes from memory what the newest command purges.
func (x *turnExecutor) purgeProposed(a *activation, t *typed.Turn) {
	if t.Purged() {
		x.rt.measurements.failures.Forget(x.rt.refOf(a.key))
	}
	for _, timer := range t.PurgedTasks {
		if task := x.tasks[taskID{a.key, timer}]; task != nil {
			x.dropTask(task)
		}
	}
	for _, reply := range t.PurgedReplies {
		if reply.Expiry > x.run.log.Receipts().Time() { // an expired key may have a newer receipt
			x.keys.Proposed(a.key, reply.Purged(a.key), x.run.log.Seq())
		}
	}
	if len(t.PurgedReplies) > 0 {
		x.run.log.Submit() // see commitlog.Write.PurgedReplies
	}
}

// dropTask ends a task without an outcome. A call that its attempt has already made, for example to report
// progress, must not create the entity again.
func (x *turnExecutor) dropTask(t *taskRun) {
	t.ended.Store(true)
	t.cancel()
	delete(x.tasks, t.id)
	if key := t.in.TaskKey; key != "" {
		x.purgedTasks[key] = true
		x.posted.after(min(t.task.AttemptTimeout, time.Hour)+typed.MaxCallTime, func() { delete(x.purgedTasks, key) })
	}
}
