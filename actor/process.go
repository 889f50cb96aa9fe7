package actor

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// process is a core as protoactor's registry knows it. It is a type of its own
// since pa.Process.Stop and pa.Context.Stop differ in meaning only.
type process core

// SendUserMessage queues a message.
func (p *process) SendUserMessage(pid *pa.PID, msg any) {
	switch c := (*core)(p); {
	case c.dead.Load():
		c.sys.sendToSuccessor(pid, c, msg)
	case c.sys.memory.Full() && c.lacksMemoryFor(msg):
		c.warnOfDrops()
		c.deadLetter(msg, errNoMemory)
	default:
		c.postUser(msg)
	}
}

// sendAdmitted is SendUserMessage without the memory limit.
func (p *process) sendAdmitted(pid *pa.PID, msg any) {
	if c := (*core)(p); c.dead.Load() {
		c.sys.sendToSuccessor(pid, c, msg)
	} else {
		c.postUser(msg)
	}
}

// SendSystemMessage queues a message ahead of all user messages.
func (p *process) SendSystemMessage(pid *pa.PID, msg any) {
	c := (*core)(p)
	if c.dead.Load() {
		if q, ok := c.sys.proto.ProcessRegistry.GetLocal(c.id()); ok {
			q.SendSystemMessage(pid, msg)
			return
		}
	}
	if _, ok := msg.(*pa.ResumeMailbox); ok {
		msg = resumed{}
	}
	c.postSystem(msg) // a dead cell still answers a Watch
	if t, ok := msg.(*pa.Terminated); ok && c.queuesTerminated() {
		c.postTerminated(t)
	}
}

// Stop orders the actor to stop before its next message.
func (p *process) Stop(pid *pa.PID) { p.SendSystemMessage(pid, stopMessage) }

// SendWait is SendUserMessage that waits for room in a bounded mailbox.
func (p *process) SendWait(ctx context.Context, pid *pa.PID, msg any) error {
	c := (*core)(p)
	if c.sys.memory.Full() && c.lacksMemoryFor(msg) {
		c.warnOfDrops()
		return errNoMemory
	}
	if c.custom != nil && !c.dead.Load() {
		if w, ok := c.custom.Mailbox.(mailbox.Waiter); ok {
			return mailboxError(w.PostWait(ctx, msg))
		}
	}
	p.sendAdmitted(pid, msg)
	return nil
}

// resumed is a ResumeMailbox for the cell, which then resumes its mailbox itself: no
// message may come before it knows that its failure is over.
type resumed struct{}

// Messages without content are shared.
var (
	startedMessage        = &pa.Started{}
	stoppingMessage       = &pa.Stopping{}
	stoppedMessage        = &pa.Stopped{}
	restartingMessage     = &pa.Restarting{}
	stopMessage           = &pa.Stop{}
	supervisorStopMessage = &pa.Stop{} // the actor stops because of its failure
	abortMessage          = &pa.Stop{} // the actor's spawn has failed
	restartMessage        = &pa.Restart{}
	suspendMessage        = &pa.SuspendMailbox{}
	resumeMessage         = &pa.ResumeMailbox{}
	poisonMessage         = &pa.PoisonPill{}
)

// sendToSuccessor handles a message to a stopped actor whose process a PID has cached. It goes to
// the actor that has the name now, or becomes a dead letter.
func (s *System) sendToSuccessor(pid *pa.PID, gone *core, msg any) {
	if q, ok := s.proto.ProcessRegistry.GetLocal(gone.id()); ok {
		q.SendUserMessage(pid, toProtoactorMessage(msg))
		return
	}
	gone.deadLetter(msg, s.localNotFoundReason(gone.id()))
}

// registerID makes the cell known by an id; false means that it is taken.
func (s *System) registerID(id string, c *core) bool {
	return s.proto.ProcessRegistry.LocalPIDs.GetBucket(id).SetIfAbsent(id, (*process)(c))
}

func (s *System) unregisterID(id string) { s.proto.ProcessRegistry.LocalPIDs.GetBucket(id).Remove(id) }

// register makes a new cell known; false means that its id is taken.
func (s *System) register(c *core) bool {
	if c.name == nil {
		s.anonymous.add(c)
		return true
	}
	return s.registerID(*c.name, c)
}

// unregister removes a cell, and only then marks it dead: a sender that sees the mark looks for a
// successor under the same id.
func (s *System) unregister(c *core) {
	if c.name == nil {
		s.anonymous.remove(c)
		return
	}
	s.unregisterID(*c.name)
	c.dead.Store(true)
}

// coreOf finds the cell of a local actor; nil if there is none, or it is not ours.
func (s *System) coreOf(pid *pa.PID) *core {
	if pid == nil || !s.isLocal(pid) {
		return nil
	}
	p, _ := s.proto.ProcessRegistry.GetLocal(pid.Id)
	q, _ := p.(*process)
	return (*core)(q)
}
