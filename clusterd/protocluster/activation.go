package protocluster

import (
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
)

// drainTimeout is how long a grain that moves may work on its queued messages. It leaves most of the
// default LeaveTimeout for Terminate.
const drainTimeout = 2 * time.Second

// activations numbers the activations of this process.
var activations atomic.Uint64

// activation is one instance of a grain, in the program's actor system. It applies the fence in two
// places: as the first middleware for messages, and between the mailbox and the actor for
// continuations and restarts, which bypass middleware.
type activation struct {
	pa.Mailbox
	pa.MessageInvoker

	system    *pa.ActorSystem
	log       *slog.Logger
	fence     *fence
	pid       *pa.PID
	callers   callers
	onStopped func(*pa.PID)
	stopping  atomic.Bool
	done      chan struct{} // closed after the last handler has returned
}

// activate spawns a grain. onStopped is called on the grain's goroutine after its last handler.
func activate(s *service, props *pa.Props, id *cluster.ClusterIdentity, onStopped func(*pa.PID)) (*activation, error) {
	system, name := s.topology.cluster.ActorSystem, actorName(id, activations.Add(1))
	a := &activation{system: system, log: s.log, fence: s.fence, pid: system.NewLocalPID(name), callers: callers{topology: s.topology}, onStopped: onStopped, done: make(chan struct{})}
	wrap := func(m pa.Mailbox) pa.Mailbox { a.Mailbox = m; return a }
	if _, err := system.Root.SpawnNamed(intercept(cluster.WithClusterIdentity(props, id), wrap, a.middleware), name); err != nil {
		return nil, err
	}
	return a, nil
}

// stop stops the grain after its queued messages, and waits until it has stopped.
func (a *activation) stop() {
	if !a.stopping.Load() {
		timer := time.AfterFunc(drainTimeout, a.stopNow)
		defer timer.Stop()
		a.PostUserMessage(&pa.PoisonPill{})
	}
	<-a.done
}

func (a *activation) stopNow() { a.PostSystemMessage(&pa.Stop{}) }

func (a *activation) isDone() bool {
	select {
	case <-a.done:
		return true
	default:
		return false
	}
}

// RegisterHandlers puts the activation between the mailbox and the actor.
func (a *activation) RegisterHandlers(actor pa.MessageInvoker, d pa.Dispatcher) {
	a.MessageInvoker = actor
	a.Mailbox.RegisterHandlers(a, d)
}

// InvokeUserMessage refuses the messages that a stopped grain leaves behind, so that their callers
// retry immediately. protoactor-go would drop them silently.
func (a *activation) InvokeUserMessage(msg any) {
	if a.isDone() {
		a.refuse(msg)
		return
	}
	a.MessageInvoker.InvokeUserMessage(msg)
}

// InvokeSystemMessage fences the system messages that run the program's code without middleware.
// protoactor-go would run them even after the actor has stopped.
func (a *activation) InvokeSystemMessage(msg any) {
	switch m := msg.(type) {
	case *pa.Watch:
		if !a.stopping.Load() && a.callers.add(m.Watcher) {
			return
		}
	case *pa.Unwatch, *pa.Stop, *pa.Terminated:
	case *pa.Restart:
		if a.stopping.Load() || !a.pass() {
			return
		}
	default:
		if a.isDone() || !a.pass() {
			return
		}
	}
	a.MessageInvoker.InvokeSystemMessage(msg)
}

func (a *activation) middleware(next pa.ReceiverFunc) pa.ReceiverFunc {
	return func(c pa.ReceiverContext, e *pa.MessageEnvelope) {
		switch e.Message.(type) {
		case *pa.Stopping:
			a.stopping.Store(true)
		case *pa.Stopped:
			defer a.finish()
		}
		if a.stopping.Load() {
			defer a.logPanic()
		}
		if a.pass() {
			next(c, e)
		} else {
			a.refuse(e)
		}
	}
}

// pass waits at the fence, and stops the grain if the fence is closed.
func (a *activation) pass() bool {
	ok := a.fence.pass()
	if !ok {
		a.stopNow()
	}
	return ok
}

func (a *activation) refuse(msg any) {
	switch pa.UnwrapEnvelopeMessage(msg).(type) {
	case pa.SystemMessage, pa.AutoReceiveMessage:
	default:
		a.system.DeadLetter.SendUserMessage(a.pid, msg)
	}
}

// logPanic recovers from a panic in a grain that is stopping. protoactor-go would restart the grain,
// and its owner would wait forever.
func (a *activation) logPanic() {
	if r := recover(); r != nil {
		a.log.Error("actor failed while stopping", "actor", a.pid.Id, "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
	}
}

func (a *activation) finish() {
	close(a.done)
	a.PostSystemMessage(&pa.ResumeMailbox{}) // a failure may have suspended it, with messages to refuse
	a.onStopped(a.pid)
	a.callers.notify(a.pid)
}
