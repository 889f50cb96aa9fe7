package actor

import (
	"cmp"
	"fmt"
	"path"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// failureResetAfter is how long an actor must run without failing for its failure count to be
// reset.
const failureResetAfter = 10 * time.Second

// maxHistory is how many failures of an actor are remembered one by one.
const maxHistory = 256

// panicError is a panic that was caught.
type panicError struct {
	value any
	stack []byte
	site  string // the file and line of the panic
}

// newPanicError is called while the panic's stack is still in place.
func newPanicError(value any) *panicError {
	return &panicError{value: value, stack: debug.Stack(), site: panicSite()}
}

// panicSite returns the line outside the runtime that caused the current panic, or "" if there is none.
func panicSite() string {
	var pcs [32]uintptr
	frames, panicked := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs[:])]), false
	for {
		f, more := frames.Next()
		if panicked && !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "internal/runtime/") {
			return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
		}
		if !more {
			return ""
		}
		panicked = panicked || f.Function == "runtime.gopanic"
	}
}

func (e *panicError) Error() string { return fmt.Sprint("panic: ", e.value) }

// Unwrap shows what an asker is told.
func (e *panicError) Unwrap() error { return &Failure{Code: "panic", Text: e.Error()} }

// safeCall calls the user's code and returns its panic as an error.
func safeCall(f func() error) (err error) {
	defer recoverInto(&err)
	return f()
}

// tryCall calls f, and then failed if f did not return: with its panic, or ErrGoexit if it
// ended the goroutine.
func tryCall(f func(), failed func(reason any)) {
	returned := false
	defer func() {
		if r := recover(); !returned {
			failed(cmp.Or(r, any(mailbox.ErrGoexit)))
		}
	}()
	f()
	returned = true
}

// recoverInto is deferred around calls of the user's code.
func recoverInto(err *error) {
	if r := recover(); r != nil {
		*err = newPanicError(r)
	}
}

// fault is a failure of a typed actor as a protoactor parent gets to see it.
type fault struct{ Fault }

func (f *fault) Error() string { return f.Err.Error() }
func (f *fault) Unwrap() error { return f.Err }

// supervision is how one actor is supervised. It is used by the parent's
// goroutine and by the actor's own. A nil one is that of an actor that never failed.
type supervision struct {
	undecided atomic.Pointer[pa.Failure] // whoever takes it out carries out the decision

	mu           sync.Mutex
	last         Fault
	runningSince time.Time   // when it last began to run, after a failure
	starting     bool        // the actor has not finished starting
	timer        *time.Timer // of a restart to come
	stopped      bool        // the actor has stopped

	served bool // the behavior has handled a message from the mailbox; owned by the actor
}

// recordFailure counts a failure and returns f with Failures and history filled in.
func (v *supervision) recordFailure(f Fault) Fault {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := time.Now()
	if v.starting { // it has not run at all, however long the start took
		v.runningSince = now
	}
	if v.runningSince.IsZero() || now.Sub(v.runningSince) < failureResetAfter {
		f.Failures = v.last.Failures + 1
	} else {
		f.Failures = 1
	}
	if f.sinceBadMessage == 0 && v.last.sinceBadMessage > 0 {
		f.sinceBadMessage = v.last.sinceBadMessage + 1
	}
	f.history = append(v.last.history, runInterval{v.runningSince, now})
	if n := len(f.history) - maxHistory; n > 0 {
		f.history = f.history[n:] // successive faults share the array, since entries are only appended
	}
	v.last = f
	return f
}

func (v *supervision) lastFault() Fault {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.last
}

// recordStart records that the actor is about to start or, if starting is false, that it runs
// from now on. It cancels a scheduled restart.
func (v *supervision) recordStart(starting bool) {
	if v != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.runningSince, v.starting = time.Now(), starting
		if v.timer != nil {
			v.timer.Stop()
			v.timer = nil
		}
	}
}

// scheduleRestart calls restart after d. It sets no timer if the actor has stopped.
func (v *supervision) scheduleRestart(d time.Duration, restart func()) {
	if d <= 0 {
		restart()
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.stopped {
		v.timer = time.AfterFunc(d, restart)
	}
}

func (v *supervision) stop() {
	if v != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.stopped = true
		if v.timer != nil {
			v.timer.Stop()
		}
	}
}

// fail hands a failure to the supervising side. reason is what a protoactor
// strategy gets of an untyped actor, nil for a *fault; msg is what the actor failed at.
func (c *core) fail(err error, reason, msg any) { c.failAt(c.isUserMsg, err, reason, msg) }

// failAt is fail for a caller that knows whether the failure has used up a message from the mailbox.
func (c *core) failAt(fromMailbox bool, err error, reason, msg any) {
	if c.phase != running {
		c.logError(stopFailed, err)
		return
	}
	if c.sup == nil {
		c.sup = &supervision{}
	}
	f := Fault{Ref: c.sys.format(c.self()), Message: msg, Err: err}
	if fromMailbox && (c.sup.served || c.queue().UserMessageCount() > 0) {
		f.sinceBadMessage = 1
	}
	if p, ok := err.(*panicError); ok {
		f.Stack = string(p.stack)
	}
	if c.failed { // one decision covers all children that escalate meanwhile, so they count once
		last := c.sup.lastFault()
		f.Failures, f.history = last.Failures, last.history
	} else {
		f = c.sup.recordFailure(f)
	}
	c.logFailure(f)
	c.sys.publishEvent(&f)
	if c.failed {
		return // a decision is on its way
	}
	x := c.extra()
	c.failed, x.cause = true, err
	c.postSystem(suspendMessage)
	if !c.started || c.justRestarted { // it may never reach its mailbox
		if own := c.discardStale(); c.stopIsDue(own) {
			c.postSystem(stopMessage)
		}
	}
	c.notifySupervisor(x, f, reason, msg)
}

func (c *core) notifySupervisor(x *extra, f Fault, reason, msg any) {
	if x.restartStats == nil || x.restartStats.FailureCount() > maxHistory {
		x.restartStats = pa.NewRestartStatistics()
	}
	if _, untyped := c.h.(*untypedCell); !untyped || reason == nil {
		reason = &fault{f}
	}
	m := &pa.Failure{Who: c.self(), Reason: reason, RestartStats: x.restartStats, Message: msg}
	c.sup.undecided.Store(m)
	defer func() { // the supervisor may end the goroutine
		if c.sup.undecided.Load() == m { // else they would pile up at a parent that waits
			c.sys.sendSystem(c.parent, m)
		}
	}()
	c.superviseItself()
}

// superviseItself applies the actor's supervisor without the parent, while a caller waits in Stop
// or may wait for room. That caller may be the parent. If the parent has a strategy, or is
// untyped and so may be one, the decision stays with it.
func (c *core) superviseItself() {
	if !c.failed || c.stopWaiters == nil && !c.backPressures() {
		return
	}
	m, parent := c.sup.undecided.Load(), c.sys.coreOf(c.parent)
	if m == nil || parent == nil || parent.config.childStrategy != nil {
		return
	}
	if _, untyped := parent.h.(*untypedCell); !untyped {
		_ = safeCall(func() error { c.sys.supervise(nil, m, nil); return nil }) // the parent meets the panic too
	}
}

// handleChildFailure leaves the decision to the strategy that the actor was given, or
// is; else to the child's own supervisor.
func (c *core) handleChildFailure(m *pa.Failure) {
	tryCall(func() { c.superviseChild(m) }, func(r any) { // of the user's supervisor: nobody else will decide
		if r == mailbox.ErrGoexit {
			c.extra().ignoreGoexit = true
		}
		c.sys.throttled.Error("actor stopped: its supervisor panicked", "actor", c.sys.format(m.Who),
			"panic", fmt.Sprint(r), "stack", string(debug.Stack()))
		c.sys.sendSystem(m.Who, supervisorStopMessage)
	})
}

func (c *core) superviseChild(m *pa.Failure) {
	strategy := c.config.childStrategy
	if s, ok := c.h.actor().(pa.SupervisorStrategy); ok {
		strategy = s
	}
	if strategy != nil {
		strategy.HandleFailure(c.sys.proto, strategyParent{c, m.Who}, m.Who, m.RestartStats, m.Reason, m.Message)
		return
	}
	c.sys.supervise(c, m, func(err error) {
		x := c.extra()
		x.escalated = append(x.escalated, m.Who)
		c.fail(err, nil, nil)
	})
}

// strategyParent is the parent as a protoactor strategy sees it, with the child that has failed.
type strategyParent struct {
	*core
	child *pa.PID
}

// EscalateFailure has the child wait for what becomes of its parent.
func (d strategyParent) EscalateFailure(reason, msg any) {
	x := d.extra()
	x.escalated = append(x.escalated, d.child)
	d.core.EscalateFailure(reason, msg)
}

// supervise carries out what the child's supervisor decides; failParent escalates. parent is nil
// at the top. If failParent is nil, decisions that affect other actors are left to the parent.
func (s *System) supervise(parent *core, m *pa.Failure, failParent func(error)) {
	child := s.coreOf(m.Who)
	switch {
	case child == nil && s.isRegistered(m.Who.Id):
		s.publishDirective(m, pa.RestartDirective)
		s.superviseForeign(m.Who, m.RestartStats)
		return
	case child == nil || child.self() != m.Who: // it has ended since, and its name may be another's
		return
	case child.sup.undecided.Load() != m:
		return
	}
	f := child.sup.lastFault()
	d := child.config.supervisor.Decide(f)
	if failParent == nil && (d.all || d.action == actionEscalate) || !child.sup.undecided.CompareAndSwap(m, nil) {
		return
	}
	all := d.all && parent != nil
	switch d.action {
	case actionResume:
		s.publishDirective(m, pa.ResumeDirective)
		s.sendSystem(m.Who, resumeMessage)
	case actionStop:
		s.publishDirective(m, pa.StopDirective)
		if all {
			parent.broadcastOnce(child.ownStop(supervisorStopMessage))()
		} else {
			s.sendSystem(m.Who, child.ownStop(supervisorStopMessage))
		}
	case actionEscalate:
		failParent(fmt.Errorf("child %s failed: %w", f.Ref, f.Err))
	default:
		s.publishDirective(m, pa.RestartDirective)
		if all {
			child.sup.scheduleRestart(d.after, parent.broadcastOnce(restartMessage))
		} else {
			child.sup.scheduleRestart(d.after, func() { child.postSystem(restartMessage) }) // by then its name may be another's
		}
	}
}

// failureBatchEnd is a marker that a parent queues for itself behind the failures that wait.
type failureBatchEnd struct{}

// broadcastOnce returns a function that sends a system message to all children, once. The
// failures queued at the parent share one restart or stop: one for each would be n² for n
// siblings.
func (c *core) broadcastOnce(msg any) func() {
	x := c.extra()
	if x.broadcasts == nil {
		x.broadcasts = map[any]func(){}
		c.postSystem(failureBatchEnd{})
	}
	if x.broadcasts[msg] == nil {
		all := c.Children()
		x.broadcasts[msg] = sync.OnceFunc(func() { c.sys.sendAll(all, msg) })
	}
	return x.broadcasts[msg]
}

// publishDirective publishes a decision as protoactor's strategies do.
func (s *System) publishDirective(m *pa.Failure, d pa.Directive) {
	s.publishEvent(&pa.SupervisorEvent{Child: m.Who, Reason: m.Reason, Directive: d})
}

// superviseForeign restarts a child that runs under protoactor's own context.
func (s *System) superviseForeign(child *pa.PID, rs *pa.RestartStatistics) {
	n := 1
	if rs != nil {
		if rs.NumberOfFailures(failureResetAfter) == 0 || rs.FailureCount() > 100 {
			rs.Reset()
		}
		rs.Fail()
		n = rs.FailureCount()
	}
	failed, _ := s.proto.ProcessRegistry.Get(child)
	time.AfterFunc(Backoff{}.delay(n), func() {
		if p, ok := s.proto.ProcessRegistry.Get(child); ok && p == failed { // its name may be another's
			p.SendSystemMessage(child, restartMessage)
		}
	})
}
