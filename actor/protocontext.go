package actor

import (
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/ctxext"

	pa "github.com/asynkron/protoactor-go/actor"
)

// This file is the core as a pa.Context. As there, a context serves the actor's
// own goroutine only.

var (
	_ pa.Context        = (*core)(nil)
	_ pa.Supervisor     = (*core)(nil)
	_ pa.MessageInvoker = (*core)(nil)
	_ pa.Process        = (*process)(nil)
)

// decoratedContext is the context that the actor sees: the core, or what decorators made of it.
func (c *core) decoratedContext() pa.Context {
	if c.config.decorate == nil {
		return c
	}
	x := c.extra()
	if x.decorated == nil {
		x.decorated = c.config.decorate(c)
	}
	return x.decorated
}

// ActorSystem is protoactor's side of the system.
func (c *core) ActorSystem() *pa.ActorSystem { return c.sys.proto }

// Logger is the system's logger.
func (c *core) Logger() *slog.Logger { return c.sys.log }

// Parent is nil for an actor without one, also if the guardian keeps it.
func (c *core) Parent() *pa.PID {
	if c.parent == c.sys.guardian.self {
		return nil
	}
	return c.parent
}

// Self is the actor's own address.
func (c *core) Self() *pa.PID { return c.self() }

// Actor returns the user's actor.
func (c *core) Actor() pa.Actor { return c.h.actor() }

// Children are in no order. The slice is the caller's.
func (c *core) Children() []*pa.PID {
	if c.x == nil {
		return []*pa.PID{}
	}
	return append([]*pa.PID{}, c.x.children.Values()...)
}

// Message returns the current message.
func (c *core) Message() any { return c.msg }

// MessageHeader is that of the current message; nil if nobody waits for an answer
// and there is none.
func (c *core) MessageHeader() pa.ReadonlyMessageHeader {
	switch {
	case c.env != nil:
		return pa.UnwrapEnvelopeHeader(c.env)
	case !c.replyTo.isEmpty():
		return pa.UnwrapEnvelopeHeader(noHeader)
	}
	return nil
}

// noHeader is the envelope of an ask without a header.
var noHeader = &pa.MessageEnvelope{}

// Sender waits for an answer to the current message; nil if nobody does.
func (c *core) Sender() *pa.PID { return c.replyTo.pid() }

// Respond answers the current message. Without a sender the answer is a dead letter.
func (c *core) Respond(answer any) {
	if c.config.send != nil && !c.replyTo.isEmpty() {
		c.Send(c.Sender(), answer)
		return
	}
	c.sys.answer(c, c.replyTo, answer)
}

// Stash keeps the current message, with its sender, until the actor has restarted;
// then what was stashed comes first, oldest first. Beyond the limit of 1000, and
// for a message of the lifecycle, it panics.
func (c *core) Stash() {
	if !c.isUserMsg {
		panic("actor: only user messages can be stashed")
	}
	if err := c.h.stashCurrent(); err != nil {
		panic(err)
	}
}

// Watch requests one Terminated. A child's termination is always reported, and only once.
func (c *core) Watch(who *pa.PID) {
	if !c.isChild(who) {
		if c.h.actor() != nil { // a typed actor has noted it already, if it is to hear of the end
			c.extra().addWatch(c.sys.watchKey(who), watchEntry{pid: who, expected: who, uid: c.sys.UID()})
		} else if c.x != nil {
			if w := c.x.watched[c.sys.watchKey(who)]; w.exact {
				who = w.expected
			}
		}
		c.sys.sendSystem(who, &pa.Watch{Watcher: c.self()})
	}
}

// Unwatch cancels a Watch.
func (c *core) Unwatch(who *pa.PID) {
	if !c.isChild(who) {
		if c.x != nil {
			delete(c.x.watched, c.sys.watchKey(who))
		}
		c.sys.sendSystem(who, &pa.Unwatch{Watcher: c.self()})
	}
}

// Forward passes the current message on, with its sender and headers.
func (c *core) Forward(to *pa.PID) {
	if isSystem(c.msg) {
		c.sys.throttled.Error("a system message cannot be forwarded", "actor", c.sys.format(c.self()))
		return
	}
	if _, wanted := Acknowledgement(c.replyTo.asker); wanted {
		c.extra().forwardedAsker = c.replyTo.asker
	}
	c.trackDeferred(&c.replyTo)
	c.sys.trackForward(&c.replyTo, to)
	switch {
	case c.config.send != nil || c.env != nil:
		c.Send(to, c.envelope())
	default:
		c.sys.sendAs(nil, to, c.msg, c.replyTo)
	}
}

// ReenterAfter queues a call of then in the actor when the future completes. During that call,
// the current message is restored. A restart or a stop before that cancels the call.
func (c *core) ReenterAfter(f pa.Future, then func(res any, err error)) {
	msg, env, replyTo := c.msg, c.env, c.replyTo
	corr, err := c.addAsk(nil, forever, func(answer any) {
		c.msg, c.env, c.replyTo = msg, env, replyTo
		c.isUserMsg = true
		res, err := futureResult(answer)
		then(res, err)
		c.isUserMsg = false
		c.clearCurrent()
	})
	if err == nil {
		f.PipeTo(askerPID(corr))
	}
}

// futureResult tells an error of protoactor's future from a result.
func futureResult(answer any) (any, error) {
	if err, ok := answer.(error); ok && (err == pa.ErrTimeout || err == pa.ErrDeadLetter) {
		return nil, err
	}
	return answer, nil
}

// Send sends a message without a sender.
func (c *core) Send(to *pa.PID, msg any) {
	if c.config.send != nil {
		c.config.send(c.decoratedContext(), to, pa.WrapEnvelope(msg))
		return
	}
	c.sys.send(to, msg)
}

// Request sends a message whose answer comes to this actor as a message.
func (c *core) Request(to *pa.PID, msg any) {
	if c.config.send != nil {
		c.RequestWithCustomSender(to, msg, c.self())
		return
	}
	x := c.extra()
	if x.lastTarget != to || x.lastTargetCore == nil || x.lastTargetCore.dead.Load() {
		x.lastTarget, x.lastTargetCore = to, c.sys.coreOf(to)
	}
	c.sys.sendAs(x.lastTargetCore, to, msg, replyTarget{cell: c})
}

// RequestWithCustomSender sends a message whose answer goes to sender.
func (c *core) RequestWithCustomSender(to *pa.PID, msg any, sender *pa.PID) {
	c.Send(to, &pa.MessageEnvelope{Message: msg, Sender: sender})
}

// RequestFuture sends a message whose answer ends a future.
func (c *core) RequestFuture(to *pa.PID, msg any, timeout time.Duration) pa.Future {
	f := pa.NewFuture(c.sys.proto, timeout)
	c.RequestWithCustomSender(to, msg, f.PID())
	return f
}

// Spawn starts a child, whose id nobody else has.
func (c *core) Spawn(props *pa.Props) *pa.PID { return c.SpawnPrefix(props, "") }

// SpawnPrefix starts a child, whose id begins with prefix behind the parent's.
func (c *core) SpawnPrefix(props *pa.Props, prefix string) *pa.PID {
	pid, err := c.SpawnNamed(props, prefix+c.sys.proto.ProcessRegistry.NextID())
	if err != nil {
		panic(err)
	}
	return pid
}

// SpawnNamed starts a child, whose id is the parent's, "/" and name.
func (c *core) SpawnNamed(props *pa.Props, name string) (*pa.PID, error) {
	spawn := c.config.spawn
	if spawn == nil {
		spawn = c.sys.spawnProps
	}
	pid, err := spawn(c.sys.proto, c.id()+"/"+name, props, c.decoratedContext())
	if err == nil {
		c.addChild(pid)
	}
	return pid, err
}

// addChild records a child, and stops it if the parent is already stopping or restarting.
func (c *core) addChild(pid *pa.PID) {
	x := c.extra()
	x.children.Remove(pid) // that of an earlier child of the name: see isReplacedChild
	x.children.Add(pid)
	if c.phase != running {
		c.sys.sendSystem(pid, stopMessage)
	} else if c.drainsChildren() {
		c.repeatStopRequest()
	}
}

// Stop stops an actor at once.
func (c *core) Stop(pid *pa.PID) { c.sys.sendSystem(pid, stopMessage) }

// StopFuture is Stop with a future that ends with the actor, or after ten seconds.
func (c *core) StopFuture(pid *pa.PID) pa.Future {
	return c.sys.proto.Root.StopFuture(pid)
}

// Poison stops an actor when it has handled what is queued.
func (c *core) Poison(pid *pa.PID) { c.sys.send(pid, poisonMessage) }

// PoisonFuture is Poison with a future that ends with the actor, or after ten seconds.
func (c *core) PoisonFuture(pid *pa.PID) pa.Future {
	return c.sys.proto.Root.PoisonFuture(pid)
}

// Get returns a context extension, nil if it was never set.
func (c *core) Get(id ctxext.ContextExtensionID) ctxext.ContextExtension {
	if c.x == nil {
		return nil
	}
	return c.x.exts[id]
}

// Set sets a context extension.
func (c *core) Set(ext ctxext.ContextExtension) {
	x := c.extra()
	if x.exts == nil {
		x.exts = contextExtensions{}
	}
	x.exts[ext.ExtensionID()] = ext
}

type contextExtensions map[ctxext.ContextExtensionID]ctxext.ContextExtension

// RestartChildren implements pa.Supervisor.
func (c *core) RestartChildren(pids ...*pa.PID) { c.sys.sendAll(pids, restartMessage) }

// StopChildren implements pa.Supervisor.
func (c *core) StopChildren(pids ...*pa.PID) { c.sys.sendAll(pids, supervisorStopMessage) }

// ResumeChildren implements pa.Supervisor.
func (c *core) ResumeChildren(pids ...*pa.PID) { c.sys.sendAll(pids, resumeMessage) }

func (s *System) sendAll(pids []*pa.PID, msg any) {
	for _, pid := range pids {
		s.sendSystem(pid, msg)
	}
}

// GoString is what protoactor prints.
func (c *core) GoString() string { return c.String() }

// String is the text of the actor's ref.
func (c *core) String() string { return c.sys.format(c.self()) }
