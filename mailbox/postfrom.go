package mailbox

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Answerer is an invoker that accepts asks without an envelope.
//
// Deprecated: InvokeFrom is never called. All messages arrive through InvokeUserMessage.
type Answerer interface {
	// InvokeFrom is equivalent to calling InvokeUserMessage with an envelope that holds msg and
	// from.
	InvokeFrom(msg any, from *pa.PID)
}

// PostFrom calls PostUserMessage with an envelope that holds msg and the reply address from.
//
// Deprecated: Pass an envelope to [Box.PostUserMessage].
func (b *Box) PostFrom(msg any, from *pa.PID) { b.PostUserMessage(withSender(msg, from)) }

// PostWaitFrom is like PostFrom, but calls PostWait.
//
// Deprecated: Pass an envelope to [Box.PostWait].
func (b *Box) PostWaitFrom(ctx context.Context, msg any, from *pa.PID) error {
	return b.PostWait(ctx, withSender(msg, from))
}

func withSender(msg any, from *pa.PID) any {
	if from == nil {
		return msg
	}
	return &pa.MessageEnvelope{Message: msg, Sender: from}
}
