package mailbox

import pa "github.com/asynkron/protoactor-go/actor"

// Refuser is a MessageInvoker that is notified of messages that its mailbox refuses. It is
// implemented by the component that publishes dead letters. If the invoker is protoactor's own
// context instead, refused messages become protoactor's dead letters.
type Refuser interface {
	// Refuse is called on the sender's goroutine, at any time, without a lock. The
	// reason matches ErrFull or ErrClosed. It must not block.
	Refuse(msg any, reason error)
}

// protoContext is what refuse needs of protoactor's context.
type protoContext interface {
	ActorSystem() *pa.ActorSystem
	Self() *pa.PID
}

// refuse reports a refused message to the Refuser, or as a protoactor dead letter.
func (b *Box) refuse(msg any, reason error) {
	switch inv := b.invoker.(type) {
	case Refuser:
		inv.Refuse(msg, reason)
	case protoContext:
		sys := inv.ActorSystem()
		sys.DeadLetter.SendUserMessage(inv.Self(), msg)
	}
}

// isExempt reports whether msg ignores the limit: see [Exempt].
func isExempt(msg any) bool {
	switch pa.UnwrapEnvelopeMessage(msg).(type) {
	case *pa.PoisonPill, Exempt:
		return true
	}
	return false
}

// ranksLast reports whether msg must follow all queued messages, whatever their priority.
func ranksLast(msg any) bool {
	switch pa.UnwrapEnvelopeMessage(msg).(type) {
	case *pa.PoisonPill, interface{ RanksLast() }: // package actor's Terminated
		return true
	}
	return false
}
