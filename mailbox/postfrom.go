package mailbox

import (
	"context"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Answerer was told of messages that somebody asked without an envelope.
//
// Deprecated: nobody calls InvokeFrom. Such messages come by InvokeUserMessage, as all do.
type Answerer interface {
	// InvokeFrom is InvokeUserMessage of an envelope with msg and from.
	InvokeFrom(msg any, from *pa.PID)
}

// PostFrom is PostUserMessage of an envelope with msg and from, who waits for an answer.
//
// Deprecated: post the envelope.
func (b *Box) PostFrom(msg any, from *pa.PID) { b.PostUserMessage(withSender(msg, from)) }

// PostWaitFrom is PostFrom as PostWait.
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
