package router

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// flushedID is the id under which a node of release 510fe830 receives the answers to its flush markers.
const flushedID = "$flushed"

// answerFlush reports whether msg is a flush marker, and answers it. Only nodes of release 510fe830 send
// one after a move. Without an answer they would buffer the entity's messages for 8 s, and drop what does not fit.
func (t *Tokens) answerFlush(msg any) bool {
	marker, ok := pa.UnwrapEnvelopeMessage(msg).(*shardpb.Flush)
	if ok {
		t.sys.Proto().Root.Send(pa.NewPID(marker.GetAddress(), flushedID), &shardpb.Flushed{Ticket: marker.GetTicket()})
	}
	return ok
}

// Package shardpb cannot import package actor, so its messages are checked here.
var (
	_ actor.DeadLetterSuppression = (*shardpb.Flush)(nil)
	_ actor.DeadLetterSuppression = (*shardpb.Flushed)(nil)
	_ actor.DeadLetterSuppression = (*shardpb.LateState)(nil)
)
