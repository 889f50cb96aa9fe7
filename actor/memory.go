package actor

import (
	"fmt"
	"reflect"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/mailbox"
)

var errNoMemory = fmt.Errorf("%w: the actor has a backlog, and its process is near its memory limit", ErrMailboxFull)

// Memory returns the gauge by which the system refuses messages.
func (h ServiceHandle) Memory() *proclimit.Gauge { return h.sys.memory }

// CustomMailbox returns the mailbox that [WithMailbox] has made for a running actor of this system, or nil.
func (h ServiceHandle) CustomMailbox(pid *pa.PID) pa.Mailbox {
	p, _ := h.sys.proto.ProcessRegistry.GetLocal(pid.Id)
	if p, ok := p.(*process); ok && p.custom != nil {
		return p.custom.Mailbox
	}
	return nil
}

// MailboxLen returns a function that counts the messages that wait for a local actor, or for the local
// target of an adapter. It returns nil for any other receiver.
func (h ServiceHandle) MailboxLen(pid *pa.PID) func() int {
	if !h.sys.isLocal(pid) {
		return nil
	}
	switch p, _ := h.sys.proto.ProcessRegistry.GetLocal(pid.Id); p := p.(type) {
	case *process:
		return (*core)(p).queue().UserMessageCount
	case anyAdapter:
		return h.MailboxLen(p.target())
	}
	return nil
}

// FullestMailbox describes the actor with the longest mailbox among those that have lately refused a
// message. waiting is 0 if there is none.
func (h ServiceHandle) FullestMailbox() (name string, waiting int) {
	for key := range h.sys.dropping.Range {
		c := key.(*core)
		if n := c.queue().UserMessageCount(); n > waiting {
			name, waiting = c.describe(), n
		}
	}
	return name, waiting
}

// describe names an actor by its kind or message type, because names may contain users' data.
func (c *core) describe() string {
	if e := c.entity(); e != nil {
		kind, _ := e.EntityName()
		return "an entity of the kind " + kind
	}
	if typed, ok := c.h.(interface{ messageType() reflect.Type }); ok {
		return "an actor that accepts " + typed.messageType().String()
	}
	return "a protoactor actor"
}

// lacksMemoryFor reports whether the actor must refuse msg while the process is near its memory limit. Any
// goroutine may call it.
func (c *core) lacksMemoryFor(msg any) bool {
	bare, _ := unwrapEnvelope(msg)
	switch bare.(type) {
	case mailbox.Exempt, DeadLetterSuppression: // a service may wait for its own signal
		return false
	}
	return isUserMessage(bare) && !c.backPressures() && c.sys.memory.Refuses(c.queue().UserMessageCount())
}

// sendReply is send for a reply, which a local actor accepts despite the memory limit.
func (s *System) sendReply(to *pa.PID, reply any) {
	if s.memory.Full() {
		if c := s.coreOf(to); c != nil {
			(*process)(c).sendAdmitted(to, reply)
			return
		}
	}
	s.send(to, reply)
}
