package actor

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Adapt returns a ref that converts each message with f and forwards it, preserving its reply
// address and headers. An actor uses it to receive other message types:
//
//	prices := actor.Adapt(c.Self(), func(p Price) Command { return priceCame{p} })
//	shop.Tell(Subscribe{To: prices})
//
// f runs on the sender's goroutine, or on a goroutine of this node if the sender is remote. It may
// run concurrently, so it must be pure. If f panics, the message becomes a dead letter with
// ErrMessageType.
//
// The ref has its own address on this node: it can be watched, sent as text, and parsed on any
// node. It lives until to stops, or until [Stop] stops just the adapter. An adapter to an entity
// lives until its system closes. Create an adapter once, when the actor starts, rather than for
// each message. Started runs again after a restart, so an adapter created there should be stopped
// in Stopped. Messages sent to a stopped adapter become dead letters with ErrStopped. Adapt returns
// the zero Ref if to is zero or the system is closed.
func Adapt[A, B any](to Ref[B], f func(A) B) Ref[A] {
	if to.IsZero() || to.RefData.sys.closed.Load() {
		return Ref[A]{}
	}
	if f == nil {
		panic("actor: Adapt called with a nil function")
	}
	declare[A]()
	a := &adapter[A, B]{to: to, f: f}
	a.self, _ = to.RefData.sys.proto.ProcessRegistry.Add(a, to.RefData.sys.nextAnonymousID())
	if to.PID().Address != EntityAddress {
		a.watchTarget()
	}
	if owner := to.local().entity(); owner != nil {
		owner.AddAdapter(a.self, reflect.TypeFor[A]())
	}
	return Ref[A]{RefData: refData{pid: a.self, sys: to.RefData.sys}}
}

// anyAdapter is an adapter of any types.
type anyAdapter interface {
	target() *pa.PID
	convert(msg any) (any, error)
}

// AdapterOf returns the receiver and the function of a running adapter of this system, or nils if pid is none. The
// function still works after the adapter has stopped.
func (h ServiceHandle) AdapterOf(pid *pa.PID) (target *pa.PID, convert func(any) (any, error)) {
	p, _ := h.sys.proto.ProcessRegistry.GetLocal(pid.Id)
	if a, ok := p.(anyAdapter); ok {
		return a.target(), a.convert
	}
	return nil, nil
}

// adapter is a process without a mailbox.
type adapter[A, B any] struct {
	self *pa.PID
	to   Ref[B]
	f    func(A) B

	watchUID   atomic.Uint64 // of this node when it last watched the target
	terminated atomic.Bool   // set under mu
	mu         sync.Mutex
	watchers   pa.PIDSet
}

// SendUserMessage maps a message and passes it on.
func (a *adapter[A, B]) SendUserMessage(_ *pa.PID, msg any) {
	_, bare, from := pa.UnwrapEnvelope(msg)
	if _, ok := bare.(*pa.PoisonPill); ok {
		a.stop()
		return
	}
	m, err := a.adapt(bare)
	if err != nil {
		a.to.RefData.sys.ServiceHandle().DeadLetter(a.self, from, bare, err)
		return
	}
	a.to.RefData.sys.trackForward(&replyTarget{asker: from}, a.to.RefData.pid)
	if header := headerOf(msg); len(header) > 0 {
		a.to.RefData.sys.send(a.to.PID(), wrapEnvelope(m, from, header))
	} else {
		a.to.RefData.sys.sendAs(a.to.RefData.cell, a.to.RefData.pid, m, replyTarget{asker: from})
	}
}

// target returns the receiver of the mapped messages.
func (a *adapter[A, B]) target() *pa.PID { return a.to.PID() }

// SendWait maps a message and waits for room at the target.
func (a *adapter[A, B]) SendWait(ctx context.Context, _ *pa.PID, msg any) error {
	m, err := a.adapt(pa.UnwrapEnvelopeMessage(msg))
	if err != nil {
		return err
	}
	return a.to.RefData.sys.sendWait(ctx, a.to.PID(), wrapEnvelope(m, nil, headerOf(msg)))
}

func headerOf(msg any) map[string]string {
	if env, ok := msg.(*pa.MessageEnvelope); ok {
		return env.Header
	}
	return nil
}

func (a *adapter[A, B]) adapt(msg any) (m any, err error) {
	if a.terminated.Load() {
		return m, ErrStopped
	}
	return a.convert(msg)
}

// convert maps a message, even if the adapter has stopped.
func (a *adapter[A, B]) convert(msg any) (m any, err error) {
	in, ok := msg.(A)
	if !ok {
		return m, withText(ErrMessageType, fmt.Sprintf("actor: this adapter accepts %v, not %T", reflect.TypeFor[A](), msg))
	}
	defer func() {
		if r := recover(); r != nil {
			err = withText(ErrMessageType, fmt.Sprintf("actor: adapter panicked: %v", r))
		}
	}()
	m = a.f(in)
	return m, a.to.RefData.checkType(m, isConcrete[B]())
}

// SendSystemMessage handles watches, Stop and the termination of the target.
func (a *adapter[A, B]) SendSystemMessage(_ *pa.PID, msg any) {
	switch msg := msg.(type) {
	case *pa.Watch:
		a.watch(msg.Watcher)
	case *pa.Unwatch:
		a.unwatch(msg.Watcher)
	case *pa.Terminated:
		if a.to.RefData.sys.endedByRejoin(msg, a.watchUID.Load()) {
			a.watchTarget()
		} else {
			a.terminate(msg.Why)
		}
	case *pa.Stop:
		a.stop()
	}
}

// Stop ends the adapter, not its target.
func (a *adapter[A, B]) Stop(*pa.PID) { a.stop() }

func (a *adapter[A, B]) watchTarget() {
	a.watchUID.Store(a.to.RefData.sys.UID())
	a.to.RefData.sys.sendSystem(a.to.PID(), &pa.Watch{Watcher: a.self})
}

func (a *adapter[A, B]) watch(who *pa.PID) {
	a.mu.Lock()
	ended := a.terminated.Load()
	if !ended {
		a.watchers.Add(who)
	}
	a.mu.Unlock()
	if ended {
		a.sendTerminated(who, pa.TerminatedReason_NotFound)
	}
}

func (a *adapter[A, B]) unwatch(who *pa.PID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.watchers.Remove(who)
}

// stop ends the adapter while its target lives on.
func (a *adapter[A, B]) stop() {
	if a.terminate(pa.TerminatedReason_Stopped) && a.to.PID().Address != EntityAddress {
		a.to.RefData.sys.sendSystem(a.to.PID(), &pa.Unwatch{Watcher: a.self})
	}
}

// terminate unregisters the adapter and notifies its watchers. It returns false if that was done
// before.
func (a *adapter[A, B]) terminate(why pa.TerminatedReason) bool {
	a.mu.Lock()
	first, watchers := !a.terminated.Swap(true), a.watchers.Values()
	a.watchers = pa.PIDSet{}
	a.mu.Unlock()
	if first {
		a.to.RefData.sys.proto.ProcessRegistry.Remove(a.self)
	}
	for _, w := range watchers {
		a.sendTerminated(w, why)
	}
	return first
}

func (a *adapter[A, B]) sendTerminated(who *pa.PID, why pa.TerminatedReason) {
	a.to.RefData.sys.sendSystem(who, &pa.Terminated{Who: a.self, Why: why})
}
