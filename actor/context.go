package actor

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Context gives a behavior access to its actor. It is valid only during the call that receives it,
// on that goroutine. The results of Self, System and Log may be kept.
type Context[M any] struct{ cell *cell[M] }

// Self returns the actor's own ref.
func (c *Context[M]) Self() Ref[M] {
	return Ref[M]{RefData: refData{sys: c.cell.core.sys, cell: &c.cell.core}}
}

// System returns the system that the actor belongs to.
func (c *Context[M]) System() *System { return c.cell.core.sys }

// Log returns the system's logger with the actor's ref as an attribute.
func (c *Context[M]) Log() *slog.Logger {
	x := c.cell.core.extra()
	if x.logger == nil {
		x.logger = c.cell.core.sys.log.With("actor", c.cell.core.sys.format(c.cell.core.self()))
	}
	return x.logger
}

// Context returns a context that is canceled when the actor stops or restarts. Both happen between
// messages, so a handler must not wait for the cancellation. Use [Go] for long-running work.
//
// If the actor's parent restarts, or stops after a failure, the context is canceled even during a
// handler. Pass it to calls that wait for the parent, such as [Ref.Send].
func (c *Context[M]) Context() context.Context { return c.cell.core.lifetime() }

// Proto returns the actor's protoactor context, for features without a typed API.
func (c *Context[M]) Proto() pa.Context { return c.cell.core.decoratedContext() }

// Reply replies to the current message. Only the first reply is delivered. A second reply, or a
// reply to a message that was not an ask, becomes a dead letter. The reply of an entity, or to a
// caller on another node, must be able to travel: see remote.RegisterType. A reply to [AskThen] stays
// behind what the actor has told the caller. One to a caller outside an actor does not wait for tells.
//
// An error is passed to [Context.Fail], unless it is a protobuf message.
func (c *Context[M]) Reply(answer any) {
	if err := errorIn(answer); err != nil {
		c.Fail(err)
		return
	}
	c.cell.core.checkTimerFields(false)
	c.cell.core.replyTo.reply(&c.cell.core, answer)
}

// Fail replies with a *[Failure] built from err, unless a reply has already been sent. The actor
// itself does not fail. If err wraps a *Failure, its Code is preserved.
func (c *Context[M]) Fail(err error) {
	c.cell.core.traceFailure(err)
	c.cell.core.replyTo.fail(&c.cell.core, err)
}

// Replier returns a handle for replying to the current message later, from any goroutine.
func (c *Context[M]) Replier() Replier {
	q := &c.cell.core.replyTo
	if q.replier == nil {
		q.replier = &replier{sys: c.cell.core.sys, self: &c.cell.core, asker: *q}
		if !q.isEmpty() {
			c.cell.core.extra().pending.addReplier(q.replier)
			c.cell.core.trackDeferred(q)
		}
	}
	return Replier{q.replier}
}

// Forward sends the current message to another actor, which can then reply to the original caller.
func (c *Context[M]) Forward(to Ref[M]) { c.forward(to, isConcrete[M]()) }

// forward is Forward for a message whose type may be declared elsewhere; see [ServiceHandle.CheckType].
func (c *Context[M]) forward(to Ref[M], declared bool) {
	from := c.cell.core.replyTo.claim()
	c.cell.core.replyTo = replyTarget{}
	if to.IsZero() {
		c.cell.core.sys.ServiceHandle().DeadLetter(nil, from.pid(), c.cell.core.msg, ErrNoActor)
		return
	}
	if err := to.RefData.checkType(c.cell.core.msg, declared); err != nil {
		c.cell.core.sys.ServiceHandle().DeadLetter(to.PID(), from.pid(), c.cell.core.msg, err)
		return
	}
	c.cell.core.trackDeferred(&from)
	c.cell.core.sys.trackForward(&from, to.RefData.pid)
	c.cell.core.forwardCurrent(to.RefData.cell, to.RefData.pid, from)
}

// Watch requests one call of [Watcher.Terminated] when the given actor stops or its node is
// removed. If there is no such actor, Terminated is called all the same. Watch is idempotent.
// Entities cannot be watched.
//
// A remote watch is bound to one actor. To watch a successor of the same name before Terminated
// arrives, call Unwatch first. That also applies across incarnations of the node.
func (c *Context[M]) Watch(who Addressable) {
	switch pid := who.PID(); {
	case pid == nil:
		cell := c.cell
		cell.core.postFunc(func() {
			cell.callTerminated(Gone{Why: ErrNoActor})
			cell.replayStash()
		})
	case pid.Address == EntityAddress:
		c.System().throttled.Warn("an entity cannot be watched", "actor", c.Self().String(), "ref", c.System().format(pid),
			"remedy", "remove the watch; the next message starts a stopped entity again")
	default:
		c.cell.core.watch(pid)
	}
}

// Unwatch cancels a Watch. Terminated will not be called, even if the actor has stopped already.
func (c *Context[M]) Unwatch(who Addressable) {
	if pid := who.PID(); pid != nil {
		c.cell.core.unwatch(pid)
	}
}

// Stash sets the current message and its reply address aside until [Context.Unstash] is called. It
// returns ErrStashFull if 1000 messages are already stashed. It also returns an error if there is
// no current message, for example in Started.
func (c *Context[M]) Stash() error { return c.cell.stashCurrent() }

// Unstash redelivers the stashed messages, oldest first, after the current message and before any
// messages in the mailbox. A restart unstashes them automatically.
func (c *Context[M]) Unstash() { c.cell.core.stash.unstash() }

// behaviorWrapper is the behavior of an entity, which wraps that of the user.
type behaviorWrapper[M any] interface{ ReplaceWrapped(Behavior[M]) }

// Become replaces the actor's behavior with b, starting with the next message. It does not call b's
// Started method. A restart reverts to the behavior that the actor was spawned with.
func (c *Context[M]) Become(b Behavior[M]) {
	if b == nil {
		panic("actor: Become(nil)")
	}
	_ = checkBehavior(c.cell.core.sys, b) // it is logged, and b's Started is not called anyway
	if wrapper, ok := c.cell.behavior.(behaviorWrapper[M]); ok {
		wrapper.ReplaceWrapped(b)
		return
	}
	c.cell.behavior = b
}

// After delivers m to the actor after d, without a sender.
func (c *Context[M]) After(d time.Duration, m M) Timer {
	core := &c.cell.core
	return core.schedule(c.cell.behavior, core.newTick(0, m), d)
}

// Every delivers m to the actor at intervals of d, starting after d. A late tick does not delay the
// next. A tick is skipped if the previous one is still queued. Every panics if d is not positive.
func (c *Context[M]) Every(d time.Duration, m M) Timer {
	if d <= 0 {
		panic(fmt.Sprintf("actor: Every(%v): the interval must be positive", d))
	}
	core := &c.cell.core
	return core.schedule(c.cell.behavior, core.newTick(d, m), d)
}

// None lets a callback passed to [Go] or [AskThen] indicate that the actor has no message to
// handle. Use it as "return c.None()".
func (c *Context[M]) None() M {
	c.cell.core.noResult = true
	var none M
	return none
}

// Stop stops the actor after the current call returns. Queued messages become dead letters, except in a
// routee of a [Pool], whose replacement handles them.
func (c *Context[M]) Stop() {
	c.cell.core.stopRequested = true
	c.cell.core.postSystem(c.cell.core.ownStop(stopMessage))
}

// spawnTarget puts children under this actor.
func (c *Context[M]) spawnTarget(name string) (spawnTarget, error) {
	s := c.cell.core.sys
	if s.closed.Load() || c.cell.core.phase != running {
		return spawnTarget{}, fmt.Errorf("spawn %q: %w", name, ErrStopped)
	}
	if name == "" {
		name = s.nextAnonymousID()
	}
	return spawnTarget{sys: s, id: c.cell.core.id() + "/" + name, name: name, parent: &c.cell.core}, nil
}
