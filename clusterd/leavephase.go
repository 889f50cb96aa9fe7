package clusterd

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
)

// Phase is a step of a graceful leave in which the program can run hooks; see [Node.OnLeave].
type Phase int

// The phases, in the order in which they run.
const (
	// BeforeLeave runs while the node is still Up and hosts its entities. Use it to stop accepting
	// external work and to finish pending work such as HTTP requests.
	BeforeLeave Phase = iota
	// HandedOver runs after the hand-off. Use it to close resources that the entities used. The
	// node is still a member and can reach all others, unless it was removed earlier or the whole
	// cluster is shutting down. A node that was never a member skips this phase.
	HandedOver
	// AfterLeave runs when the node is no longer a member, because it left or because it was
	// removed and does not rejoin. Its spawned actors are still running, except that a leave
	// has stopped those with a Stopped method; see [Node.Leave].
	AfterLeave

	phaseCount
)

func (p Phase) String() string {
	if p < 0 || p >= phaseCount {
		return fmt.Sprintf("phase %d", int(p))
	}
	return [...]string{"before leave", "handed over", "after leave"}[p]
}

// phases holds the tasks that OnLeave registered.
type phases struct {
	mu    sync.Mutex
	tasks [phaseCount][]*leaveTask
	begun [phaseCount]bool
}

type leaveTask struct {
	name string
	run  func(context.Context) error
}

// OnLeave registers task as a hook for a phase of Leave, Close or a cluster shutdown. [AfterLeave]
// hooks also run when the node is removed and does not rejoin.
//
// The hooks of a phase run concurrently. The next phase starts when they have returned or their
// context is done. The context expires after half of Config.LeaveTimeout. In the phases after
// [BeforeLeave] it expires sooner if earlier steps have left less, so that the node can still finish its
// leave in time. It is canceled if the leave is interrupted, which also skips the remaining phases. An
// error or panic in a hook is logged with name and has no other effect. A hook must not call Leave or
// Close, because they wait for it.
//
// The returned function unregisters the hook. Adding or removing a hook has no effect once its
// phase has begun.
func (n *Node) OnLeave(p Phase, name string, task func(ctx context.Context) error) (cancel func()) {
	t := &leaveTask{name, task}
	n.phases.mu.Lock()
	defer n.phases.mu.Unlock()
	n.phases.tasks[p] = append(n.phases.tasks[p], t)
	return func() {
		n.phases.mu.Lock()
		defer n.phases.mu.Unlock()
		n.phases.tasks[p] = slices.DeleteFunc(n.phases.tasks[p], func(have *leaveTask) bool { return have == t })
	}
}

// begin returns the tasks of a phase; none if it has begun before.
func (s *phases) begin(p Phase) []*leaveTask {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.begun[p] {
		return nil
	}
	s.begun[p] = true
	return slices.Clone(s.tasks[p])
}

// reached reports whether a phase has begun.
func (s *phases) reached(p Phase) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.begun[p]
}

// phaseDone tells the loop that the tasks of a phase have finished.
type phaseDone struct{ phase Phase }

// enterPhase runs the tasks of a phase in the background, then sends phaseDone to the loop.
// Meanwhile the node serves its cluster as before. Called by the loop.
func (n *Node) enterPhase(p Phase) {
	tasks := n.phases.begin(p)
	n.background.Go(func() {
		ctx, cancel := n.haltContext()
		defer cancel()
		var services sync.WaitGroup
		if p == BeforeLeave {
			services.Go(func() { n.finishWork(ctx) })
		}
		began := time.Now()
		n.runTasks(ctx, p, tasks)
		if p == HandedOver {
			n.awaitActors(ctx, leavetime.ThreeQuarters)
			n.stopSpawnedActors(ctx)
			n.failDeferredAsks()
			n.awaitClients(ctx, began)
			n.flushSendQueues(ctx)
			n.budget.Exit(ErrStopped)
		}
		services.Wait()
		if p == BeforeLeave {
			n.finishTogether(ctx)
			n.stopEntitiesIfLast(ctx)
		}
		n.inbox.Put(phaseDone{p}, 0)
	})
}

// finishWork gives the services half of the time that the leave may take to finish their work in progress.
func (n *Node) finishWork(ctx context.Context) {
	ctx, cancel := n.budget.WithTimeout(ctx, n.cfg.LeaveTimeout/2, leavetime.Half)
	defer cancel()
	var services sync.WaitGroup
	for _, a := range n.attached {
		if s, ok := a.service.(core.Finisher); ok {
			services.Go(func() { s.FinishWork(ctx) })
		}
	}
	services.Wait()
}

// runTasks returns when all tasks have, or when their time is over.
func (n *Node) runTasks(ctx context.Context, p Phase, tasks []*leaveTask) {
	limit := n.budget.HookLimit()
	if p != BeforeLeave { // no wait precedes that phase, so its hooks always get the documented time
		limit = n.budget.Allow(time.Now(), limit, leavetime.Rest)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	type outcome struct {
		task *leaveTask
		err  error
	}
	outcomes := make(chan outcome, len(tasks)) // nobody may be there to receive
	for _, t := range tasks {
		go func() { outcomes <- outcome{t, t.runRecovering(ctx)} }()
	}
	ended := make(map[*leaveTask]bool, len(tasks))
	for range tasks {
		select {
		case o := <-outcomes:
			if o.err != nil {
				n.log.Warn("leave hook failed", "phase", p.String(), "task", o.task.name, "error", o.err)
			}
			ended[o.task] = true
		case <-ctx.Done():
			open := slices.DeleteFunc(slices.Clone(tasks), func(t *leaveTask) bool { return ended[t] })
			n.log.Warn("leave hooks timed out", "phase", p.String(), "tasks", taskNames(open),
				"remedy", "make them return sooner, for example by closing open HTTP streams, or raise LeaveTimeout")
			return
		}
	}
}

func (t *leaveTask) runRecovering(ctx context.Context) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return t.run(ctx)
}

func taskNames(tasks []*leaveTask) string {
	var list []string
	for _, t := range tasks {
		list = append(list, t.name)
	}
	return strings.Join(list, ", ")
}
