package mailbox

import pa "github.com/asynkron/protoactor-go/actor"

// batchOf returns the batch that msg is, or that its envelope contains.
func batchOf(msg any) (pa.MessageBatch, bool) {
	b, ok := pa.UnwrapEnvelopeMessage(msg).(pa.MessageBatch)
	return b, ok
}

// needsAutoResponse reports whether the batch itself must reach the actor after its members, because it
// supplies the reply to an ask.
func needsAutoResponse(batch any) bool {
	env, ok := batch.(*pa.MessageEnvelope)
	if !ok || env.Sender == nil {
		return false
	}
	_, ok = env.Message.(pa.AutoRespond)
	return ok
}

// postBatch queues the members of a batch. Unless the mailbox is bounded or closed, it does so atomically.
func (b *Box) postBatch(batch pa.MessageBatch) {
	members := flatten(nil, batch)
	if b.postAll(members) {
		return
	}
	for _, msg := range members {
		b.PostUserMessage(msg)
	}
}

// postAll queues msgs atomically; none may be a batch. It does not retain the slice. A bounded or
// closed mailbox takes none and returns false.
func (b *Box) postAll(msgs []any) bool {
	b.mu.Lock()
	if b.state&(limited|closed) != 0 {
		b.mu.Unlock()
		return false
	}
	for _, msg := range msgs {
		b.user.push(b.wiring.chunks, msg)
		b.checkBacklog(b.user.n)
	}
	b.unlockAndDispatchIf(b.user.n > 0 && b.state.is(0, suspended))
	return true
}

// flatten appends the members of a batch, expanding nested batches. It must run without the lock, because
// GetMessages is user code.
func flatten(to []any, b pa.MessageBatch) []any {
	for _, msg := range b.GetMessages() {
		if inner, ok := batchOf(msg); ok {
			to = flatten(to, inner)
		} else {
			to = append(to, msg)
		}
	}
	return to
}

// Carrier is a message that wraps another, such as a timer's. A priority mailbox ranks it by the
// wrapped message.
type Carrier interface {
	// Carried returns the message that the actor will receive, or nil if it is not known yet.
	Carried() any
}

// rankingKey returns the message that the user's priority function sees.
func rankingKey(msg any) any {
	msg = pa.UnwrapEnvelopeMessage(msg)
	if c, ok := msg.(Carrier); ok {
		if m := c.Carried(); m != nil {
			return m
		}
	}
	return msg
}
