package actor

import pa "github.com/asynkron/protoactor-go/actor"

// Capture saves the current message with its sender and headers, for Apply or for the Receive
// method of the result.
func (c *core) Capture() *pa.CapturedContext {
	// The sender in c.env is stale once a typed actor has replied.
	env := &pa.MessageEnvelope{Message: c.msg, Sender: c.replyTo.pid()}
	if c.env != nil {
		env.Header = c.env.Header
	}
	return &pa.CapturedContext{MessageEnvelope: env, Context: &capturedContext{c, c, c.replyTo, c.isUserMsg}}
}

// Apply makes a captured message the current one.
func (c *core) Apply(captured *pa.CapturedContext) {
	if saved, ok := captured.Context.(*capturedContext); ok && saved.owner == c {
		saved.restore()
	}
	c.setEnvelope(captured.MessageEnvelope)
}

// capturedContext is the context in a pa.CapturedContext. It saves the state of a message that an
// envelope cannot hold.
type capturedContext struct {
	pa.Context
	owner     *core
	replyTo   replyTarget
	isUserMsg bool
}

func (s *capturedContext) restore() { s.owner.replyTo, s.owner.isUserMsg = s.replyTo, s.isUserMsg }

// Receive handles the captured message again. A typed behavior that has failed or stopped must not
// be called, so its message becomes a dead letter.
func (s *capturedContext) Receive(env *pa.MessageEnvelope) {
	if typed := s.owner.h.actor() == nil; typed && !s.owner.canReceive() {
		s.owner.deadLetter(env, ErrStopped)
		return
	}
	s.restore()
	if _, lifecycle := env.Message.(pa.AutoReceiveMessage); !lifecycle && !isSystem(env.Message) {
		s.owner.isUserMsg = true // also if it came from a timer instead of the mailbox
	}
	s.owner.Receive(env)
}
