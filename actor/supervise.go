package actor

import (
	"cmp"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// calm is how long an actor must run without failing to be as good as new.
const calm = 10 * time.Second

// maxHistory is how many failures of an actor are remembered one by one.
const maxHistory = 256

// panicError is a panic that was caught.
type panicError struct {
	value any
	stack []byte
}

func (e *panicError) Error() string { return fmt.Sprint("panic: ", e.value) }

// Unwrap shows what an asker is told.
func (e *panicError) Unwrap() error { return &Failure{Code: "panic", Text: e.Error()} }

// guarded calls the user's code, whose panic is an error.
func guarded(f func() error) (err error) {
	defer catch(&err)
	return f()
}

// attempt calls f, and then failed if f did not return: with its panic, or ErrGoexit if it
// ended the goroutine.
func attempt(f func(), failed func(reason any)) {
	returned := false
	defer func() {
		if r := recover(); !returned {
			failed(cmp.Or(r, any(mailbox.ErrGoexit)))
		}
	}()
	f()
	returned = true
}

// catch is deferred around calls of the user's code.
func catch(err *error) {
	if r := recover(); r != nil {
		*err = &panicError{value: r, stack: debug.Stack()}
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

	mu     sync.Mutex
	last   Fault
	begun  time.Time   // when it last began to run, after a failure
	starts bool        // it does not run yet
	timer  *time.Timer // of a restart to come
	ended  bool        // the actor has stopped
}

// enter counts a failure and completes what is known of it.
func (v *supervision) enter(f Fault) Fault {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := time.Now()
	if v.starts { // it has not run at all, however long the start took
		v.begun = now
	}
	if v.begun.IsZero() || now.Sub(v.begun) < calm {
		f.Failures = v.last.Failures + 1
	} else {
		f.Failures = 1
	}
	f.history = append(v.last.history, lapse{v.begun, now})
	if n := len(f.history) - maxHistory; n > 0 {
		f.history = append([]lapse(nil), f.history[n:]...)
	}
	v.last = f
	return f
}

func (v *supervision) fault() Fault {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.last
}

// begin notes that the actor is about to start, or the time from which it must keep calm.
// A restart that was still to come is not needed any more.
func (v *supervision) begin(starts bool) {
	if v != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.begun, v.starts = time.Now(), starts
		if v.timer != nil {
			v.timer.Stop()
			v.timer = nil
		}
	}
}

// after plans a restart, unless the actor has stopped meanwhile.
func (v *supervision) after(d time.Duration, restart func()) {
	if d <= 0 {
		restart()
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.ended {
		v.timer = time.AfterFunc(d, restart)
	}
}

func (v *supervision) end() {
	if v != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.ended = true
		if v.timer != nil {
			v.timer.Stop()
		}
	}
}

// fail hands a failure to the supervising side. reason is what a protoactor
// strategy gets of an untyped actor, nil for a *fault; msg is what the actor failed at.
func (c *core) fail(err error, reason, msg any) {
	if c.phase != running {
		c.sys.log.Error("actor failed while stopping", "actor", c.sys.format(c.self()), "err", err)
		return
	}
	if c.sup == nil {
		c.sup = &supervision{}
	}
	f := Fault{Ref: c.sys.format(c.self()), Message: msg, Err: err}
	if p, ok := err.(*panicError); ok {
		f.Stack = string(p.stack)
	}
	f = c.sup.enter(f)
	c.report(f)
	c.sys.announce(&f)
	if c.failed {
		return // a decision is on its way
	}
	x := c.extra()
	c.failed, x.cause = true, err
	c.postSystem(suspendMessage)
	if !c.up || c.sup.starts {
		if own := c.discardVoid(); c.stopIsDue(own) {
			c.postSystem(stopMessage)
		}
	}
	c.escalate(x, f, reason, msg)
}

func (c *core) escalate(x *extra, f Fault, reason, msg any) {
	if x.rs == nil || x.rs.FailureCount() > maxHistory {
		x.rs = pa.NewRestartStatistics()
	}
	if _, plain := c.h.(*plainCell); !plain || reason == nil {
		reason = &fault{f}
	}
	m := &pa.Failure{Who: c.self(), Reason: reason, RestartStats: x.rs, Message: msg}
	c.sup.undecided.Store(m)
	defer func() { // the supervisor may end the goroutine
		if c.sup.undecided.Load() == m { // else they would pile up at a parent that waits
			c.sys.sendSystem(c.parent, m)
		}
	}()
	c.superviseItself()
}

// superviseItself does not wait for the parent while somebody waits in Stop, or may wait for room:
// that may be the parent. A strategy of the parent, which an untyped one may be itself, is left to it.
func (c *core) superviseItself() {
	if !c.failed || c.waiting == nil && !c.backPressures() {
		return
	}
	m, parent := c.sup.undecided.Load(), c.sys.coreOf(c.parent)
	if m == nil || parent == nil || parent.plan.children != nil {
		return
	}
	if _, plain := parent.h.(*plainCell); !plain {
		_ = guarded(func() error { c.sys.supervise(nil, m, nil); return nil }) // the parent meets the panic too
	}
}

// childFailed leaves the decision to the strategy that the actor was given, or
// is; else to the child's own supervisor.
func (c *core) childFailed(m *pa.Failure) {
	attempt(func() { c.decide(m) }, func(r any) { // of the user's supervisor: nobody else will decide
		if r == mailbox.ErrGoexit {
			c.extra().quit = true
		}
		c.sys.log.Error("actor is stopped: its supervisor panicked", "actor", c.sys.format(m.Who),
			"panic", fmt.Sprint(r), "stack", string(debug.Stack()))
		c.sys.sendSystem(m.Who, giveUpMessage)
	})
}

func (c *core) decide(m *pa.Failure) {
	strategy := c.plan.children
	if s, ok := c.h.actor().(pa.SupervisorStrategy); ok {
		strategy = s
	}
	if strategy != nil {
		strategy.HandleFailure(c.sys.proto, deciding{c, m.Who}, m.Who, m.RestartStats, m.Reason, m.Message)
		return
	}
	c.sys.supervise(c, m, func(err error) {
		x := c.extra()
		x.pending = append(x.pending, m.Who)
		c.fail(err, nil, nil)
	})
}

// deciding is the parent as a protoactor strategy sees it, with the child that has failed.
type deciding struct {
	*core
	child *pa.PID
}

// EscalateFailure has the child wait for what becomes of its parent.
func (d deciding) EscalateFailure(reason, msg any) {
	x := d.extra()
	x.pending = append(x.pending, d.child)
	d.core.EscalateFailure(reason, msg)
}

// supervise carries out what the child's supervisor decides; up makes the parent
// fail. parent is nil at the top. Without up, what concerns others is left to the parent.
func (s *System) supervise(parent *core, m *pa.Failure, up func(error)) {
	child := s.coreOf(m.Who)
	switch {
	case child == nil && s.taken(m.Who.Id):
		s.directed(m, pa.RestartDirective)
		s.supervisePlain(m.Who, m.RestartStats)
		return
	case child == nil || child.self() != m.Who: // it has ended since, and its name may be another's
		return
	case child.sup.undecided.Load() != m:
		return
	}
	f := child.sup.fault()
	d := child.plan.supervisor.Decide(f)
	if up == nil && (d.all || d.action == escalate) || !child.sup.undecided.CompareAndSwap(m, nil) {
		return
	}
	all := d.all && parent != nil
	switch d.action {
	case resume:
		s.directed(m, pa.ResumeDirective)
		s.sendSystem(m.Who, resumeMessage)
	case stop:
		s.directed(m, pa.StopDirective)
		if all {
			parent.forAll(giveUpMessage)()
		} else {
			s.sendSystem(m.Who, giveUpMessage)
		}
	case escalate:
		up(fmt.Errorf("child %s failed: %w", f.Ref, f.Err))
	default:
		s.directed(m, pa.RestartDirective)
		if all {
			child.sup.after(d.after, parent.forAll(restartMessage))
		} else {
			child.sup.after(d.after, func() { child.postSystem(restartMessage) }) // by then its name may be another's
		}
	}
}

// failuresSeen is what a parent tells itself: it comes behind the failures that wait.
type failuresSeen struct{}

// forAll returns what sends a system message to all children. The failures that wait at the
// parent share one restart or stop: one for each would be n² for n siblings.
func (c *core) forAll(msg any) func() {
	x := c.extra()
	if x.forAll == nil {
		x.forAll = map[any]func(){}
		c.postSystem(failuresSeen{})
	}
	if x.forAll[msg] == nil {
		all := c.Children()
		x.forAll[msg] = sync.OnceFunc(func() { c.sys.sendAll(all, msg) })
	}
	return x.forAll[msg]
}

// directed publishes a decision as protoactor's strategies do.
func (s *System) directed(m *pa.Failure, d pa.Directive) {
	s.announce(&pa.SupervisorEvent{Child: m.Who, Reason: m.Reason, Directive: d})
}

// supervisePlain restarts a child that runs under protoactor's own context.
func (s *System) supervisePlain(child *pa.PID, rs *pa.RestartStatistics) {
	n := 1
	if rs != nil {
		if rs.NumberOfFailures(calm) == 0 || rs.FailureCount() > 100 {
			rs.Reset()
		}
		rs.Fail()
		n = rs.FailureCount()
	}
	failed, _ := s.proto.ProcessRegistry.Get(child)
	time.AfterFunc(Backoff{}.pause(n), func() {
		if p, ok := s.proto.ProcessRegistry.Get(child); ok && p == failed { // its name may be another's
			p.SendSystemMessage(child, restartMessage)
		}
	})
}

// report logs a failure: with the stack for the first of its kind, by a count that
// doubles for those that follow.
func (c *core) report(f Fault) {
	kind, x := fmt.Sprintf("%T", f.Message), c.extra()
	if x.poison == nil {
		x.poison = map[string]int{}
	}
	x.poison[kind]++
	n := x.poison[kind]
	if n&(n-1) != 0 {
		return
	}
	attrs := []any{slog.String("actor", f.Ref), slog.String("message", kind), slog.Any("err", f.Err)}
	if !c.ours() {
		if of, ok := c.other.Mailbox.(interface{ LogAttrs() []any }); ok { // the mailbox of an entity knows which it is
			attrs = append(attrs, of.LogAttrs()...)
		}
	}
	if n > 1 {
		c.sys.log.Warn("actor keeps failing", append(attrs, slog.Int("times", n))...)
		return
	}
	if f.Stack != "" {
		attrs = append(attrs, slog.String("stack", f.Stack))
	}
	c.sys.log.Error("actor failed", attrs...)
}
