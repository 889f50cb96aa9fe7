package mailbox

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Answerer used to receive asks that had no envelope.
//
// Deprecated: InvokeFrom is never called. All messages arrive through InvokeUserMessage.
type Answerer interface {
	// InvokeFrom is InvokeUserMessage of an envelope with msg and from.
	InvokeFrom(msg any, from *pa.PID)
}

// PostFrom calls PostUserMessage with an envelope of msg and its asker, from.
//
// Deprecated: post the envelope.
func (b *Box) PostFrom(msg any, from *pa.PID) { b.PostUserMessage(withSender(msg, from)) }

// PostWaitFrom is like PostFrom, but calls PostWait.
//
// Deprecated: post the envelope.
func (b *Box) PostWaitFrom(ctx context.Context, msg any, from *pa.PID) error {
	return b.PostWait(ctx, withSender(msg, from))
}

func withSender(msg any, from *pa.PID) any {
	if from == nil {
		return msg
	}
	return &pa.MessageEnvelope{Message: msg, Sender: from}
}
