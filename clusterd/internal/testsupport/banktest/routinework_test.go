package banktest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
)

// This file has the operations that delay stored work.

const (
	smallCap = 10
	// overdueAfter is when status begins to report delayed work.
	overdueAfter = 10 * time.Minute
	// longestBackoff bounds the pause before failed work is retried.
	longestBackoff = time.Minute
	// quickSteps is enough time for the random steps of a batch of payouts.
	quickSteps = 30 * time.Second
)

// shortOutage reboots a node while the provider is down. No work becomes overdue.
func (r *routine) shortOutage() {
	r.beginOutage()
	r.reboot(r.shuffled()[0], r.between(0, 3*time.Second))
	time.Sleep(r.between(0, 10*time.Second))
	r.checkNothingOverdue()
	r.endOutage()
}

// longOutage lasts until work is overdue. The warnings must end with it.
func (r *routine) longOutage() {
	r.lastingOutage()
	r.endOutage()
	r.awaitNoProblems()
}

// lastingOutage returns while the provider is still down.
func (r *routine) lastingOutage() {
	defer r.reduceLoad()()
	r.beginOutage()
	began := time.Now()
	time.Sleep(r.between(0, overdueAfter/2))
	r.crashPrimary(r.busyShard)
	moved := time.Now()
	time.Sleep(time.Until(began.Add(overdueAfter - time.Minute)))
	r.checkNothingOverdue()
	time.Sleep(time.Minute)
	r.eventually(3*longestBackoff, r.delaysAreNamed)
	// Only a limit counts its ten minutes again after a move.
	r.eventually(time.Until(moved.Add(overdueAfter+4*time.Minute)), r.limitIsNamed)
}

// beginOutage makes each kind of work fail, and some limited tasks wait for the failing ones.
func (r *routine) beginOutage() {
	r.provider.SetDown(true)
	r.startPayouts(r.busyShard, 1, bank.Step{In: bank.LocalTask}, bank.Step{In: bank.Task}) // its event stops the projection
	for _, work := range bank.AllWork {
		r.startPayouts(r.rnd.IntN(routineShards), bank.Permits+1, bank.Step{In: work})
	}
}

func (r *routine) endOutage() {
	r.provider.SetDown(false)
	r.eventually(longestBackoff+quickSteps, func() error {
		r.provider.RetryParked(r.caller(0))
		return r.payoutsSettled()
	})
}

// burst starts more workflows in one shard than a small cap admits. Each replaces its first task with another.
func (r *routine) burst() {
	step := bank.Step{In: bank.Task, Takes: time.Second}
	r.startPayouts(r.busyShard, 4*smallCap, step, step)
	r.eventually(quickSteps, r.payoutsSettled)
}

// repeatedCrashes makes healthy tasks suspects. Three crashes may at most double their time. After a fourth,
// package suspects pauses for up to four times the gap between two crashes. It then starts them one by one, each
// with a probation of up to twice that gap.
func (r *routine) repeatedCrashes() {
	const tasks, takes = smallCap, 45 * time.Second
	crashes, limit := 3+r.rnd.IntN(2), 2*takes
	longestGap := r.interruptTasks(tasks, takes, crashes)
	if crashes > 3 {
		limit += (4 + (tasks-1)*2) * longestGap
	}
	defer r.reduceLoad()()
	began := time.Now()
	r.eventually(limit, r.payoutsSettled)
	r.logf("after %d crashes, tasks of %v took %v", crashes, takes, time.Since(began))
}

// longTasks runs healthy work that takes longer than overdueAfter: attempts, timers, and the queue of a limit.
// Status must report nothing, although crashes have interrupted the attempts.
func (r *routine) longTasks() {
	const takes, rounds = overdueAfter + 2*time.Minute, 4
	defer r.reduceLoad()()
	r.interruptTasks(4*smallCap, takes, 3+r.rnd.IntN(2))
	otherShard := (r.busyShard + 1) % routineShards
	r.startPayouts(otherShard, 1, bank.Step{In: bank.Timer, Takes: takes})
	r.startPayouts(otherShard, rounds*bank.Permits, bank.Step{In: bank.LimitedTask, Takes: takes / rounds})
	r.startPayouts(otherShard, 1, bank.Step{In: bank.LimitedTask}) // it waits for all rounds
	r.awaitNoProblems()
	r.eventually(2*takes, func() error {
		r.must(r.noProblems())
		return r.payoutsSettled()
	})
}

// interruptTasks starts n tasks, and repeatedly crashes their node. It first lets the shard forget earlier
// crashes, because five in a row may stop a task.
func (r *routine) interruptTasks(n int, takes time.Duration, crashes int) (longestGap time.Duration) {
	const forgetAfter = 40 * time.Second
	time.Sleep(forgetAfter)
	r.startPayouts(r.busyShard, n, bank.Step{In: bank.Task, Takes: takes})
	for range crashes {
		began := time.Now()
		time.Sleep(r.between(time.Second, 8*time.Second))
		r.crashPrimary(r.busyShard)
		longestGap = max(longestGap, time.Since(began))
	}
	return longestGap
}

func (r *routine) crashPrimary(shard int) {
	r.awaitReplicas()
	primary := r.shardTable()[shard].Primary
	r.crashAndRestart(r.running[slices.IndexFunc(r.running, func(i int) bool { return r.Address(i) == primary })])
}

// startPayouts concurrently starts n payouts in one shard. Random steps follow the given ones.
func (r *routine) startPayouts(shard, n int, first ...bank.Step) {
	ctx, cancel := context.WithTimeout(r.T.Context(), 10*time.Second)
	defer cancel()
	r.mayBeFull.Store(r.shardCap > 0)
	peerShard := r.rnd.IntN(routineShards)
	var calls sync.WaitGroup
	for i := range n {
		r.payouts++
		payout := bank.Payout{
			ID: idIn(shard, fmt.Sprintf("payout-%03d", r.payouts)), Peer: idIn(peerShard, fmt.Sprintf("peer-%03d", r.payouts)),
			Steps: slices.Concat(first, bank.RandomSteps(r.rnd, 500*time.Millisecond)),
		}
		calls.Go(func() {
			if err := r.provider.Start(ctx, r.caller(i), payout); err != nil && !r.refusedByCap(err.Error()) {
				r.T.Errorf("%s start %s: %v", timestamp(), payout.ID, err)
			}
		})
	}
	calls.Wait()
}

func (r *routine) refusedByCap(errorText string) bool {
	return r.shardCap > 0 && strings.Contains(errorText, "the shard has too many")
}

func (r *routine) payoutsSettled() error { return r.provider.Settled(r.caller(0)) }

func (r *routine) awaitJob() {
	since := time.Now().Add(-time.Minute)
	r.await("the job runs on schedule", func() bool { return r.provider.LastJob().After(since) })
}
