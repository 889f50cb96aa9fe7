package actor

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"
)

// A leaving node lets its actors finish their queued work while they keep running. A pass waits for the work
// that each actor has when it begins. That work may have given other actors more, so further passes follow. A
// message does not name its sender, and a busy system never comes to rest. So the passes also end once they
// keep finding the same actors with next to nothing queued.

const (
	// maxPasses is the length of the longest chain of slow actors that the wait follows.
	maxPasses = 16
	// steadyPasses is how many passes in a row must find nothing new.
	steadyPasses = 2
	// askPasses is how many passes wait for asks. The second finds those that a router has forwarded.
	askPasses = 2
	// steadyQueue is the longest queue that a timer or an actor's message to itself explains.
	steadyQueue = 2
)

// AwaitQueues waits until the actors, including in-memory entities, have handled their queued and stashed messages,
// and answered the asks that wait for Go or AskThen. They keep running. It returns an error if ctx ends before that.
func (h ServiceHandle) AwaitQueues(ctx context.Context) error {
	seen, fewest := map[*core]bool{}, math.MaxInt
	var sole *core // the only actor that has worked, so that no other has sent it anything
	for pass, steady := 0, 0; pass < maxPasses && steady < steadyPasses; pass++ {
		checks := h.sys.beginChecks(sole, pass < askPasses)
		isNew := func(q *queueCheck) bool { return !seen[q.core] || q.backlog.Load() }
		if left := awaitChecks(ctx, slices.Clone(checks)); len(left) > 0 {
			return unfinishedError(slices.DeleteFunc(left, func(q *queueCheck) bool { return !q.busy.Load() || !isNew(q) }))
		}
		checks = slices.DeleteFunc(checks, func(q *queueCheck) bool { return !q.busy.Load() })
		steady++
		if len(checks) == 0 {
			continue // a message may have passed from one actor to another during the scan
		}
		if len(checks) < fewest || slices.ContainsFunc(checks, isNew) {
			steady, fewest = 0, len(checks)
		}
		for _, q := range checks {
			seen[q.core] = true
		}
		if sole = nil; len(checks) == 1 {
			sole = checks[0].core
		}
	}
	return nil
}

// serviceSupervisor marks the actors of a node's services, which finish their work in their own way.
type serviceSupervisor interface{ SupervisesService() }

// beginChecks posts a check to each actor that may have work, except skip.
func (s *System) beginChecks(skip *core, withAsks bool) (checks []*queueCheck) {
	for _, c := range s.cells() {
		if _, service := c.config.supervisor.(serviceSupervisor); service || c == skip || c.isAtRest() {
			continue
		}
		q := &queueCheck{core: c, withAsks: withAsks}
		q.busy.Store(c.loadFunc()() > 0)
		checks = append(checks, q)
		c.postSystem(q)
	}
	return checks
}

// isAtRest spares most idle actors a check. Any goroutine may call it.
func (c *core) isAtRest() bool {
	box := c.acquire()
	if box == nil {
		return false
	}
	defer box.Release()
	return c.queue().UserMessageCount() == 0 && !c.stash.hasMessages() && (c.x == nil || c.x.pending.owedReplies() == 0)
}

// acquire gives the caller exclusive access to an idle actor, until it releases the result. It returns nil if it cannot.
func (c *core) acquire() acquirer {
	box := acquirer(&c.box)
	if !c.hasDefaultMailbox() {
		box, _ = c.custom.Mailbox.(acquirer)
	}
	if box == nil || !box.Acquire() {
		return nil
	}
	return box
}

func pollInterval(waited time.Duration) time.Duration {
	return min(waited/8+100*time.Microsecond, 10*time.Millisecond)
}

// awaitChecks returns the checks that are open when ctx ends.
func awaitChecks(ctx context.Context, checks []*queueCheck) []*queueCheck {
	for began := time.Now(); len(checks) > 0 && ctx.Err() == nil; {
		time.Sleep(pollInterval(time.Since(began)))
		checks = slices.DeleteFunc(checks, func(q *queueCheck) bool {
			if q.repeat.Swap(false) {
				q.core.postSystem(q)
			}
			return q.done.Load() || q.core.dead.Load()
		})
	}
	return checks
}

func unfinishedError(open []*queueCheck) error {
	if len(open) == 0 {
		return nil
	}
	c := open[0].core
	example := c.sys.format(c.self())
	if entity := c.enclosingEntity(); entity != nil {
		kind, id := entity.EntityName()
		example = fmt.Sprintf("the entity %q of kind %q", id, kind)
	}
	return fmt.Errorf("actors have not finished their queued work (%d, including %s)", len(open), example)
}

// queueCheck is the system message that follows the work of one actor through a pass.
type queueCheck struct {
	core     *core
	withAsks bool
	after    func(owed int) // if set, gets the number of open asks and stashed messages once the queue is handled

	busy    atomic.Bool // the actor had work
	backlog atomic.Bool // it had more than a steady load explains
	repeat  atomic.Bool // it waits for asks or its stash, and the check is to be posted again
	done    atomic.Bool

	// Owned by the actor.
	reachedEnd  bool       // the queued messages are handled
	asks        []*askWork // those that waited for a callback then
	lastStashed uint64     // the number of the last message that was stashed by then
}

// queueEnd is a check as the message that follows the queued ones.
type queueEnd queueCheck

// ExemptFromLimit keeps a full mailbox from dropping it.
func (*queueEnd) ExemptFromLimit() {}

// RanksLast keeps it behind the other messages in a priority mailbox.
func (*queueEnd) RanksLast() {}

// run is called by the actor for each delivery of the system message.
func (q *queueCheck) run() {
	switch n := q.core.queue().UserMessageCount(); {
	case q.reachedEnd:
		q.checkDeferred()
	case n > 0:
		q.busy.Store(true)
		q.backlog.Store(n > steadyQueue)
		q.core.postUser((*queueEnd)(q))
	default:
		q.reachEnd()
	}
}

// reachEnd records the work that the handled messages have left for later.
func (q *queueCheck) reachEnd() {
	q.reachedEnd = true
	if s := q.core.stash; s != nil {
		q.lastStashed = s.lastSeq
	}
	if x := q.core.x; x != nil && q.withAsks {
		for _, w := range x.pending.byAsk { // order: a set
			q.asks = append(q.asks, w)
		}
	}
	q.checkDeferred()
}

func (q *queueCheck) checkDeferred() {
	c := q.core
	q.asks = slices.DeleteFunc(q.asks, func(w *askWork) bool {
		return c.x == nil || c.x.pending.byAsk[w.id] != w || !w.owesReply()
	})
	switch owed := len(q.asks) + c.stash.countUpTo(q.lastStashed); {
	case q.after != nil:
		q.after(owed)
	case owed == 0:
		q.done.Store(true)
	default:
		q.busy.Store(true)
		q.backlog.Store(true)
		q.repeat.Store(true)
	}
}
